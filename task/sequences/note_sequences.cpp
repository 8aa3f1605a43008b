#include "task/sequences/note_sequences.hpp"

#include <algorithm>
#include "task/config/task_type.hpp"
#include "task/example.hpp"
#include "task/notes/prompt_pair.hpp"
#include "task/sequences/chat_sequence.hpp"

namespace hippocrypt::task {
namespace {

constexpr std::size_t shortest_window = 4;

/// Starts a sequence with `prompt`, whose beginning is never learned.
TokenSequence prompted_sequence(const TextCodec& codec, TokenIds prompt, bool is_learned) {
  TokenSequence sequence{std::move(prompt), std::vector<bool>(codec.beginning().size())};
  sequence.learned.resize(sequence.size(), is_learned);
  return sequence;
}

Result<TokenSequence> conversation_sequence(const notes::Note& note,
                                            const SequenceBuilder& builder) {
  // Messages reach reports and logs, so they name no ID.
  const std::string place =
      note.line > 0 ? "the note in line " + std::to_string(note.line) : "a note";
  const TextCodec& codec = builder.codec;
  if (!codec.chat) {
    return Error{Errc::unsupported, place +
                                        " is a conversation, but this model has no chat template; "
                                        "use prompts with completions, or texts"};
  }
  auto sequence = chat_sequence(codec.tokenizer, *codec.chat, note.turns, builder.learns_prompts,
                                builder.max_tokens);
  if (!sequence) return sequence.error().with_detail(place + ": " + sequence.error().detail);
  return sequence;
}

Result<TokenSequence> uncut_sequence(const notes::Note& note, const SequenceBuilder& builder) {
  if (!note.turns.empty()) return conversation_sequence(note, builder);
  const notes::PromptPair pair = notes::prompt_pair(note);
  HIPPOCRYPT_TRY(const TokenIds prompt, builder.codec.start_with(pair.prompt));
  TokenSequence sequence = prompted_sequence(builder.codec, prompt, builder.learns_prompts);
  HIPPOCRYPT_TRY_VOID(builder.add_text(sequence, pair.completion, true));
  if (sequence.size() == prompt.size()) return TokenSequence{};
  builder.add_end(sequence);
  sequence.learned.front() = false;
  return sequence;
}

}  // namespace

Hash256 sequence_identity(const notes::Note& note, std::optional<std::size_t> place,
                          const TokenIds& tokens) {
  Sha256 hash;
  hash.add_field(note.patient_id).add_field(note.note_id);
  if (place) hash.add_u64(*place);
  for (const std::uint32_t token : tokens) hash.add_u64(token);
  return hash.finish();
}

Result<TokenSequence> SequenceBuilder::whole(const notes::Note& note) const {
  ++report.notes;
  HIPPOCRYPT_TRY(TokenSequence sequence, uncut_sequence(note, *this));
  report.longest_note = std::max(report.longest_note, sequence.size());
  report.tokens += sequence.size();
  if (sequence.size() > max_tokens) {
    ++report.truncated_notes;
    report.truncated_answers += note.is_plain() ? 0U : 1U;
    report.lost_tokens += sequence.size() - max_tokens;
    sequence.tokens.resize(max_tokens);
    sequence.learned.resize(max_tokens);
  }
  sequence.tokens.shrink_to_fit();
  sequence.learned.shrink_to_fit();
  sequence.identity = sequence_identity(note, std::nullopt, sequence.tokens);
  return sequence;
}

Result<Sequences> SequenceBuilder::windows(const notes::Note& note,
                                           const WriteAnswer& answer) const {
  const std::string_view document = document_of(note, codec.task);
  const bool is_learned = learns_prompts || !type_of(codec.task).has_answers;
  std::vector<std::pair<notes::TextPlace, std::size_t>> open;  // windows with their limits
  const auto add_parts = [&](notes::TextPlace part, std::size_t limit) -> Status {
    HIPPOCRYPT_TRY(const auto places, codec.windows(text_at(document, part), limit));
    for (auto place = places.rbegin(); place != places.rend(); ++place) {
      open.push_back({{part.begin + place->begin, part.begin + place->end}, limit});
    }
    return {};
  };
  HIPPOCRYPT_TRY_VOID(add_parts({0, document.size()}, codec.task.window));
  HIPPOCRYPT_TRY(const TokenIds prefix, codec.plain_examples());
  Sequences sequences;
  while (!open.empty()) {
    const auto [window, limit] = open.back();
    open.pop_back();
    HIPPOCRYPT_TRY(TokenIds prompt, codec.prompt(text_at(document, window)));
    prompt.erase(prompt.begin(), prompt.begin() + std::ssize(prefix));
    TokenSequence sequence = prompted_sequence(codec, std::move(prompt), is_learned);
    sequence.input_tokens = codec.input_tokens(sequence.size());
    HIPPOCRYPT_TRY_VOID(answer(window, sequence));
    if (!sequence.learned.empty()) sequence.learned.front() = false;
    if (!fits(sequence)) {
      if (limit / 2 >= shortest_window) HIPPOCRYPT_TRY_VOID(add_parts(window, limit / 2));
      report.unfit_windows += limit / 2 >= shortest_window ? 0U : 1U;
    } else if (sequence.predicted() > 0) {
      sequence.identity = sequence_identity(note, window.begin, sequence.tokens);
      report.tokens += sequence.size();
      sequences.push_back(sequence);  // A copy has no spare capacity.
    }
  }
  ++report.notes;
  report.windows += sequences.size();
  report.empty_notes += sequences.empty() ? 1U : 0U;
  return sequences;
}

Sequences SequenceBuilder::unannotated() const {
  ++report.notes;
  ++report.unannotated_notes;
  return {};
}

Status SequenceBuilder::add_text(TokenSequence& sequence, std::string_view text,
                                 bool is_learned) const {
  HIPPOCRYPT_TRY(const TokenIds ids, codec.encode(text));
  sequence.tokens.insert(sequence.tokens.end(), ids.begin(), ids.end());
  sequence.learned.resize(sequence.size(), is_learned);
  return {};
}

void SequenceBuilder::add_end(TokenSequence& sequence) const {
  if (!codec.special.eos) return;
  sequence.tokens.push_back(static_cast<std::uint32_t>(*codec.special.eos));
  sequence.learned.push_back(true);
}

}  // namespace hippocrypt::task
