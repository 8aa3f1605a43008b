// Joins the readers of annotations, cases and health formats into the ClinicalReader of a source.

#include <utility>

#include "base/text.hpp"
#include "clinical/annotations/converter.hpp"
#include "clinical/annotations/label_fields.hpp"
#include "clinical/formats/health_export.hpp"
#include "clinical/registry/case_columns.hpp"
#include "clinical/registry/case_reader.hpp"
#include "task/notes/reading/clinical_readers.hpp"
#include "task/notes/reading/sources.hpp"

namespace hippocrypt::notes {
namespace {

/// Reads the rows of the label file, and counts for the `notes` what was found in their cells.
Result<LabelFile> read_label_file(const ReadOptions& options, NoteSource& notes) {
  const bool are_notes_workbook = lower(notes.path.extension().string()) == ".xlsx";
  LabelFile labels{options};
  NoteSource source{options.label_file,
                    {.patient = NamePair{options.patient}.right,
                     .note = NamePair{options.note}.right,
                     .line = "none",
                     .encoding = options.encoding,
                     .quotes = options.quotes,
                     .sheet = are_notes_workbook ? "" : options.sheet,
                     .needs_patients = options.needs_patients,
                     .is_of_earlier_run = options.is_of_earlier_run},
                    &labels};
  HIPPOCRYPT_TRY_VOID(read_path_records(source));
  for (const auto& [finding, count] : source.report.findings) notes.report.count(finding, count);
  notes.report.origins.merge(source.report.origins);
  return labels;
}

class CombinedReader final : public ClinicalReader {
 public:
  CombinedReader(NoteSource& source, const ReadOptions& options)
      : source_{source},
        cases_{source.options(), source.report},
        annotations_{options, source.report} {}

  Status read_side_tables(const ReadOptions& options) override {
    if (!options.value_map.empty()) {
      HIPPOCRYPT_TRY(cases_.value_map, ValueMap::read(options.value_map, decoding_of(options)));
    }
    if (!reads_label_file(options)) return {};
    HIPPOCRYPT_TRY(LabelFile labels, read_label_file(options, source_));
    if (labels.has_plain_ids()) source_.side_fields.use_plain_ids();
    cases_.label_file = std::move(labels);
    return {};
  }
  Status add_label_row(std::span<const std::string> names, std::span<const std::string> values,
                       std::size_t line) override {
    return source_.label_rows->add(names, values, line);
  }

  bool wants(std::string_view name) const override { return cases_.wants(name); }
  bool joins_on(std::string_view name) const override {
    const LabelFile* rows = source_.label_rows;
    return may_join_on(rows != nullptr ? rows->options() : source_.options(), name);
  }
  std::string pack(std::span<const std::string> names,
                   std::span<const std::string> values) override {
    return cases_.pack(names, values);
  }
  Result<bool> annotate(Note& note, std::string_view label_cell, Marks& marks) override {
    HIPPOCRYPT_TRY_VOID(read_label_cell(label_cell, marks, source_));
    return annotations_.apply(
        note, std::exchange(marks, {.is_broken = marks.is_broken, .annotator = marks.annotator}));
  }
  std::optional<std::vector<std::string>> side_labels(std::string_view cell) override {
    if (cases_.label_file && !reads_by_note(source_.options())) return std::nullopt;
    return labels_in_cell(cell, source_.options(), source_.report);
  }
  void take(Note& note, NoteOrigin& origin) override { cases_.take(note, origin); }

  bool holds_documents() const override { return documents_ != nullptr; }
  Status hand_over() override {
    if (documents_) HIPPOCRYPT_TRY_VOID(documents_->hand_over(source_));
    documents_.reset();
    return {};
  }
  bool depends_on_all_notes() const override { return annotations_.depends_on_all_notes(); }
  void settle_annotations(GatheredNotes& gathered) override { annotations_.settle(gathered); }
  Status finish_annotations() override { return annotations_.finish(); }

  std::string own_label_names() const override { return cases_.own_label_names(); }
  Status check_cases() const override { return cases_.check(); }
  Status settle_cases(GatheredNotes& gathered) override { return cases_.settle(gathered); }
  void finish_cases() override { cases_.finish(); }

  AnnotationConverter& annotations() override { return annotations_; }
  HealthExport& health_export() override {
    if (!documents_)
      documents_ = std::make_unique<HealthExport>(source_.options().has_first_rules());
    return *documents_;
  }

 private:
  NoteSource& source_;
  CaseReader cases_;
  AnnotationConverter annotations_;
  std::unique_ptr<HealthExport> documents_;
};

}  // namespace

std::unique_ptr<ClinicalReader> ClinicalReader::create(NoteSource& source,
                                                       const ReadOptions& options) {
  return std::make_unique<CombinedReader>(source, options);
}

std::vector<std::string> columns_of_label_file(const std::filesystem::path& path,
                                               const ReadOptions& options) {
  NoteSource notes{path, options};
  const Result<LabelFile> labels = read_label_file(options, notes);
  return labels ? labels->columns() : std::vector<std::string>{};
}

}  // namespace hippocrypt::notes
