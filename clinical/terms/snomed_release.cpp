#include "clinical/terms/snomed_release.hpp"

#include <unordered_set>

#include "base/text.hpp"
#include "clinical/terms/term_files.hpp"
#include "clinical/terms/term_formats.hpp"
#include "task/notes/reading/field_names.hpp"
#include "task/notes/reading/tables/table_opener.hpp"

namespace hippocrypt::task {
namespace {

constexpr std::string_view full_name_type = "900000000000003001",
                           definition_type = "900000000000550004";

// A row of concepts has only the first two.
struct SnomedRow {
  std::string_view id, active, concept_id, type, term;
};

Status for_each_snomed_row(const notes::InputFile& input, const notes::Decoding& decoding,
                           const std::function<Status(const SnomedRow&)>& take) {
  const Error history{
      Errc::unsupported,
      "this RF2 file holds changes or earlier versions; give the release's Snapshot"};
  const std::string name = input.name().string(), plain = lower(input.name().filename().string());
  if (plain.find("_full") != plain.npos || plain.find("_delta") != plain.npos)
    return history.with_detail(name + ": " + history.detail);
  HIPPOCRYPT_TRY(notes::TextFile file, notes::TextFile::open(input, decoding));
  const auto is_header = [](const notes::LeadingRow& row) {
    return notes::place_of_field(row.cells, "active").has_value();
  };
  HIPPOCRYPT_TRY(notes::OpenedTable table, open_text_table(file, is_header));
  if (table.dialect.separator == '\t') table.dialect.quotes = notes::TableQuotes::none;
  std::vector<std::size_t> places;
  for (const char* column : {"id", "active", "conceptId", "typeId", "term"})
    places.push_back(notes::place_of_field(table.header.cells, column).value_or(SIZE_MAX));
  std::string last_id;
  const auto take_cells = [&](const notes::TextRows& row) -> Status {
    const auto cell = [&](std::size_t i) {
      return places[i] < row.cells().size() ? without_outer_spaces(row.cells()[places[i]]) : "";
    };
    if (!cell(0).empty() && std::exchange(last_id, cell(0)) == cell(0)) return history;
    HIPPOCRYPT_TRY_VOID(check_unrounded_code(cell(2)));
    return take({cell(0), cell(1), cell(2), cell(3), cell(4)});
  };
  return for_each_table_row(file, table, name, take_cells);
}

// Divides "Asthma (disorder)" into its term and its semantic tag.
std::pair<std::string_view, std::string_view> divide_full_name(const SnomedRow& row) {
  const std::size_t at = row.term.rfind(" (");
  if (row.type != full_name_type || at == row.term.npos || !row.term.ends_with(')'))
    return {row.term, {}};
  return {row.term.substr(0, at), row.term.substr(at + 2, row.term.size() - at - 3)};
}

class SnomedReader {
 public:
  explicit SnomedReader(IndexBuilder& builder) : builder_{builder} {}

  Status take_concept(const SnomedRow& row) {
    if (row.active == "0") retired_.emplace(row.id);
    return {};
  }

  // A concept's full name may follow its synonyms, so the full names are read first.
  Status take_description(const SnomedRow& row, bool wants_full_names) {
    const std::string code{row.concept_id};
    if (row.active == "0" || row.type == definition_type || code.empty() ||
        retired_.contains(code) || (row.type == full_name_type) != wants_full_names)
      return {};
    const auto [term, tag] = divide_full_name(row);
    const auto [known, is_new] = numbers_.try_emplace(code);
    if (is_new) {
      HIPPOCRYPT_TRY(known->second, builder_.add_concept({code, snomed_vocabulary, tag}));
    }
    HIPPOCRYPT_TRY_VOID(builder_.add_term(known->second, term, !wants_full_names));
    return {};
  }

 private:
  IndexBuilder& builder_;
  std::unordered_set<std::string> retired_;
  std::unordered_map<std::string, std::uint32_t> numbers_;
};

}  // namespace

bool begins_snomed_descriptions(std::string_view start) {
  const std::string header = lower(start.substr(0, start.find_first_of("\r\n")));
  return std::ranges::all_of(
      std::array{"effectivetime", "active", "conceptid", "typeid", "term"},
      [&header](const char* name) { return header.find(name) != header.npos; });
}

Status read_snomed_release(std::span<const notes::InputFile> files, const notes::Decoding& decoding,
                           IndexBuilder& builder) {
  SnomedReader reader{builder};
  const auto has_concepts = [](const notes::InputFile& file) {
    return is_snomed_file(file.name(), "concept");
  };
  for (const notes::InputFile& file : files) {
    if (!has_concepts(file)) continue;
    HIPPOCRYPT_TRY_VOID(for_each_snomed_row(
        file, decoding, [&](const SnomedRow& row) { return reader.take_concept(row); }));
  }
  if (std::ranges::none_of(files, has_concepts)) {
    builder.warn(
        "retired concepts keep their descriptions and cannot be left out; put the release's "
        "sct2_Concept_Snapshot file beside this one");
  }
  for (const bool wants_full_names : {true, false}) {
    const auto take = [&](const SnomedRow& row) {
      return reader.take_description(row, wants_full_names);
    };
    for (const notes::InputFile& file : files) {
      if (has_concepts(file)) continue;
      HIPPOCRYPT_TRY_VOID(for_each_snomed_row(file, decoding, take));
    }
  }
  return {};
}

}  // namespace hippocrypt::task
