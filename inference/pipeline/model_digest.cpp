#include "inference/pipeline/model_digest.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <bit>

#include "base/byte_reader.hpp"
#include "base/sha256.hpp"
#include "model/core/model_fingerprint.hpp"
#include "notes/origin_marks.hpp"
#include "task/config/name_list.hpp"

namespace hippocrypt::app {
namespace {

/// Adds nothing for a model without name features, whose digest stays as it was.
void add_name_features(const ModelSession& session, Sha256& hash) {
  if (!session.task().matches_names()) return;
  hash.add_field(raw_bytes(session.name_values()));
  for (const task::LabelName& name : names_of_labels(session.task()))
    hash.add_u64(2 * name.label + (name.is_pattern ? 1 : 0)).add_field(name.text);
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

Result<std::string> digest_of_table_model(ModelSession& session) {
  if (session.oracle().has_server()) return digest_of_local_weights(session);
  // Stored digests have only the beginning that the tokenizer itself asks for.
  auto tokens = session.bundle().tokenizer.parts().prefix;
  HIPPOCRYPT_TRY(const auto words, session.bundle().tokenizer.encode("No fever."));
  tokens.insert(tokens.end(), words.begin(), words.end());
  model::Batch batch;
  if (session.bundle().engine && !session.has_head()) {
    model::append_sequence(batch, tokens, 1.0F);
    HIPPOCRYPT_TRY(const auto losses, session.transformer().evaluate(batch, session.adapter()));
    return to_hex(sha256(as_bytes(fmt::to_string(fmt::join(losses.nll, " ")))));
  }
  model::append_sequence(batch, tokens, 0.0F);
  if (session.has_head()) {
    const Matrix* trained = session.trained_head();
    const Hash256 head =
        trained != nullptr ? sha256(raw_bytes(trained->values())) : session.head()->fingerprint();
    HIPPOCRYPT_TRY(const Matrix states, session.hidden_states(batch));
    Sha256 hash;
    add_name_features(session, hash.add(head).add(raw_bytes(states.values())));
    return to_hex(hash.finish());
  }
  HIPPOCRYPT_TRY(const auto logits, session.transformer().logits(batch, session.adapter(),
                                                                 model::LogitPositions::last));
  const std::span values{logits.data(), logits.size()};
  return to_hex(sha256(as_bytes(fmt::to_string(fmt::join(values, " ")))));
}

Result<std::string> model_version(ModelSession& session) {
  // Weights have one hash on all processors, but merged ones only show in what they compute.
  const bool has_weights = session.adapter() != nullptr && !session.bundle().engine;
  HIPPOCRYPT_TRY(const std::string digest,
                 has_weights ? Result<std::string>{digest_of_local_weights(session)}
                             : digest_of_table_model(session));
  // Databases and unfinished tables hold this name, so it changes only with a model's rows.
  return std::string{notes::model_version_start} + digest.substr(0, 12);
}

}  // namespace hippocrypt::app
