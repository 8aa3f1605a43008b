#include "clinical/writers/note_nlp.hpp"

#include <fmt/chrono.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ctime>

#include "base/characters.hpp"
#include "base/sha256.hpp"
#include "base/utf8.hpp"
#include "clinical/extraction/assertion.hpp"
#include "clinical/pipeline/label_evidence.hpp"
#include "clinical/writers/link_columns.hpp"
#include "task/config/counted_value.hpp"
#include "task/config/label_fields.hpp"
#include "task/notes/origin_marks.hpp"

namespace hippocrypt::app {
namespace {

/// Only a decision gives a label to a field that is open.
bool has_changed_since_review(const NoteResult& note, const task::TaskConfig& task,
                              const std::string& label) {
  if (note.reviewed.empty()) return false;
  const std::vector<task::LabelField> fields = label_fields(task);
  for (std::size_t i = 0; i < fields.size(); ++i) {
    if (label.starts_with(fields[i].prefix())) return note.is_open(i);
  }
  return false;
}

constexpr std::size_t nlp_text_bytes = 250, nlp_context_characters = 40;

/// Returns as much of a text as a column holds, also where the limit counts bytes, as in Oracle.
/// PostgreSQL refuses the character 0.
std::string nlp_text_cell(std::string_view text) {
  std::string cell{text.substr(0, nlp_text_bytes)};
  cell.resize(cell.size() - unfinished_utf8_suffix(cell));
  std::ranges::replace(cell, '\0', ' ');
  return cell;
}

/// A line that holds only "\." would end psql's \copy, even between quotes.
std::string nlp_snippet(std::string_view text) {
  std::string snippet = nlp_text_cell(text);
  std::ranges::replace_if(
      snippet, [](char c) { return c == '\n' || c == '\r'; }, ' ');
  return snippet;
}

std::string nlp_modifier_value(std::string_view text) {
  std::string value = nlp_text_cell(text);
  std::ranges::replace_if(
      value, [](char c) { return c == ';' || c == '=' || c == '\n' || c == '\r'; }, '_');
  return value;
}

struct TermStatus {
  nlohmann::ordered_json exists = nullptr, temporal = nullptr;
  std::string modifiers = {};
  nlohmann::ordered_json standard_concept = nullptr, source_concept = nullptr;
};

/// Claims nothing that no model was taught to decide.
TermStatus asserted_status(const notes::Mention& mention, const task::TaskConfig& learned) {
  // A head cannot judge a value that is not in the note.
  const bool is_judged = mention.place || learned.assertions.empty();
  const task::AssertionSet decided =
      is_judged ? task::assertions_taught_by(learned, mention.kind) : 0;
  const auto answer = [&](const std::string& name) -> std::string_view {
    const task::AssertionSet asked = task::assertion_set({&name, 1});
    if ((task::assertions_of_kind(mention.kind) & asked) != 0) return "true";
    return (decided & asked) != 0 ? "false" : "unknown";
  };
  TermStatus status;
  if (answer("absent") == "false") status.exists = "Y";
  if (!task::is_patients_own(mention.kind)) status.exists = "N";
  if (answer("past") != "unknown") status.temporal = answer("past") == "true" ? "past" : "present";
  const char* subject = "unknown";
  if (answer("family") == "false" || answer("nonpatient") == "false") subject = "patient";
  if (answer("nonpatient") == "true") subject = "other";
  if (answer("family") == "true") subject = "family";
  status.modifiers = fmt::format(
      "kind={};negation={};subject={};conditional={};hypothetical={};uncertain={};"
      "history={};confidence={}",
      nlp_modifier_value(task::bare_kind(mention.kind)), answer("absent"), subject,
      answer("conditional"), answer("hypothetical"), answer("possible"), answer("past"),
      as_in_table(mention.confidence));
  if (const auto& confidence = mention.assertion_confidence)
    status.modifiers += fmt::format(";assertion_confidence={}", as_in_table(*confidence));
  if (!mention.found_by.empty()) status.modifiers += ";found_by=" + mention.found_by;
  if (!mention.section.empty())
    status.modifiers += ";section=" + nlp_modifier_value(mention.section);
  return status;
}

TermStatus term_status(const notes::Mention& mention, const NlpSource& source) {
  TermStatus status = asserted_status(mention, source.learned);
  const CodeMatch code = mention.code ? *mention.code : CodeMatch{};
  if (source.has_concepts) {  // In OMOP, the concept 0 says that none matches.
    status.standard_concept = code.standard ? code.concept_id : code.standard_concept_id;
    status.source_concept = code.source_concept_id != 0 ? code.source_concept_id : code.concept_id;
  }
  if (!mention.rival_codes.empty())
    status.modifiers += ";ambiguous=" + nlp_modifier_value(mention.rival_codes);
  if (!mention.code) return status;
  status.modifiers += fmt::format(";code={};term={};code_score={}", nlp_modifier_value(code.code),
                                  nlp_modifier_value(code.term), as_in_table(code.score));
  if (!code.vocabulary.empty())
    status.modifiers += ";vocabulary=" + nlp_modifier_value(code.vocabulary);
  return status;
}

}  // namespace

std::string nlp_system(const Pipeline& pipeline, const std::string& model_version) {
  const std::string asked = fmt::format("{}{}{}", pipeline.task().kinds, pipeline.task().labels,
                                        pipeline.models().details_digest());
  return fmt::format("{}-{:.8}{}", model_version, to_hex(sha256(as_bytes(asked))),
                     changed_rows_suffix(pipeline));
}

std::string_view changed_rows_suffix(const Pipeline& pipeline) {
  const PipelineModels& models = pipeline.models();
  const bool has_links = !models.rule_links.empty() || !pipeline.learned().links.empty();
  return has_links || models.coder || !models.row_mark().empty() ? " (rows of 0.3.0)" : "";
}

NlpSource nlp_source(const Pipeline& pipeline, const std::string& model_version) {
  return {nlp_system(pipeline, model_version), pipeline.learned(),
          pipeline.models().has_concept_ids(), pipeline.models().row_mark()};
}

std::vector<NoteNlpRow> note_nlp_rows(const NoteResult& note, std::int64_t note_id,
                                      std::uint64_t first_id, const NlpSource& source,
                                      std::int64_t unix_time_s) {
  const std::string time =
      fmt::format("{:%Y-%m-%d %H:%M:%S}", fmt::gmtime(static_cast<std::time_t>(unix_time_s)));
  const std::string origin =
      source.mark.empty() ? "" : fmt::format(";{}={}", notes::origin_field, source.mark);
  std::vector<NoteNlpRow> rows;
  const auto add = [&](const nlohmann::ordered_json& snippet, const nlohmann::ordered_json& offset,
                       const std::string& term, const TermStatus& status) {
    rows.push_back({first_id + rows.size(), note_id, nullptr, snippet, offset, nlp_text_cell(term),
                    status.standard_concept, status.source_concept, source.system,
                    time.substr(0, time.find(' ')), time, status.exists, status.temporal,
                    status.modifiers});
  };
  const CharacterIndex characters{note.text};
  const std::vector<MentionColumn> links = link_columns(source.learned);
  for (const notes::Mention& mention : note.mentions) {
    TermStatus status = term_status(mention, source);
    status.modifiers += origin;
    add_link_modifiers(links, mention, note, status.modifiers);
    const auto [begin, end] = mention.characters;
    if (begin == end) {
      add(nullptr, nullptr, mention.value, status);
      continue;
    }
    std::size_t context = nlp_context_characters;
    const auto with_context = [&, place = mention.characters] {
      return characters.part(place.begin - std::min(place.begin, context), place.end + context);
    };
    while (context > 0 && with_context().size() > nlp_text_bytes) --context;
    add(nlp_snippet(with_context()), std::to_string(begin),
        mention.value.substr(0, mention.value.find("\n\\.")), status);
  }
  for (const LabelProbability& label : note.labels) {
    const auto& all = source.learned.labels;
    const auto evidence = find_evidence(
        note, static_cast<std::size_t>(std::ranges::find(all, label.label) - all.begin()));
    const bool is_placed = evidence && evidence->bytes.end > 0;
    add(evidence ? Cell(nlp_snippet(evidence->text)) : Cell(),
        is_placed ? Cell(std::to_string(evidence->characters.begin)) : Cell(), label.label,
        {nullptr, nullptr,
         fmt::format(
             "kind=label;confidence={}{}{}", label.probability,
             has_changed_since_review(note, source.learned, label.label) ? ";review=changed" : "",
             origin)});
  }
  return rows;
}

}  // namespace hippocrypt::app
