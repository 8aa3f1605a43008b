#pragma once

#include "federation/client/backend/shared_model.hpp"
#include "federation/server/product_server.hpp"

namespace hippocrypt::actors {

/// Holds a run's model for the hospitals of this process, with a blind server if they need one.
struct InProcessModel {
  std::shared_ptr<const federation::SharedModel> model;
  std::shared_ptr<const protocol::FrameService> service;  ///< null without a blind server
  std::unique_ptr<protocol::ProductTransport> server;     ///< calls `service` directly
  std::string server_note;                                ///< one line on that server, for people

  /// Errors: those of residuals_for, start_product_server and SharedModel::create.
  static Result<InProcessModel> create(const federation::FederationConfig& config,
                                       model::ModelBundle bundle, const RandomFactory& random = {});
};

}  // namespace hippocrypt::actors
