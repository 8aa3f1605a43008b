#include "clinical/writers/mention_columns.hpp"

namespace hippocrypt::app {
namespace {

template <auto member>
Cell mention_cell(const notes::Mention& mention, const NoteResult& /*result*/) {
  return mention.*member;
}

template <auto member>
Cell offset_cell(const notes::Mention& mention, const NoteResult& /*result*/) {
  return mention.place ? Cell(mention.characters.*member) : Cell{};
}

template <auto member>
Cell code_cell(const notes::Mention& mention, const NoteResult& /*result*/) {
  return mention.code ? Cell(*mention.code.*member) : Cell{};
}

Cell in_note_cell(const notes::Mention& mention, const NoteResult& /*result*/) {
  return mention.place.has_value();
}

Cell term_cell(const notes::Mention& mention, const NoteResult& result) {
  if (!mention.rival_codes.empty()) return "ambiguous: " + mention.rival_codes;
  return code_cell<&CodeMatch::term>(mention, result);
}

Cell vocabulary_cell(const notes::Mention& mention, const NoteResult& /*result*/) {
  return mention.code && !mention.code->vocabulary.empty() ? Cell(mention.code->vocabulary)
                                                           : Cell{};
}

Cell assertion_confidence_cell(const notes::Mention& mention, const NoteResult& /*result*/) {
  return mention.assertion_confidence ? Cell(*mention.assertion_confidence) : Cell{};
}

Cell section_cell(const notes::Mention& mention, const NoteResult& /*result*/) {
  return mention.section.empty() ? Cell{} : Cell(mention.section);
}

/// The tables of earlier models keep their columns, since scripts load them by position.
bool reads_structure(const PipelineModels& models) {
  return models.task().tagging == task::Tagging::mentions ||
         (models.judge && models.judge->task().tagging == task::Tagging::mentions);
}

bool uses_terms(const PipelineModels& models) { return models.has_terms(); }
bool gives_codes(const PipelineModels& models) { return models.coder.has_value(); }
bool gives_concepts(const PipelineModels& models) { return models.has_concept_ids(); }

}  // namespace

std::vector<MentionColumn>& mention_columns() {
  using notes::Mention, notes::TextPlace;
  constexpr const char* offset = R"({"type": "integer", "nullable": true,
      "description": "Counts Unicode code points from 0."})";
  static std::vector<MentionColumn> columns{
      {"kind", R"({"type": "string"})", mention_cell<&Mention::kind>},
      {"value", R"({"$ref": "#/components/schemas/Text"})", mention_cell<&Mention::value>},
      {"begin", offset, offset_cell<&TextPlace::begin>},
      {"end", offset, offset_cell<&TextPlace::end>},
      {"in_note", R"({"type": "boolean"})", in_note_cell},
      {"confidence", R"({"type": "number", "minimum": 0, "maximum": 1})",
       mention_cell<&Mention::confidence>},
      {"assertion", R"({"type": "string", "example": "absent+past", "description":
           "The kind's prefixes, or present, or unknown if negation was never taught."})",
       mention_cell<&Mention::assertion>},
      {"code", R"({"type": "string", "nullable": true,
           "description": "Null if no term is close enough."})",
       code_cell<&CodeMatch::code>, gives_codes},
      {"term", R"({"type": "string", "nullable": true,
           "description": "The term that has matched, or the codes of an ambiguous mention."})",
       term_cell, gives_codes},
      {"code_score", R"({"type": "number", "nullable": true, "minimum": 0, "maximum": 1})",
       code_cell<&CodeMatch::score>, gives_codes},
      {"vocabulary", R"({"type": "string", "nullable": true})", vocabulary_cell, gives_codes},
      {"concept_id", R"({"type": "integer", "format": "int64", "nullable": true})",
       code_cell<&CodeMatch::concept_id>, gives_concepts},
      {"is_standard", R"({"type": "boolean", "nullable": true})", code_cell<&CodeMatch::standard>,
       gives_concepts},
      {"assertion_confidence", R"({"type": "number", "nullable": true, "minimum": 0, "maximum": 1,
           "description": "Null if no head has decided the assertion."})",
       assertion_confidence_cell, reads_structure},
      {"section", R"({"type": "string", "nullable": true,
           "description": "The title of the note's section that holds the mention."})",
       section_cell, reads_structure},
      {"found_by", R"({"type": "string", "enum": ["list", "model"]})",
       mention_cell<&Mention::found_by>, uses_terms}};
  return columns;
}

}  // namespace hippocrypt::app
