// Notes from CoNLL files: a token a line with its tag (BIO, IOB1, BIOES or BILOU), a blank line
// after each sentence, and -DOCSTART- before each document.

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/text.hpp"
#include "base/trim.hpp"
#include "clinical/annotations/converter.hpp"
#include "clinical/annotations/tokens.hpp"
#include "task/notes/reading/clinical_readers.hpp"
#include "task/notes/reading/sources.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

using ConllCells = std::vector<std::string_view>;

/// Tabs divide the cells of a line that has some, and otherwise spaces do.
ConllCells conll_cells(std::string_view line) {
  line = without_outer_spaces(line);
  const char separator = line.find('\t') == std::string_view::npos ? ' ' : '\t';
  ConllCells cells;
  while (!line.empty() && cells.size() < max_columns) {
    // Label Studio leaves the spaces in its labels.
    const bool is_last = cells.size() == 3 && cells[1] == "-X-" && cells[2] == "_" &&
                         !is_token_tag(line.substr(line.rfind(separator) + 1));
    const std::string_view cell = without_outer_spaces(cut_at(line, is_last ? '\n' : separator));
    if (!cell.empty()) cells.push_back(cell);
  }
  return cells;
}

/// CoNLL-2003 has a column of syntactic chunks before that of the entities.
bool is_chunk_tag(std::string_view tag) {
  return tag.size() > 2 &&
         has_word("NP VP PP ADJP ADVP SBAR PRT CONJP INTJ LST UCP NC VC PC", tag.substr(2));
}

struct ConllLayout {
  std::size_t columns = 0, token = 0, tag = 0;
  std::vector<std::size_t> tags = {};  ///< `tag` and the other columns with tags
  /// Label Studio writes -DOCSTART- once, and then a block for each text.
  bool has_blocks_as_documents = false;
};

/// Returns the cells of the first lines that are no comments and begin no document.
std::vector<ConllCells> first_conll_rows(std::string_view start) {
  constexpr std::size_t most = 50;
  std::vector<ConllCells> rows;
  while (!start.empty() && rows.size() < most) {
    const bool may_be_cut = start.find('\n') == std::string_view::npos;
    ConllCells cells = conll_cells(cut_at(start, '\n'));
    if (cells.empty() || cells[0].starts_with('#') || cells[0] == "-DOCSTART-") continue;
    if (may_be_cut && !is_token_tag(cells.back())) break;
    rows.push_back(std::move(cells));
  }
  return rows;
}

/// The main tags stand in the last column that has nothing else. Where tokens are numbered, they
/// stand in the first such column, and later ones hold nested mentions.
std::optional<ConllLayout> conll_layout(std::string_view start) {
  std::vector<ConllCells> rows = first_conll_rows(start);
  // A token that is white space leaves its tag alone in the line.
  std::erase_if(rows, [](const ConllCells& row) { return row.size() == 1 && row[0] == "O"; });
  if (rows.size() < 2) return {};
  const auto all = [&rows](const auto& holds) { return std::ranges::all_of(rows, holds); };
  ConllLayout layout{.columns = rows[0].size()};
  if (!all([&](const ConllCells& row) { return row.size() == layout.columns; })) return {};
  const bool is_numbered = layout.columns > 2 && (rows[0][0] == "0" || rows[0][0] == "1") &&
                           all([](const ConllCells& row) { return is_digit(row[0][0]); });
  layout.token = is_numbered ? 1 : 0;
  const auto has_space = [&](const ConllCells& row) {
    return row[layout.token].find(' ') != std::string_view::npos;
  };
  if (2 * static_cast<std::size_t>(std::ranges::count_if(rows, has_space)) >= rows.size())
    return {};
  for (std::size_t i = layout.token + 1; i < layout.columns; ++i) {
    const bool has_tags = all([i](const ConllCells& row) { return is_token_tag(row[i]); });
    if (has_tags && layout.tags.size() < max_tag_columns) layout.tags.push_back(i);
    if (has_tags && (layout.tag == 0 || !is_numbered)) layout.tag = i;
  }
  if (layout.tag == 0) return {};
  // A short note may well have "Hepatitis B" and "Group O" as its lines.
  const bool has_kinds = !all([&](const ConllCells& row) {
    return std::ranges::all_of(layout.tags, [&](std::size_t i) { return row[i].size() == 1; });
  });
  if (!has_kinds && rows.size() < 10 && !start.starts_with("-DOCSTART-")) return {};
  layout.has_blocks_as_documents = layout.columns == 4 && rows[0][1] == "-X-";
  return layout;
}

/// Gathers tokens into documents, with a line for each sentence.
class ConllDocuments {
 public:
  ConllDocuments(ConllLayout layout, NoteSource& source)
      : layout_{std::move(layout)}, source_{&source} {}

  Status add_line(std::string_view line, std::size_t number);
  /// Hands the document under way to the source.
  Status flush();

 private:
  Status add_token(const ConllCells& cells, std::size_t number);
  Status add_comment(std::string_view comment);
  Status begin_document();

  ConllLayout layout_;
  NoteSource* source_;
  Note note_;
  Marks marks_;
  std::size_t bytes_ = 0;  // of its tokens and tags
  std::string patient_;
  bool is_patient_new_ = false;  // no token has followed its comment yet
  bool has_documents_ = false;   // otherwise each sentence is one
  bool is_in_sentence_ = false;
};

Status ConllDocuments::flush() {
  if (std::exchange(bytes_, 0) == 0) return {};
  Note note = std::exchange(note_, {});
  Marks marks = std::exchange(marks_, {});
  const bool is_first = source_->options().has_first_rules();
  note.patient_id = patient_;
  note.text = join_tokens(marks.tokens, !is_first);
  if (!is_first && source_->options().label == "none") return source_->add_note(std::move(note));
  HIPPOCRYPT_TRY(const bool is_kept,
                 source_->clinical->annotations().convert(note, std::move(marks)));
  return is_kept ? source_->add_note(std::move(note)) : Status{};
}

Status ConllDocuments::begin_document() {
  HIPPOCRYPT_TRY_VOID(flush());
  has_documents_ = !layout_.has_blocks_as_documents;
  if (!is_patient_new_) patient_.clear();
  return {};
}

/// Reads "newdoc id = 7" and "patient_id = 12"; other comments say nothing to us.
Status ConllDocuments::add_comment(std::string_view comment) {
  const std::string key{without_outer_spaces(comment.substr(0, comment.find_first_of("=:")))};
  if (key == "newdoc" || key.starts_with("newdoc ")) return begin_document();
  if (source_->catalogue.finder().role_of(key) != FieldRole::patient) return {};
  const std::string_view patient =
      without_outer_spaces(comment.substr(comment.find_first_of("=:") + 1));
  if (patient != patient_) HIPPOCRYPT_TRY_VOID(flush());
  source_->name_fields({.patient = key});
  patient_ = patient;
  is_patient_new_ = true;
  return {};
}

Status ConllDocuments::add_token(const ConllCells& cells, std::size_t number) {
  if (bytes_ >= 2 * max_note_line_bytes) {
    return Error{
        Errc::limit_exceeded,
        fmt::format("the document is longer than {} bytes; begin each document with a line "
                    "-DOCSTART-, or remove all such lines to read single sentences",
                    2 * max_note_line_bytes)};
  }
  if (bytes_ == 0) note_.line = number;
  if (bytes_ > 0 && !is_in_sentence_) marks_.tokens.emplace_back("\n");
  bytes_ += marks_.tokens.emplace_back(cells[layout_.token]).size() + 1;
  // The columns behind the tags may say "negated" or the like.
  const std::size_t behind =
      source_->options().has_first_rules()
          ? 0
          : std::min(cells.size() - layout_.tags.back() - 1, max_tag_columns);
  marks_.tags.resize(layout_.tags.size() + behind);
  for (auto& column : marks_.tags) column.resize(marks_.tokens.size());
  for (std::size_t i = 0; i < behind; ++i) {
    const std::string word = lower(cells[layout_.tags.back() + 1 + i]);
    if (word != lower(cells[layout_.token]) &&
        source_->clinical->annotations().meanings().qualifies(word))
      marks_.tags[layout_.tags.size() + i].back() = word + '=';
    ++bytes_;
  }
  for (std::size_t i = 0; i < layout_.tags.size(); ++i) {
    const std::string_view tag = cells[layout_.tags[i]];
    if (layout_.tags[i] == layout_.tag || !is_chunk_tag(tag)) marks_.tags[i].back() = tag;
    bytes_ += tag.size();
  }
  is_in_sentence_ = true;
  is_patient_new_ = false;
  return {};
}

Status ConllDocuments::add_line(std::string_view line, std::size_t number) {
  const ConllCells cells = conll_cells(line);
  if (cells.empty()) {
    is_in_sentence_ = false;
    return has_documents_ ? Status{} : flush();
  }
  if (cells[0] == "-DOCSTART-") return begin_document();
  const bool is_token = cells.size() == layout_.columns && is_token_tag(cells[layout_.tag]);
  const bool has_key = line.find_first_of("=:") != std::string_view::npos;
  if (cells[0].starts_with('#') && (!is_token || (has_key && !is_in_sentence_))) {
    const std::string_view comment = after_spaces(line).substr(1);
    return has_key || without_outer_spaces(comment) == "newdoc" ? add_comment(comment) : Status{};
  }
  if (is_token) return add_token(cells, number);
  const bool lacks_token =
      cells.size() + 1 == layout_.columns && is_token_tag(cells[layout_.tag - 1]);
  if (lacks_token) return {};
  return Error{Errc::malformed,
               fmt::format("a token of this CoNLL file must have {} columns, with a tag such as O, "
                           "B-Drug or I-Drug in column {}",
                           layout_.columns, layout_.tag + 1)};
}

}  // namespace

bool begins_conll(std::string_view start) { return conll_layout(start).has_value(); }

Status read_conll_notes(TextFile& file, NoteSource& source) {
  auto layout = conll_layout(file.start());
  if (!layout) return source.at(1, {Errc::malformed, "no column holds tags such as O and B-Drug"});
  std::vector<std::string> names;
  for (const std::size_t i : layout->tags) names.push_back(std::to_string(i + 1));
  const auto chosen = place_of_field(names, source.options().label);
  if (chosen) layout->tag = layout->tags[*chosen];
  if (chosen || source.options().has_first_rules()) {
    layout->tags = {layout->tag};
    names = {std::to_string(layout->tag + 1)};
  }
  source.name_fields({.text = fmt::format("column {}", layout->token + 1),
                      .label = "column " + list_names(names)});
  ConllDocuments documents{*layout, source};
  const auto take = [&](auto line, std::size_t number) { return documents.add_line(line, number); };
  return source.read_lines(LineReader{file}, take, [&] { return documents.flush(); });
}

}  // namespace hippocrypt::notes
