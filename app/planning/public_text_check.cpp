#include "app/planning/public_text_check.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <ranges>
#include <set>

#include "app/planning/inherited_settings.hpp"
#include "app/planning/passage_finder.hpp"
#include "app/planning/remembered_notes.hpp"
#include "base/text.hpp"
#include "federation/adapter/adapter_record.hpp"
#include "federation/client/data/note_digest.hpp"
#include "privacy/registry/text_index.hpp"
#include "task/config/public_text.hpp"
#include "task/example.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::app {
namespace {

/// A whole input or note counts as copied from so many words on.
constexpr std::size_t least_whole_words = 5;

enum class TextRole : std::uint8_t { example_input, example_answer, free_text, list_entry };

struct PublicText {
  std::string name;  ///< such as "example 2"
  TextRole role = TextRole::free_text;
  std::string text;
  task::RougeWords words;

  bool is_example() const {
    return role == TextRole::example_input || role == TextRole::example_answer;
  }
};

TextRole role_of_list(std::string_view key) {
  if (key == "example_inputs") return TextRole::example_input;
  if (key == "example_answers") return TextRole::example_answer;
  return notes::has_word("instruction template input", key) ? TextRole::free_text
                                                            : TextRole::list_entry;
}

std::vector<PublicText> new_public_texts(const task::TaskConfig& task,
                                         const task::TaskConfig& of_start, bool has_all) {
  std::set<std::string> known;
  for (const task::PublicList& list : public_lists(of_start))
    known.insert(list.texts.begin(), list.texts.end());
  std::vector<PublicText> texts;
  for (const task::PublicList& list : public_lists(task)) {
    for (std::size_t i = 0; i < list.texts.size(); ++i) {
      PublicText one{
          fmt::format("{} {}", list.entry, i + 1), role_of_list(list.key), list.texts[i], {}};
      if (known.contains(one.text) || (!has_all && !one.is_example())) continue;
      if (one.role == TextRole::free_text) one.name = std::string{"the "} + list.entry;
      // An entry of these lists begins with its label, its kind or its field.
      if (notes::has_word("names terms answer_values", list.key))
        one.text.erase(0, one.text.find(list.key == std::string_view{"names"} ? ':' : '=') + 1);
      one.words = task::rouge_words(one.text);
      texts.push_back(std::move(one));
    }
  }
  return texts;
}

bool has_word_run(const task::RougeWords& text, const task::RougeWords& run) {
  return !run.empty() &&
         std::search(text.begin(), text.end(), run.begin(), run.end()) != text.end();
}

/// Returns nothing for an ID that cannot be told from an age, a dose, a year or an abbreviation.
task::RougeWords words_of_distinct_id(const std::string& id) {
  const bool is_number = std::ranges::all_of(id, [](char c) { return is_digit(c); });
  return id.size() >= (is_number ? 5U : 4U) ? task::rouge_words(id) : task::RougeWords{};
}

/// Notes that the run leaves out are patients' notes too.
Result<notes::NoteFile> read_whole_export(NotesSource source) {
  source.fields.where.clear();
  source.fields.heldout.clear();
  source.fields.asked.reads_inputs = false;
  source.fields.split = "none";
  // Labels do not matter here, and the further notes might stop their join.
  source.fields.label_file = source.fields.within = source.fields.date = "";
  source.fields.label = source.fields.value_map = source.fields.case_field = "";
  return notes::read_notes(source.path, source.fields);
}

Error refusal_of(const PublicText& text, const std::string& fault) {
  return {
      Errc::invalid_config,
      fmt::format("{} {}; {}", text.name, fault,
                  text.is_example() ? "examples become public, so write invented ones"
                                    : "it becomes public, so take the patient's text out of it")};
}

class PublicTextCheck {
 public:
  PublicTextCheck(const task::TaskConfig& task, std::vector<PublicText> texts,
                  bool searches_for_lists)
      : task_{task}, texts_{std::move(texts)} {
    for (std::size_t i = 0; i < texts_.size(); ++i) {
      const PublicText& one = texts_[i];
      if (one.role == TextRole::list_entry && !searches_for_lists) continue;
      finder_.add_passages(i, one.words);
      if (one.role == TextRole::example_input && one.words.size() >= least_whole_words)
        finder_.add_whole(i, one.words);
      if (one.role == TextRole::list_entry && one.words.size() >= passage_words)
        is_note_[one.words] = false;
      if (one.role != TextRole::list_entry) free_texts_.push_back(i);
      needs_notes_ |= one.is_example() ||
                      (one.role == TextRole::free_text && one.words.size() >= least_whole_words);
    }
    needs_notes_ |= !finder_.empty();
  }

  bool needs_notes() const { return needs_notes_; }

  Status search(const notes::NoteFile& file, const std::string& path) {
    for (const notes::Note& note : file.notes) {
      const std::string place = note.line > 0 ? fmt::format("{} (line {})", path, note.line) : path;
      const std::uint64_t patient = federation::patient_id_tag(note.patient_id);
      HIPPOCRYPT_TRY_VOID(search_text(task::rouge_words(whole_text(note)), patient, place));
      if (!note.is_plain())
        HIPPOCRYPT_TRY_VOID(
            search_text(task::rouge_words(task::document_of(note, task_)), patient, place));
      const task::RougeWords id =
          words_of_distinct_id(file.report.has_patients ? note.patient_id : "");
      for (const std::size_t i : free_texts_) {
        if (has_word_run(texts_[i].words, id))
          return refusal_of(texts_[i], "has the ID of a patient in " + path);
      }
    }
    return {};
  }

  /// Judges the passages that all searches have found.
  Status judge_passages() {
    for (const PassageFinder::Passage& passage : finder_.found()) {
      const bool is_stock = passage.patients.size() >= privacy::stock_phrase_patients;
      const std::string fault = "repeats a passage of a note in " + passage.first_place;
      for (const std::size_t i : passage.texts) {
        if (is_stock && !texts_[i].is_example()) continue;
        const bool is_long_note =
            is_note_.contains(texts_[i].words) && is_note_.at(texts_[i].words);
        if (texts_[i].role != TextRole::list_entry || is_long_note)
          return refusal_of(texts_[i], fault);
        doubts_.try_emplace(i, fault);
      }
    }
    return {};
  }

  Status compare_with_home(const std::filesystem::path& home) {
    std::vector<std::string> compared;
    for (const PublicText& one : texts_) compared.push_back(one.text);
    // A release up to 0.4.0 remembers an input only together with its answer.
    for (std::size_t i = 0; i < texts_.size(); ++i) {
      for (const PublicText& other : texts_) {
        if (texts_[i].role != TextRole::example_input) break;
        if (other.role == TextRole::example_answer && other.name == texts_[i].name)
          compared[i] += '\n' + other.text;
      }
    }
    HIPPOCRYPT_TRY(const auto found, find_remembered_notes(home, compared));
    for (const auto& [i, hospital] : found) {
      const std::string fault = "repeats a note that an earlier run of " + hospital + " has read";
      if (texts_[i].role != TextRole::list_entry || texts_[i].words.size() >= passage_words)
        return refusal_of(texts_[i], fault);
      doubts_.try_emplace(i, fault);
    }
    return {};
  }

  std::vector<Notice> warnings() const {
    if (doubts_.empty()) return {};
    const auto& [first, fault] = *doubts_.begin();
    return {Notice::warning(
        "public_text_in_notes",
        fmt::format(
            "{} {}{}; such entries become public, so make sure that they come from a public "
            "list and not from the notes",
            texts_[first].name, fault,
            doubts_.size() > 1
                ? fmt::format(", and {} more entries repeat others", doubts_.size() - 1)
                : ""))};
  }

 private:
  Status search_text(const task::RougeWords& words, std::uint64_t patient,
                     const std::string& place) {
    for (const std::size_t i : free_texts_) {
      const PublicText& one = texts_[i];
      if (one.role == TextRole::example_input && one.words == words && !words.empty())
        return refusal_of(one, "repeats a passage of a note in " + place);
      // A note that is shorter than a passage is looked for as a whole.
      if (words.size() >= least_whole_words && words.size() < passage_words &&
          has_word_run(one.words, words))
        finder_.add_whole(i, words);
    }
    if (const auto entry = is_note_.find(words); entry != is_note_.end()) entry->second = true;
    finder_.search(words, patient, place);
    return {};
  }

  const task::TaskConfig& task_;
  const std::vector<PublicText> texts_;
  std::vector<std::size_t> free_texts_;  ///< the positions of all but the entries of lists
  PassageFinder finder_;
  std::map<task::RougeWords, bool> is_note_;  ///< says for each long entry whether a note equals it
  std::map<std::size_t, std::string> doubts_;
  bool needs_notes_ = false;
};

Status search_exports(const ComparedNotes& compared, PublicTextCheck& check) {
  for (const OwnNotes& own : compared.own) {
    Result<notes::NoteFile> read =
        own.file == nullptr ? read_whole_export(own.source) : notes::NoteFile{};
    if (!read) return read.error();
    HIPPOCRYPT_TRY_VOID(check.search(own.file == nullptr ? *read : *own.file, own.source.path));
  }
  if (compared.home.empty()) return {};
  for (const NotesSource& source : earlier_exports(compared.home)) {
    const auto is_same = [&source](const OwnNotes& own) {
      std::error_code missing;
      return std::filesystem::equivalent(own.source.path, source.path, missing);
    };
    if (std::ranges::any_of(compared.own, is_same)) continue;
    // An export that can no longer be read is still known by its hashes.
    if (const auto file = read_whole_export(source))
      HIPPOCRYPT_TRY_VOID(check.search(*file, source.path));
  }
  return {};
}

}  // namespace

task::TaskConfig published_task_of(const std::filesystem::path& start_adapter) {
  if (start_adapter.empty()) return {};
  const auto run = StartSettings::of_run((start_adapter / "..").lexically_normal());
  if (run && !run->hospitals.empty() && run->kind != PrivacyKind::account) return {};
  const auto record = federation::read_adapter_record(start_adapter);
  return record && *record ? (*record)->task : task::TaskConfig{};
}

Result<std::vector<Notice>> check_public_text(const task::TaskConfig& task,
                                              const task::TaskConfig& of_start,
                                              const ComparedNotes& compared) {
  const bool has_home = !compared.home.empty();
  std::vector<PublicText> texts = new_public_texts(task, of_start, has_home);
  for (const auto& [place, pattern] : std::views::enumerate(compared.patterns)) {
    texts.push_back({fmt::format("pattern {}", place + 1), TextRole::example_input, pattern,
                     task::rouge_words(pattern)});
  }
  PublicTextCheck check{task, std::move(texts), compared.searches_for_lists};
  if (check.needs_notes()) {
    HIPPOCRYPT_TRY_VOID(search_exports(compared, check));
    HIPPOCRYPT_TRY_VOID(check.judge_passages());
  }
  if (has_home) HIPPOCRYPT_TRY_VOID(check.compare_with_home(compared.home));
  return check.warnings();
}

}  // namespace hippocrypt::app
