#include "task/notes/reading/gathering/splits.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <limits>
#include <map>

#include "base/sha256.hpp"
#include "task/notes/reading/field_names.hpp"
#include "task/notes/reading/option_help.hpp"
#include "task/notes/same_input.hpp"

namespace hippocrypt::notes {
namespace {

constexpr Finding other_split_finding{"other_split",
                                      "left out, as the other published split is held out", true};
constexpr Finding equal_text_finding{
    "equal_texts", "notes that repeat another's text, and count as one patient with it"};
constexpr Finding trained_text_finding{"heldout_texts_in_train",
                                       "held-out notes whose text is also in the training split"};

constexpr std::pair<std::string_view, GivenSplit> given_split_words[] = {
    {"", GivenSplit::none},           {"train", GivenSplit::train},
    {"training", GivenSplit::train},  {"heldout", GivenSplit::heldout},
    {"holdout", GivenSplit::heldout}, {"eval", GivenSplit::heldout},
    {"test", GivenSplit::test},       {"testing", GivenSplit::test},
    {"dev", GivenSplit::dev},         {"devel", GivenSplit::dev},
    {"develop", GivenSplit::dev},     {"development", GivenSplit::dev},
    {"validation", GivenSplit::dev},  {"validate", GivenSplit::dev},
    {"valid", GivenSplit::dev},       {"val", GivenSplit::dev}};

Split side_of(GivenSplit split) {
  return split == GivenSplit::train ? Split::train : Split::heldout;
}

constexpr std::uint64_t a_tenth = std::numeric_limits<std::uint64_t>::max() / 10;

std::uint64_t draw_of(std::string_view patient_id) {
  // Another constant would train on patients that earlier runs have evaluated with.
  const Hash256 digest =
      Sha256{}.add_field("hippocrypt held-out patients 1").add_field(patient_id).finish();
  std::uint64_t draw = 0;
  for (std::size_t i = 0; i < sizeof draw; ++i) draw = draw << 8 | digest[i];
  return draw;
}

/// The side of each patient, by a hash of the id alone: about one in ten is held out, and the same
/// ones in every later export. Of two or more patients, at least one is on each side.
std::vector<Split> split_patients(const std::vector<Note>& notes,
                                  const NumberedPatients& patients) {
  std::vector<std::uint64_t> draws;
  std::vector<Split> splits;
  for (const std::uint32_t first : patients.first_note) {
    draws.push_back(draw_of(notes[first].patient_id));
    splits.push_back(draws.back() < a_tenth ? Split::heldout : Split::train);
  }
  if (draws.size() < 2) return std::vector<Split>(draws.size(), Split::train);
  const auto [least, greatest] = std::minmax_element(draws.begin(), draws.end());
  splits[static_cast<std::size_t>(least - draws.begin())] = Split::heldout;
  splits[static_cast<std::size_t>(greatest - draws.begin())] = Split::train;
  return splits;
}

/// Stands for the patient where the file names none: the same in every export.
std::string id_of_text(const Note& note) {
  const Hash256 digest = Sha256{}.add_field(whole_text(note)).finish();
  return "text-" + to_hex(ByteView{digest}.first(8));
}

/// Replaces the ID of each pair's whole text by that of its input.
void name_by_inputs(std::vector<Note>& notes) {
  std::map<std::pair<std::string, std::string>, std::string> first_texts;
  for (Note& note : notes) {
    if (note.prompt.empty() && note.turns.empty()) continue;
    const std::string text = std::exchange(note.patient_id, id_of_input(note));
    if (note.note_id.empty()) continue;
    // The answers to one input may share its note ID, but a patient's notes need distinct ones.
    const auto first = first_texts.try_emplace({note.patient_id, note.note_id}, text).first;
    if (first->second != text) note.note_id += '#' + text;
  }
}

}  // namespace

std::optional<GivenSplit> read_split(std::string_view word) {
  const std::string name = simplified(word);
  for (const auto& [known, split] : given_split_words) {
    if (name == known) return split;
  }
  return {};
}

Split usual_split(std::string_view patient_id, GivenSplit given) {
  if (given != GivenSplit::none) return side_of(given);
  return draw_of(patient_id) < a_tenth ? Split::heldout : Split::train;
}

Status choose_heldout(GatheredNotes& gathered, std::string_view heldout, NoteFileReport& report) {
  const auto count = [&](GivenSplit split) {
    return std::ranges::count(gathered.origins, split, &NoteOrigin::split);
  };
  const auto dev = count(GivenSplit::dev), test = count(GivenSplit::test);
  if (heldout.empty() && (dev == 0 || test == 0)) return {};
  const std::string sizes = fmt::format("notes in the published splits: train {}, dev {}, test {}",
                                        count(GivenSplit::train), dev, test);
  if (heldout.empty()) {
    report.remarks.push_back(sizes);
    report.remarks.push_back("dev and test are both held out; choose one with " +
                             how_to_set("heldout", "dev"));
    return {};
  }
  const bool wants_dev = read_split(heldout) == GivenSplit::dev;
  if ((wants_dev ? dev : test) == 0) {
    return Error{Errc::invalid_config,
                 fmt::format("there is no {} split to hold out ({}); leave out the setting "
                             "'heldout'",
                             wants_dev ? "dev" : "test", sizes)};
  }
  report.remarks.push_back(sizes);
  const GivenSplit other = wants_dev ? GivenSplit::test : GivenSplit::dev;
  report.count(other_split_finding,
               gathered.filter([&](std::size_t i) { return gathered.origins[i].split != other; }));
  return {};
}

void make_up_patients(GatheredNotes& gathered, const PairReading& pairs, NoteFileReport& report) {
  std::vector<Note>& notes = gathered.notes;
  for (Note& note : notes) note.patient_id = id_of_text(note);
  if (pairs.has_second_rules) {
    name_by_inputs(notes);
    report.has_input_units = true;
  }
  const NumberedPatients texts{notes};
  std::vector<bool> is_trained(texts.first_note.size());
  for (std::size_t i = 0; i < notes.size(); ++i) {
    if (gathered.origins[i].split == GivenSplit::train) is_trained[texts.of_note[i]] = true;
  }
  // Published corpora have some texts in two splits. Each copy stays where its authors put it.
  std::vector<bool> is_heldout(is_trained.size());
  std::size_t patients = is_trained.size();
  for (std::size_t i = 0; i < notes.size(); ++i) {
    const std::uint32_t text = texts.of_note[i];
    if (gathered.origins[i].split <= GivenSplit::train || !is_trained[text]) continue;
    notes[i].patient_id += "-heldout";
    report.count(trained_text_finding);
    if (!is_heldout[text]) ++patients;
    is_heldout[text] = true;
  }
  report.count(equal_text_finding, notes.size() - patients);
}

Status assign_splits(GatheredNotes& gathered, const NumberedPatients& patients,
                     NoteFileReport& report) {
  std::vector<Split> splits = split_patients(gathered.notes, patients);
  std::vector<std::uint32_t> given_by(splits.size(), no_number);
  report.has_split = false;
  for (std::uint32_t i = 0; i < gathered.notes.size(); ++i) {
    if (gathered.origins[i].split == GivenSplit::none) continue;
    report.has_split = true;
    const Split side = side_of(gathered.origins[i].split);
    const std::uint32_t patient = patients.of_note[i];
    if (given_by[patient] == no_number) {
      given_by[patient] = i;
      splits[patient] = side;
    }
    if (splits[patient] == side) continue;
    return gathered.at(
        i, {Errc::mismatch, fmt::format("the patient is in split '{}' here and in '{}' in {}; all "
                                        "notes of a patient must be in one split",
                                        to_string(side), to_string(splits[patient]),
                                        gathered.place(given_by[patient], i))});
  }
  for (std::size_t patient = 0; patient < splits.size(); ++patient) {
    if (splits[patient] == Split::train || given_by[patient] != no_number) continue;
    const std::string& id = gathered.notes[patients.first_note[patient]].patient_id;
    if (draw_of(id) >= a_tenth) report.forced_heldout = id;
  }
  report.train_patients = static_cast<std::size_t>(std::ranges::count(splits, Split::train));
  report.heldout_patients = splits.size() - report.train_patients;
  for (std::size_t i = 0; i < gathered.notes.size(); ++i) {
    gathered.notes[i].split = splits[patients.of_note[i]];
    if (gathered.origins[i].split == GivenSplit::none && given_by[patients.of_note[i]] != no_number)
      report.count(inherited_split_finding);
  }
  return {};
}

void split_remaining_patients(std::vector<Note>& notes, NoteFileReport& report) {
  const NumberedPatients patients{notes};
  if (!report.has_split) {
    const std::vector<Split> splits = split_patients(notes, patients);
    for (std::size_t i = 0; i < notes.size(); ++i) notes[i].split = splits[patients.of_note[i]];
    report.forced_heldout.clear();
  }
  report.notes = notes.size();
  report.train_patients = report.heldout_patients = 0;
  for (const std::uint32_t first : patients.first_note) {
    const Note& note = notes[first];
    ++(note.split == Split::train ? report.train_patients : report.heldout_patients);
    if (!report.has_split && note.split != Split::train && draw_of(note.patient_id) >= a_tenth)
      report.forced_heldout = note.patient_id;
  }
}

}  // namespace hippocrypt::notes
