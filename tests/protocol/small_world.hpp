#pragma once
// The small model that most tests of the protocol share, with servers, hospitals and lines that
// watch, fail or lie.

#include <gtest/gtest.h>

#include <fstream>
#include <functional>
#include <mutex>
#include <vector>

#include "federation/protocol/client/encrypted_oracle.hpp"
#include "federation/protocol/core/error_frame.hpp"
#include "federation/protocol/in_process_transport.hpp"
#include "federation/protocol/server/deployment.hpp"
#include "tests/protocol/replayed_setup.hpp"
#include "tests/protocol/small_model.hpp"
#include "tests/support/blind_service.hpp"
#include "tests/support/seeded_random.hpp"
#include "tests/support/temporary_folder.hpp"
#include "tests/support/values.hpp"

namespace hippocrypt::protocol {

using model::LinearGroup;
using model::LinearSite;
using test::random_matrix;
using test::SmallModel;
using test_support::SeededRandom;
using test_support::TemporaryFolder;

inline const SmallModel& world() {
  static const SmallModel made = test::make_small_model();
  return made;
}

inline crypto::MaskNonce nonce_of(std::uint8_t byte) {
  crypto::MaskNonce nonce{};
  nonce.fill(byte);
  return nonce;
}

struct Serving {
  crypto::MaskNonce nonce = test::sample_nonce();
  int threads = 1;
  bool offer_scalar = false;
  BlockRange blocks = {};
};

inline model::FrozenWeights frozen(const SmallModel& m) {
  return test_support::frozen_as(m.config, m.base, m.fingerprint);
}

/// Another server of the weights that `m` has now, under the fingerprint that it has now.
inline Result<std::shared_ptr<const ProductService>> serve(const SmallModel& m,
                                                           const Serving& how = {}) {
  HIPPOCRYPT_TRY(std::shared_ptr<const ProductService> service,
                 test_support::blind_service({m.config, frozen(m), m.params, how.nonce, how.threads,
                                              how.offer_scalar, how.blocks}));
  return service;
}

/// The same shape with other weights, their fingerprint and their server.
inline SmallModel with_weights(SmallModel m, model::BaseWeights base, const Serving& how = {}) {
  m.base = std::move(base);
  m.fingerprint = model_fingerprint(m.config, m.base);
  m.service = serve(m, how).value();
  return m;
}

/// A server that replaces its masks after so many `tiles`.
inline Result<std::shared_ptr<Deployment>> deploy(const SmallModel& m, std::uint64_t tiles = 1000,
                                                  const std::filesystem::path& cache = {},
                                                  BlockRange blocks = {}) {
  static SystemRandom random;
  HIPPOCRYPT_TRY(
      std::shared_ptr<Deployment> made,
      Deployment::create(m.config, frozen(m), {m.params, 1, cache, tiles, false, blocks}, random));
  return made;
}

/// What a hospital knows of the model's server.
inline std::shared_ptr<const ServerSetup> setup(const SmallModel& m = world()) {
  return setup_from(m.service->setup().frame().value(), m.params, m.config).value();
}

/// The same of the servers behind a transport.
inline std::shared_ptr<const ServerSetup> fetch_setup(ProductTransport& transport,
                                                      const SmallModel& m = world(),
                                                      std::shared_ptr<HintKeeper> keeper = {}) {
  return ServerSetup::fetch(transport, m.params, m.config, std::move(keeper)).value();
}

/// Keeps nothing, so that all hints are streamed.
class NoHints final : public HintKeeper {
 public:
  Status provide(ServerSetup&, ProductTransport&) override { return Ok{}; }
};

inline MessageType type_of(const SharedBytes& frame) { return open_frame(*frame).value().type; }

template <class E>
E envelope_of(const SharedBytes& frame) {
  return decode<E>(open_frame(*frame).value()).value();
}

/// Request 1 about a product of the model.
inline ProductIds ids_of(const SmallModel& m, LinearSite site,
                         Direction direction = Direction::forward) {
  return {m.params.fingerprint(),
          m.fingerprint,
          test::sample_nonce(),
          1,
          site.block,
          static_cast<std::uint8_t>(site.group),
          direction};
}

inline Bytes with_zero_body(const ProductRequest& request) {
  return encode(request, Bytes(request.body_bytes()));
}

/// What the service says to a request that it must refuse.
inline Error refusal_of(const FrameService& service, ByteView request) {
  return envelope_of<ErrorReply>(service.answer(request)).to_error();
}

template <class E>
using Forgery = std::function<void(E& envelope, Bytes& body)>;

/// The frame with a change, also one that encode() would refuse to write.
template <class E>
SharedBytes forged_frame(const SharedBytes& frame, const Forgery<E>& change) {
  const FrameView view = open_frame(*frame).value();
  E envelope = decode<E>(view).value();
  Bytes body(view.body.begin(), view.body.end());
  change(envelope, body);
  return SharedBytes{encode_frame(E::message_type, envelope_bytes(envelope), body)};
}

/// Keeps every request and answers it with the real service, or as `interfere` says.
class RecordingTransport final : public ProductTransport {
 public:
  /// Given the number of the exchange (from 0) and the true reply, gives what the client sees.
  using Interference = std::function<Result<SharedBytes>(std::size_t, const SharedBytes&)>;

  explicit RecordingTransport(std::shared_ptr<const FrameService> service,
                              Interference interfere = {})
      : real_{std::move(service)}, interfere_{std::move(interfere)} {}

  Result<SharedBytes> exchange(SharedBytes request) override {
    std::size_t number = 0;
    {
      const std::scoped_lock lock{mutex_};
      number = requests.size();
      requests.push_back(request);
    }
    HIPPOCRYPT_TRY(SharedBytes reply, real_.exchange(std::move(request)));
    if (!interfere_) return reply;
    return interfere_(number, reply);
  }

  std::vector<SharedBytes> requests;

 private:
  std::mutex mutex_;
  InProcessTransport real_;
  Interference interfere_;
};

/// Every exchange fails so.
inline RecordingTransport::Interference failing(const Error& error) {
  return [error](std::size_t, const SharedBytes&) { return Result<SharedBytes>{error}; };
}

using ReplyChange = std::function<Result<SharedBytes>(const SharedBytes&)>;

/// Replies of one type pass through `change`.
inline RecordingTransport::Interference changing(MessageType type, const ReplyChange& change) {
  return [type, change](std::size_t, const SharedBytes& reply) {
    return type_of(reply) == type ? change(reply) : Result{reply};
  };
}

/// An oracle with seeded random numbers, and its own line to the model's server.
struct Hospital {
  Hospital(const SmallModel& m, std::uint64_t seed, EncryptedOracle::Options options,
           RecordingTransport::Interference interfere = {})
      : transport{m.service, std::move(interfere)},
        random{seed},
        oracle{setup(m), transport, random, std::move(options)} {}

  RecordingTransport transport;
  SeededRandom random;
  EncryptedOracle oracle;
};

inline std::vector<std::filesystem::path> hint_files(const std::filesystem::path& folder) {
  std::vector<std::filesystem::path> files;
  for (const auto& entry : std::filesystem::recursive_directory_iterator{folder}) {
    if (entry.path().extension() == ".hints") files.push_back(entry.path());
  }
  return files;
}

/// Flips a bit in a copy and renames that, because files that are mapped must not change.
inline void damage(const std::filesystem::path& file, std::uint64_t at) {
  const auto copy = file.string() + ".copy";
  std::filesystem::copy_file(file, copy);
  std::fstream stream{copy, std::ios::in | std::ios::out | std::ios::binary};
  stream.seekg(static_cast<std::streamoff>(at));
  const char byte = static_cast<char>(stream.get() ^ 1);
  stream.seekp(static_cast<std::streamoff>(at));
  stream.put(byte);
  stream.close();
  std::filesystem::rename(copy, file);
}

}  // namespace hippocrypt::protocol
