#pragma once
// A LinearOracle of any kind over weights at hand.

#include <cstdint>
#include <memory>
#include <string>

#include "federation/client/backend/oracle_factory.hpp"
#include "federation/server/product_server.hpp"
#include "model/core/weights.hpp"
#include "model/transformer/two_trips.hpp"

namespace hippocrypt::app {

/// Owns the oracle and, for the encrypted kinds, the blind server that it asks.
class OracleSession {
 public:
  struct Options {
    federation::EncryptionConfig encryption;
    federation::ServerConfig server;
    std::size_t client_threads = 1;  ///< of plain products, and of encryption
    std::string record = {};  ///< file for the first request to the blind server; empty: none
    /// Without backward products here, a blind server cannot be asked for any.
    protocol::NeededProducts needed = {};
    WorkObserver observer = {};
  };

  /// Takes the frozen weights out of `bundle`, and starts a blind server for them if the backend
  /// has one. Errors: those of LocalServer::start and take_oracle_parts.
  static Result<std::unique_ptr<OracleSession>> create(const Options& options,
                                                       model::ModelBundle& bundle);

  /// Over a server of others.
  static std::unique_ptr<OracleSession> over(std::unique_ptr<protocol::ProductTransport> server,
                                             const federation::EncryptionConfig& encryption,
                                             const federation::OracleParts& parts,
                                             std::size_t threads);
  OracleSession(const OracleSession&) = delete;
  OracleSession& operator=(const OracleSession&) = delete;

  model::LinearOracle& oracle() { return oracle_->get(); }
  federation::HospitalOracle& hospital_oracle() { return *oracle_; }
  /// They are there if over() found the composed matrices at the server and in the check key.
  std::optional<model::TripOracles> trip_oracles();
  /// Tokens that every product sends from now on; 0: as many as there are, which shows how many.
  void set_capacity(std::size_t tokens) { oracle_->set_capacity(tokens); }
  /// From now on, a blind server sees each product's tokens rounded up to a power of two.
  void pad_for_inference();
  std::uint64_t bytes_up() const { return sum_of(&federation::HospitalOracle::bytes_up); }
  std::uint64_t bytes_down() const { return sum_of(&federation::HospitalOracle::bytes_down); }
  bool has_server() const { return transport_ != nullptr; }

 private:
  OracleSession() = default;
  using Counter = std::uint64_t (federation::HospitalOracle::*)() const;
  std::uint64_t sum_of(Counter counter) const;

  std::unique_ptr<protocol::ProductTransport> transport_;
  std::unique_ptr<protocol::ProductTransport> recorder_;
  std::unique_ptr<federation::HospitalOracle> oracle_;  // after the transport that it uses
  std::array<std::unique_ptr<federation::HospitalOracle>, 2> helpers_;
};

}  // namespace hippocrypt::app
