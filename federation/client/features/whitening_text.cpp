// Makes the public text of the whitening from synthetic notes and random vocabulary in turn.

#include "federation/client/features/feature_bounds.hpp"
#include "federation/client/features/feature_store.hpp"
#include "task/config/head_outputs.hpp"
#include "task/notes/synth/synthesize.hpp"

namespace hippocrypt::federation {
namespace {

/// Documents' means vary far less than tokens, so labels are fitted to the means of such passages.
constexpr std::size_t whitening_passage_tokens = 48;

Result<task::TokenIds> synthetic_tokens(const model::Tokenizer& tokenizer) {
  HIPPOCRYPT_TRY(const auto notes,
                 notes::synthesize({.patients = 40, .specialities = notes::speciality_names()}));
  std::string text;
  for (const notes::Note& note : notes) text += note.text + '\n';
  return tokenizer.encode(text);
}

}  // namespace

Result<std::vector<TokenSequence>> whitening_text(const FederationConfig& config,
                                                  const TextCodec& codec,
                                                  const model::ModelConfig& shape) {
  const bool has_tags = task::head_layout(config.task).has_tags();
  const model::SequenceFrame frame = model::frame_of(codec.tokenizer);
  const std::size_t length = std::min<std::size_t>(128, shape->max_context);
  const std::size_t span = has_tags ? 1 : std::min(whitening_passage_tokens, (length + 1) / 2);
  const std::size_t vocabulary = std::min(codec.tokenizer.vocab_size(), shape->vocab);
  HIPPOCRYPT_TRY(const task::TokenIds notes, synthetic_tokens(codec.tokenizer));
  SeededSequence random{1, "public text of the whitening"};
  std::vector<TokenSequence> text(whitening_tokens(shape) / length);
  std::size_t next = 0;
  for (std::size_t s = 0; s < text.size(); ++s) {
    auto& tokens = text[s].tokens = frame.prefix;
    while (tokens.size() + frame.suffix.size() < length) {
      tokens.push_back(s % 2 == 0 && next < notes.size()
                           ? notes[next++]
                           : static_cast<std::uint32_t>(random.below(vocabulary)));
    }
    tokens.insert(tokens.end(), frame.suffix.begin(), frame.suffix.end());
    // Only labels also read special tokens.
    const std::size_t end = tokens.size() - (has_tags ? frame.suffix.size() : 0);
    for (std::size_t t = has_tags ? frame.prefix.size() : 0; t + span <= end; ++t)
      text[s].rows.push_back({static_cast<std::uint32_t>(t), static_cast<std::uint32_t>(span)});
  }
  return text;
}

}  // namespace hippocrypt::federation
