#include "app/inference/tables/note_table.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <ctime>
#include <fstream>
#include <limits>
#include <utility>

#include "app/inference/session/model_origin.hpp"
#include "app/inference/tables/job_notes.hpp"
#include "app/inference/tables/resumable_file.hpp"
#include "app/inference/tables/table_checks.hpp"
#include "app/inference/tables/table_kind.hpp"
#include "app/inference/tables/table_lines.hpp"
#include "app/inference/tables/table_notes.hpp"
#include "base/file.hpp"
#include "base/sha256.hpp"
#include "clinical/pipeline/case_labels.hpp"
#include "clinical/review/triage.hpp"
#include "clinical/writers/brat_folder.hpp"
#include "clinical/writers/label_studio.hpp"
#include "clinical/writers/note_nlp.hpp"
#include "clinical/writers/suggested_spans.hpp"
#include "privacy/registry/registry_file.hpp"

namespace hippocrypt::app {
namespace {

/// Returns the size of the next piece. It takes about two seconds, or up to thirty if that fills a
/// batch, because an interruption loses the piece that is under way.
std::size_t next_piece_items(std::size_t items, double seconds, std::size_t batch) {
  const double pace = static_cast<double>(items) / std::max(seconds, 1e-3);
  const double wanted = std::max(2 * pace, std::min(30 * pace, static_cast<double>(batch)));
  const std::size_t most = std::min(4 * items, std::max<std::size_t>(batch, 256));
  return std::clamp<std::size_t>(static_cast<std::size_t>(wanted), 1, most);
}

/// A piece ends with nearly empty micro-batches, which take about as long as full ones on a GPU,
/// and when a decoder generates through a blind server.
std::size_t least_piece_items(const ModelSession& session, std::size_t batch) {
  if (session.bundle().engine) return 4 * batch;
  return session.has_server() && !session.config()->is_encoder() ? batch : 1;
}

/// Holds a table while it is written.
struct NoteTableWriter {
  const TableOptions& options;
  const notes::NoteStream& input;
  const Pipeline& pipeline;
  ProgressListener& progress;
  TableLines lines;
  TableNotes chosen{input, options.per};
  std::size_t items = 0;
  std::optional<Notice> of_markup = {};
  std::uint64_t first_id = options.first_id;
  std::optional<JobState> state = {};
  std::string scope = {};      ///< identifies the export of a job with a state
  std::string companion = {};  ///< the content for companion_path
  std::unique_ptr<ResumableFile> out = {};

  const TableFormat& format() const { return lines.format(); }
  bool is_per_patient() const { return options.per == "patient"; }
  std::string unit() const { return chosen.has_groups() ? options.per + 's' : "notes"; }

  CaseNaming naming() const {
    return {chosen.has_groups(), has_note_ids(input.report()),
            options.reading.similar_ids == "different"};
  }

  std::size_t first_piece_items() const {
    return table_kind(pipeline).piece_batches > 0 ? pipeline.request().batch : 4;
  }
  std::size_t done() const {
    if (!out || !out->counts().contains("items")) return 0;
    return std::min<std::size_t>(out->counts().at("items"), items);
  }

  std::string kept() const {
    return fmt::format("{} holds {} of {} {}", out->partial_path().string(), done(), items, unit());
  }

  /// Spells out all that changes rows, besides the notes and the model.
  std::string settings(const std::string& syntax) const {
    const task::TaskConfig& task = pipeline.task();
    const std::string asked =
        pipeline.classifies()
            ? "--per " + options.per + pipeline.models().triage_digest
            : fmt::format("{} {}{}", pipeline.request().is_free, pipeline.threshold(),
                          pipeline.models().details_digest());
    // A nightly job that began without the mark or new_words does not repeat its notes for them.
    std::vector<std::string> columns = lines.printer().columns;
    if (syntax.empty() && !options.min_uncertainty && !lines.origins().empty() &&
        format().layout.empty())
      columns.pop_back();
    if (syntax.empty()) std::erase(columns, "new_words");
    std::string text =
        fmt::format("{} {} {}{} {} {} {} {} {} {} {}", type_of(task).command, asked, syntax,
                    format().layout, columns, task.kinds, task.labels, task.label_names,
                    task.multi_label, task.window, task::template_of(task));
    if (type_of(task).has_key("instruction"))
      text += fmt::format(" {} {} {}", to_string(task.format), task.max_answer_tokens,
                          task.instruction);
    text += task.chat_date + decoding_text(task.decoding) + pipeline.request().json_schema;
    if (!task.answer_values->empty()) text += fmt::format(" {}", *task.answer_values);
    if (task.decoding.samples()) text += fmt::format(" {}", pipeline.request().seed);
    if (task.has_examples())
      text += fmt::format(" {} {}", task.example_inputs, task.example_answers);
    if (options.min_uncertainty) text += fmt::format(" {}", *options.min_uncertainty);
    return text;
  }

  Status open_state() {
    const std::string table =
        fmt::format("{}/{}", type_of(pipeline.task()).command, format().layout);
    const bool was_finishing = is_there(options.state + ".next");
    HIPPOCRYPT_TRY(JobState opened, JobState::open(options.state, table));
    if (was_finishing && !is_there(options.out) && !is_there(options.out + ".partial")) {
      progress.note(Notice::warning(
          "table_missing",
          "the last job was killed as it finished, and its table is gone; unless that was loaded, "
          "delete this job's rows from the database and name a new --state"));
    }
    if (has_earlier_table() && is_there(options.out + ".previous")) {
      return Error{Errc::mismatch,
                   fmt::format("{0}.previous and {0} hold the rows of two earlier jobs, which are "
                               "not written again; load them in this order, and remove them",
                               options.out)};
    }
    first_id = std::max(first_id, opened.next_id);
    state.emplace(std::move(opened));
    return {};
  }

  /// An export of the last days lacks the older notes that reviewers have decided since.
  Status add_decided_notes(const Triage& triage, ChangedNotes& changes) {
    HIPPOCRYPT_TRY_VOID(triage.for_each_decided_note([&](notes::Note note, std::int64_t revision) {
      if (changes.add_stored(note, revision)) chosen.append(std::move(note));
    }));
    // The rows of an interrupted job may lack a decision that the new state would claim for them.
    chosen.digest += changes.decisions_digest();
    return {};
  }

  /// Checks all notes, and chooses those that need work.
  Status survey(const std::string& model) {
    std::optional<ChangedNotes> changes;
    if (!options.state.empty()) {
      HIPPOCRYPT_TRY_VOID(open_state());
      changes.emplace(*state, format(),
                      JobMethod{to_hex(sha256(as_bytes(model + settings("")))).substr(0, 15),
                                nlp_system(pipeline, lines.model_version())});
    }
    NoteIdCheck ids{input.report(), format()};
    const auto& triage = pipeline.models().triage;
    const auto choose = [&](const notes::Note& note, std::size_t position) -> Result<bool> {
      if (format().layout == "omop" || changes) HIPPOCRYPT_TRY_VOID(ids.add(note));
      if (format().layout == "brat") HIPPOCRYPT_TRY_VOID(check_brat_patient(note, position));
      if (changes) {
        HIPPOCRYPT_TRY(const std::int64_t revision,
                       triage ? triage->revision_of(note, naming()) : std::int64_t{0});
        if (!changes->add(note, revision)) return false;
      }
      if (!of_markup) of_markup = markup_warning(options, note);
      return true;
    };
    HIPPOCRYPT_TRY_VOID(chosen.survey(choose));
    if (changes) scope = changes->export_digest();
    if (changes && triage) HIPPOCRYPT_TRY_VOID(add_decided_notes(*triage, *changes));
    if (changes) companion = changes->finish(progress);
    items = chosen.items();
    if (!is_per_patient() || chosen.without_patient == 0) return {};
    return Error{Errc::invalid_config,
                 fmt::format("{} of {} notes name no patient, and would be in no row; fill in that "
                             "column and name it with --patient, or use --per note",
                             chosen.without_patient, chosen.notes)};
  }

  Status open_file(const std::string& model) {
    if (format().layout == "brat") HIPPOCRYPT_TRY_VOID(prepare_brat_folder(options.out));
    if (format().layout == "label-studio") companion = label_studio_interface(pipeline.task());
    std::string all = settings(format().syntax);
    if (format().layout == "omop")
      all +=
          fmt::format(" {} {}{}", first_id, lines.model_version(), changed_rows_suffix(pipeline));
    HIPPOCRYPT_TRY(out, ResumableFile::open({options.out,
                                             {{"other notes or kept columns", chosen.digest},
                                              {"another model, adapter or backend", model},
                                              {"other options", to_hex(sha256(as_bytes(all)))}},
                                             {options.input, options.reading.label_file},
                                             options.restart,
                                             scope}));
    return {};
  }

  Result<std::vector<NoteResult>> results(std::span<const NoteList> part) const {
    if (chosen.has_groups()) return classify_groups(pipeline, part, !is_per_patient(), progress);
    NoteList all;
    for (const NoteList& item : part) all.push_back(item.front());
    return pipeline.run(all, progress, options.reading.kept_fields.size());
  }

  /// Returns the lines of the next items.
  Result<std::string> piece(std::span<const NoteList> part, TableCounts& counts) const {
    const std::size_t end = counts["items"] + part.size();
    std::string text = counts["items"] == 0 ? lines.printer().header() : "";
    if (!part.empty()) {
      HIPPOCRYPT_TRY(std::vector<NoteResult> found, results(part));
      if (const auto& triage = pipeline.models().triage) {
        HIPPOCRYPT_TRY_VOID(triage->apply(found, naming(), options.reading.kept_fields.size()));
      }
      for (const NoteResult& result : found) {
        count_result(pipeline, options.per, result, counts);
        if (options.on_result) options.on_result(result);
        text += lines.print(result, counts);
      }
    }
    constexpr std::uint64_t most = std::numeric_limits<std::int32_t>::max();
    if (format().layout == "omop" && options.first_id <= most &&
        first_id + counts["records"] > most + 1) {
      return Error{Errc::limit_exceeded,
                   "note_nlp_id would exceed OMOP's integer; make the column a bigint, and give "
                   "--first-id 2147483648"};
    }
    counts["items"] = end;
    if (end == items) text += lines.printer().footer();
    return text;
  }

  /// Every piece but the last of a slice has at least `least` items.
  Result<TableCounts> write_pieces(std::size_t least, std::size_t batch, const PrintTable& print,
                                   const std::atomic<bool>& stop) const {
    TableCounts counts = out ? out->counts() : TableCounts{};
    counts["first_id"] = first_id;
    counts.emplace("time", static_cast<std::uint64_t>(std::time(nullptr)));
    std::size_t size = std::max(least, std::min(batch, first_piece_items()));
    bool is_read = true;
    const auto write = [&](std::span<const NoteList> part) -> Status {
      if (stop) return Error{Errc::cancelled, "interrupted"};
      const auto start = std::chrono::steady_clock::now();
      HIPPOCRYPT_TRY(const std::string text, piece(part, counts));
      const std::chrono::duration<double> time = std::chrono::steady_clock::now() - start;
      if (part.size() == size) size = std::max(least, next_piece_items(size, time.count(), batch));
      if (out) return out->append(text, counts);
      HIPPOCRYPT_TRY(is_read, print(text));
      return is_read ? Status{} : Error{Errc::cancelled, "the reader has had enough"};
    };
    const auto write_slice = [&](std::span<const NoteList> rest) -> Status {
      while (!rest.empty()) {
        const auto part = rest.first(std::min(size, rest.size()));
        HIPPOCRYPT_TRY_VOID(write(part));
        rest = rest.subspan(part.size());
      }
      return {};
    };
    const Status written = items == 0 && !counts.contains("items")
                               ? write({})
                               : chosen.for_each_slice(done(), write_slice);
    if (!is_read) return TableCounts{};
    HIPPOCRYPT_TRY_VOID(written);
    return counts;
  }

  bool has_records(const std::filesystem::path& path) const {
    std::ifstream in{path, std::ios::binary};
    const std::string empty = lines.printer().header() + lines.printer().footer();
    for (auto left = std::ranges::count(empty, '\n'); left > 0; --left)
      in.ignore(std::numeric_limits<std::streamsize>::max(), '\n');
    return in.peek() != std::ifstream::traits_type::eof();
  }

  bool has_earlier_table() const {
    return is_there(options.out) &&
           (has_records(options.out) || has_records(companion_path(options)));
  }

  /// An earlier table must never stand beside the list of what a later one replaces. It may not
  /// have been loaded, and the state will not give its rows again.
  Status move_earlier_table() const {
    if (!is_there(options.out)) return {};
    const std::string replaced = companion_path(options).string();
    const bool is_kept = has_earlier_table();
    for (const std::string& path : {options.out, replaced}) {
      std::error_code failure;
      std::filesystem::remove(is_kept ? path + ".previous" : path, failure);
      if (is_kept && is_there(path)) std::filesystem::rename(path, path + ".previous", failure);
      if (failure)
        return Error{Errc::io, fmt::format("{}: cannot replace: {}", path, failure.message())};
    }
    if (!is_kept) return {};
    progress.note(Notice::warning(
        "previous_table",
        fmt::format("the last job's files are now {}.previous and {}.previous; load them first if "
                    "you have not, and remove each table once it is loaded",
                    options.out, replaced)));
    return {};
  }

  Status finish_file(std::uint64_t records) {
    if (format().layout == "brat") {
      HIPPOCRYPT_TRY_VOID(write_brat_folder(out->partial_path(), options.out,
                                            task_for_annotators(pipeline.task()), lines.origins()));
      out->discard();
      return {};
    }
    std::error_code failure;
    if (state) HIPPOCRYPT_TRY_VOID(move_earlier_table());
    if (const auto path = companion_path(options); !path.empty()) {
      HIPPOCRYPT_TRY_VOID(write_file_atomically(path, as_bytes(companion), Readers::owner));
      const auto of_table = std::filesystem::status(out->partial_path(), failure);
      if (!failure) std::filesystem::permissions(path, of_table.permissions(), failure);
    }
    if (!state) return out->finish();
    state->next_id = first_id + records;
    return state->commit(*out);
  }
};

/// Suggestions, chosen notes and answers with kept columns may be trained on, so they name their
/// models and keep their marks. Other tables say only whether a model without noise has touched
/// them or their notes.
Result<std::string> table_origins(const TableOptions& options, const TableFormat& format,
                                  notes::OriginMarks marks, const Pipeline& pipeline,
                                  const std::string& version) {
  const std::string own = pipeline.models().row_mark();
  const bool has_pairs = table_kind(pipeline).gives_pairs && !options.reading.kept_fields.empty();
  if (!format.is_for_annotators() && !options.min_uncertainty && !(has_pairs && own.empty())) {
    return own.empty() ? not_private_mark(inherited_history(models_of_marks(marks, {}))) : own;
  }
  HIPPOCRYPT_TRY(std::string mark, pipeline.models().origin_mark(version));
  marks.insert(std::move(mark));
  if (options.input.empty()) return notes::joined_marks(marks);
  HIPPOCRYPT_TRY(const auto account, privacy::NotesMarker::read(options.input));
  if (account) marks.insert(notes::account_mark(account->digest()));
  return notes::joined_marks(marks);
}

}  // namespace

Result<TableCounts> write_note_table(const TableOptions& options, const notes::NoteStream& input,
                                     const Pipeline& pipeline, const PrintTable& print,
                                     ProgressListener& progress, const std::atomic<bool>& stop) {
  HIPPOCRYPT_TRY(const TableFormat format, table_format(options.format, options.out));
  HIPPOCRYPT_TRY_VOID(check_suggestions(format, pipeline));
  const TableKind kind = table_kind(pipeline);
  const PipelineModels& models = pipeline.models();
  const ModelSession* session = models.sessions().empty() ? nullptr : models.sessions().front();
  std::string version;
  if (!format.layout.empty() || kind.gives_pairs) {
    HIPPOCRYPT_TRY(version, models.version());
  }
  HIPPOCRYPT_TRY(const auto origins,
                 table_origins(options, format, input.report().origins, pipeline, version));
  NoteTableWriter table{
      options, input, pipeline, progress, {options, format, pipeline, version, origins}};
  HIPPOCRYPT_TRY(const std::string model, print ? std::string{} : models.first->output_digest());
  HIPPOCRYPT_TRY_VOID(table.survey(model));
  if (!print) HIPPOCRYPT_TRY_VOID(table.open_file(model));
  for (const Notice& warning :
       table_warnings(options, format, input.report(), table.chosen.without_patient, pipeline))
    progress.note(warning);
  if (table.of_markup) progress.note(*table.of_markup);
  if (table.done() > 0) progress.note(Notice::info("resumed", "continuing: " + table.kept()));
  progress.begin(type_of(pipeline.task()).command,
                 std::max<std::size_t>(table.items - table.done(), 1));
  const std::size_t batch =
      pipeline.request().batch * (session != nullptr ? session->parallel_batches() : 1);
  const std::size_t least = session != nullptr ? least_piece_items(*session, batch) : 1;
  const std::size_t full =
      kind.piece_batches > 0 ? kind.piece_batches * pipeline.request().batch : batch;
  auto counts = table.write_pieces(least, full, print, stop);
  if (!counts && table.done() > 0) {
    return counts.error().with_detail(fmt::format("{}; {}, and the same command continues it",
                                                  counts.error().detail, table.kept()));
  }
  if (!counts || counts->empty()) return counts;
  if (table.out) HIPPOCRYPT_TRY_VOID(table.finish_file((*counts)["records"]));
  progress.end(fmt::format("{} {}", table.items, table.unit()));
  (*counts)["without_patient"] = table.chosen.without_patient;
  return counts;
}

}  // namespace hippocrypt::app
