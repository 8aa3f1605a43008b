#pragma once
// Which model, adapter and compute backend a session opens.

#include <cstdint>
#include <string>

#include "app/inference/oracle_session.hpp"
#include "hippocrypt/result.hpp"

namespace hippocrypt::app {

struct ModelFlags {
  std::string model;
  std::string site;             ///< a hospital's file, instead of the model
  std::string adapter;          ///< folder; empty: none
  std::string oracle = "auto";  ///< plain-int8 for a model that gains by packing, else plain-fp32
  std::string params = "rlwe2048";
  std::string hint_cache;
  bool blind_head = false;
  std::uint32_t pad_mib = 0;
  std::string record;         ///< file for the first request to the blind server
  std::uint32_t threads = 0;  ///< 0: as many as the machine has
};

/// What the flags say about the oracle, with tiles as large as it takes. Errors: invalid_config (an
/// oracle or parameters that do not exist).
Result<OracleSession::Options> oracle_options(const ModelFlags& flags);

/// At least 1.
std::size_t threads_of(const ModelFlags& flags);

}  // namespace hippocrypt::app
