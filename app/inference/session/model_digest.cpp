// Identifies the model behind a table.

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <bit>

#include "app/inference/session/model_session.hpp"
#include "base/byte_reader.hpp"
#include "base/sha256.hpp"
#include "model/core/model_fingerprint.hpp"
#include "task/config/name_list.hpp"

namespace hippocrypt::app {
namespace {

/// Adds nothing for a model without name features, whose digest stays as it was.
void add_name_features(const ModelSession& session, Sha256& hash) {
  if (session.name_values().empty()) return;
  hash.add_field(raw_bytes(session.name_values()));
  for (const task::LabelName& name : names_of_labels(session.task()))
    hash.add_u64(2 * name.label + (name.is_pattern ? 1 : 0)).add_field(name.text);
  if (!session.task().reads_context()) return;
  for (const task::LabelName& name : names_of_fields(session.task()))
    hash.add_u64(name.label).add_field(name.text);
}

/// Hashes the weights that stay local. A blind server's products differ by their noise.
std::string digest_of_local_weights(const ModelSession& session) {
  const model::ModelBundle& bundle = session.bundle();
  Sha256 hash;
  const model::ClientWeights& client = bundle.model.client;
  hash.add(bundle.converted
               ? model::identity_with_tables({}, client)
               : model::model_identity(bundle.part ? bundle.part->weights : Hash256{}, client));
  if (const model::ClassifierHead* head = session.head()) hash.add(head->fingerprint());
  if (const model::LoraAdapter* adapter = session.adapter()) {
    constexpr auto both = model::Trainable::both;
    std::vector<float> values(model::trainable_count(session.config(), adapter->config(), both));
    model::gather(*adapter, both, std::span{values});
    values.push_back(adapter->scale());
    for (const float value : values) hash.add_u64(std::bit_cast<std::uint32_t>(value));
  }
  add_name_features(session, hash);
  return to_hex(hash.finish());
}

}  // namespace

Result<std::string> ModelSession::output_digest() {
  if (oracle().has_server()) return digest_of_local_weights(*this);
  // Stored digests have only the beginning that the tokenizer itself asks for.
  auto tokens = bundle().tokenizer.parts().prefix;
  HIPPOCRYPT_TRY(const auto words, bundle().tokenizer.encode("No fever."));
  tokens.insert(tokens.end(), words.begin(), words.end());
  model::Batch batch;
  if (bundle().engine && !has_head()) {
    model::append_sequence(batch, tokens, 1.0F);
    HIPPOCRYPT_TRY(const auto report, transformer().evaluate(batch, adapter()));
    return to_hex(sha256(as_bytes(fmt::to_string(fmt::join(report.nll, " ")))));
  }
  model::append_sequence(batch, tokens, 0.0F);
  if (has_head()) {
    const Matrix* trained = trained_head();
    const Hash256 of_head =
        trained != nullptr ? sha256(raw_bytes(trained->values())) : head()->fingerprint();
    HIPPOCRYPT_TRY(const Matrix states, hidden_states(batch));
    Sha256 hash;
    add_name_features(*this, hash.add(of_head).add(raw_bytes(states.values())));
    return to_hex(hash.finish());
  }
  HIPPOCRYPT_TRY(const auto logits,
                 transformer().logits(batch, adapter(), model::LogitPositions::last));
  const std::span values{logits.data(), logits.size()};
  return to_hex(sha256(as_bytes(fmt::to_string(fmt::join(values, " ")))));
}

Result<std::string> ModelSession::portable_digest() {
  // Weights have one hash on all processors, but merged ones only show in what they compute.
  if (adapter_ && !bundle_.engine) return digest_of_local_weights(*this);
  return output_digest();
}

}  // namespace hippocrypt::app
