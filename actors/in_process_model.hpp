#pragma once

#include "federation/client/backend/shared_model.hpp"
#include "federation/server/product_server.hpp"

namespace hippocrypt::actors {

/// Holds a blind server in this process. It is empty if the backend has none.
struct LocalServer {
  std::shared_ptr<const protocol::FrameService> service;
  std::unique_ptr<protocol::ProductTransport> transport;  ///< calls `service` directly
  federation::ServerAccess access;                        ///< shares the server's hints
  std::string note;

  /// Serves the weights of `bundle`. Errors: those of convert_for_server and start_product_server.
  static Result<LocalServer> start(const federation::EncryptionConfig& encryption,
                                   const federation::ServerConfig& settings,
                                   model::ModelBundle& bundle, federation::ServerStart start);
};

/// Holds a run's model for the hospitals of this process, with a blind server if they need one.
struct InProcessModel {
  std::shared_ptr<const federation::SharedModel> model;
  std::shared_ptr<const protocol::FrameService> service;  ///< null without a blind server
  std::unique_ptr<protocol::ProductTransport> server;     ///< calls `service` directly
  std::string server_note;                                ///< one line on that server, for people

  /// Errors: those of LocalServer::start and SharedModel::create.
  static Result<InProcessModel> create(const federation::FederationConfig& config,
                                       model::ModelBundle bundle, const RandomFactory& random = {},
                                       const WorkObserver& observer = {});
};

}  // namespace hippocrypt::actors
