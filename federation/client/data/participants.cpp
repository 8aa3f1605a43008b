#include "federation/client/data/participants.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <set>

#include "base/sha256.hpp"
#include "federation/client/data/note_tagging.hpp"
#include "federation/client/training/capped_noise.hpp"
#include "federation/common/config_warnings.hpp"
#include "federation/common/ledger_place.hpp"
#include "privacy/registry/account_list.hpp"
#include "task/config/task_type.hpp"

namespace hippocrypt::federation {
namespace {

Hash256 place_in_line(const std::string& patient_id) {
  return Sha256{}.add_field("who takes part").add_field(patient_id).finish();
}

std::set<Hash256> places_of(const notes::NoteFile& file) {
  std::set<Hash256> places;
  for (const notes::Note& note : file.notes) {
    if (note.split == notes::Split::train) places.insert(place_in_line(note.patient_id));
  }
  return places;
}

bool is_in_share(const Hash256& place, double share) {
  return std::ldexp(static_cast<double>(privacy::tag_of(place) >> 11U), -53) < share;
}

/// Only such an account is compared with the fingerprints that early releases have charged.
bool is_new_beside_others(const FederationConfig& config, const HospitalConfig& hospital) {
  const auto home = ledger_home(config.privacy.ledger_home);
  if (!home) return false;
  const std::vector<std::string> names = privacy::account_names(*home);
  return !names.empty() && std::ranges::count(names, hospital.name) == 0;
}

std::string cap_advice(const FederationConfig& config, const HospitalConfig& hospital,
                       double share) {
  std::string text = fmt::format(
      "it has more patients than privacy.patients = {}, so removing one lets another take part, "
      "and its steps are charged at the higher replace-one epsilon (replace_one); ",
      config.privacy.patients);
  const double noise = capped_noise_multiplier(config);
  if (noise > config.privacy.noise_multiplier) {
    text += fmt::format(
        "to keep to privacy.epsilon, a new run uses a noise multiplier of {:g}, not {:g}; ", noise,
        config.privacy.noise_multiplier);
  }
  if (share > 0 && hospital.deal.pool.empty()) {
    text += fmt::format("set share = {:g} for this hospital, or ", share);
  }
  return text + "raise privacy.patients";
}

const char* noun(PrivacyUnit unit) { return unit == PrivacyUnit::patient ? "patients" : "notes"; }

void add_lot_warnings(std::vector<Notice>& warnings, const FederationConfig& config,
                      std::size_t units) {
  const PrivacyConfig& privacy = config.privacy;
  const char* people = noun(config.training.notes > 0 ? PrivacyUnit::note : privacy.unit);
  const double mean = privacy.sampling_rate * static_cast<double>(units);
  // With shared noise, all hospitals fill one batch, in which a small one rightly weighs less.
  const bool is_too_small = privacy.expected_lot > 3 * mean && !config.shares_noise();
  if (mean < 1) {
    warnings.push_back(Notice::warning(
        "batch_size",
        fmt::format("{} {} at privacy.sampling_rate {:g} give batches of {:.2g} {} on average, so "
                    "{}{}",
                    units, people, privacy.sampling_rate, mean, people,
                    is_private(privacy) ? "most steps add only noise"
                                        : "many of this hospital's batches are empty",
                    may_advise(config) ? "; raise the rate" : "")));
  } else if (may_advise(config) && (is_too_small || mean > 3 * privacy.expected_lot)) {
    warnings.push_back(Notice::warning(
        "batch_size",
        fmt::format("batches have {:.0f} {} on average, but privacy.expected_lot (the expected "
                    "batch size) is {:g}, so gradients are {:.2g} times as large as they should "
                    "be; set it to about sampling_rate × {}",
                    mean, people, privacy.expected_lot, mean / privacy.expected_lot, people)));
  }
  if (is_private(privacy) && privacy.delta > 1 / static_cast<double>(units)) {
    warnings.push_back(Notice::warning(
        "large_delta",
        fmt::format("privacy.delta {:g} is so large that the privacy guarantee would allow one of "
                    "the {} to be revealed completely; choose it well below 1 divided by a public "
                    "upper bound on their number",
                    privacy.delta, people)));
  }
}

/// Counts what the task generation shortens or leaves out.
void add_answer_warnings(std::vector<Notice>& warnings, const FederationConfig& config,
                         const DataReport& report, std::size_t max_context) {
  const std::size_t most = std::min<std::size_t>(config.training.max_note_tokens, max_context);
  const char* remedy = most == max_context ? "choose a model with a longer context"
                                           : "raise training.max_note_tokens";
  if (report.cut_inputs > 0) {
    warnings.push_back(Notice::warning(
        "inputs_cut",
        fmt::format("{} of {} inputs are too long and lose their middle, so that they fit "
                    "task.window ({} tokens) and, with their answers, {} tokens; to keep more, {}",
                    report.cut_inputs, report.answers, config.task.window, most, remedy)));
  }
  if (report.cut_answers > 0) {
    warnings.push_back(Notice::warning(
        "answers_cut", fmt::format("{} of {} answers do not fit into {} tokens beside their "
                                   "inputs, so their ends are not learned; {}",
                                   report.cut_answers, report.answers, most, remedy)));
  }
  if (20 * report.long_answers > report.answers) {
    warnings.push_back(Notice::warning(
        "answers_cut",
        fmt::format("{} of {} answers are longer than the {} tokens after which the trained model "
                    "stops writing; raise task.max_answer_tokens",
                    report.long_answers, report.answers, config.task.max_answer_tokens)));
  }
  if (report.dropped_notes > 0) {
    warnings.push_back(Notice::warning(
        "fixed_windows",
        fmt::format("{} examples are never learned, because this run draws each patient's examples "
                    "only once, up to training.max_patient_tokens; raise that setting to use them",
                    report.dropped_notes)));
  }
}

void add_quotation_warning(std::vector<Notice>& warnings, const DataReport& report) {
  std::size_t unquoted = 0;
  std::string kinds;
  for (const auto& [kind, count] : report.unquoted_facts) {
    unquoted += count;
    kinds += fmt::format("{}{}: {}", kinds.empty() ? "" : ", ", kind, count);
  }
  if (20 * unquoted <= report.marked_facts) return;
  warnings.push_back(Notice::warning(
      "facts_left_out", fmt::format("{} facts are left out ({}), because they are no quotations "
                                    "and an encoder only marks words of a note; copy values from "
                                    "the notes, or train a decoder, which writes its answers",
                                    unquoted, kinds)));
}

}  // namespace

std::size_t keep_patients(notes::NoteFile& file, std::uint64_t most) {
  const std::set<Hash256> line = places_of(file);
  if (line.size() <= most) return 0;
  const Hash256& first_out = *std::next(line.begin(), static_cast<std::ptrdiff_t>(most));
  std::erase_if(file.notes, [&](const notes::Note& note) {
    return note.split == notes::Split::train && place_in_line(note.patient_id) >= first_out;
  });
  return line.size() - most;
}

bool is_patient_in_share(const std::string& patient_id, double share) {
  return is_in_share(place_in_line(patient_id), share);
}

std::size_t keep_share(notes::NoteFile& file, double share) {
  std::set<Hash256> left_out;
  std::erase_if(file.notes, [&](const notes::Note& note) {
    if (note.split != notes::Split::train) return false;
    const Hash256 place = place_in_line(note.patient_id);
    if (is_in_share(place, share)) return false;
    left_out.insert(place);
    return true;
  });
  return left_out.size();
}

double advised_share(const notes::NoteFile& file, std::uint64_t most) {
  const std::set<Hash256> places = places_of(file);
  for (std::uint64_t scale = 10; scale <= 10 * places.size(); scale *= 10) {
    for (int digit = 9; digit > 0; --digit) {
      const double share = digit / static_cast<double>(scale);
      const double mean = share * static_cast<double>(places.size());
      if (mean + 2 * std::sqrt(mean * (1 - share)) > static_cast<double>(most)) continue;
      const auto taking_part = static_cast<std::uint64_t>(
          std::ranges::count_if(places, [&](const Hash256& at) { return is_in_share(at, share); }));
      if (taking_part <= most) return taking_part > 0 ? share : 0;
    }
  }
  return 0;
}

Result<Participants> choose_participants(const FederationConfig& config, std::size_t index,
                                         notes::NoteFile& file, SelectedPatients selected) {
  const HospitalConfig& hospital = config.hospitals[index];
  const std::uint64_t cap = config.privacy.patients;
  const bool has_account = config.privacy.ledger == LedgerPlace::dataset;
  Participants chosen;
  if (has_account || config.privacy.is_public)
    chosen.identity = identity_of(config, file, hospital.note_fields, selected.digests);
  if (config.privacy.is_public || (has_account && is_new_beside_others(config, hospital)))
    chosen.identity.fingerprints = {notes::dataset_fingerprint(file.notes)};
  chosen.identity.patients = std::move(selected.patients);
  chosen.check = std::move(selected.check);
  for (const std::string& mark : file.report.origins) {
    if (mark.starts_with(notes::account_mark_start))
      chosen.identity.accounts.push_back(mark.substr(notes::account_mark_start.size()));
  }
  // Most hospitals leave nobody out, and need not rank their patients.
  if (hospital.share >= 1 && (cap == 0 || file.notes.size() <= cap)) return chosen;
  const std::set<Hash256> places = places_of(file);
  const auto in_share = static_cast<std::uint64_t>(std::ranges::count_if(
      places, [&](const Hash256& place) { return is_in_share(place, hospital.share); }));
  if (in_share == 0 && !places.empty() && !may_lack_patients(config)) {
    return Error{Errc::invalid_config,
                 fmt::format("with share = {:g} no patient of {} takes part; raise it",
                             hospital.share, hospital.name)};
  }
  const bool cuts = cap > 0 && in_share > cap;
  if (has_account && (cuts || in_share < places.size()) && chosen.identity.fingerprints.empty())
    chosen.identity.fingerprints = {notes::dataset_fingerprint(file.notes)};
  if (cuts) chosen.advice = cap_advice(config, hospital, advised_share(file, cap));
  if (in_share < places.size()) chosen.outside_share = keep_share(file, hospital.share);
  if (!cuts) return chosen;
  chosen.beyond_cap = keep_patients(file, cap);
  if (has_account) chosen.identity.fingerprints.push_back(notes::dataset_fingerprint(file.notes));
  return chosen;
}

std::vector<Notice> training_warnings(const FederationConfig& config, const DataReport& report,
                                      std::size_t units, std::size_t max_context) {
  std::vector<Notice> warnings;
  if (units > 0) add_lot_warnings(warnings, config, units);
  const double lost = static_cast<double>(report.lost_tokens) /
                      static_cast<double>(std::max<std::size_t>(report.tokens, 1));
  const std::string longest =
      may_advise(config) ? fmt::format(" (the longest note has {})", report.longest_note) : "";
  if (lost >= 0.25) {
    const bool by_model = max_context <= config.training.max_note_tokens;
    warnings.push_back(Notice::warning(
        "notes_cut",
        fmt::format("{:.0f} % of the notes' text is cut off, because {} {} tokens of each; {}",
                    100 * lost,
                    by_model ? "the model reads only" : "training.max_note_tokens keeps only",
                    by_model ? max_context : config.training.max_note_tokens,
                    by_model ? "choose a model with a longer context, or split the notes"
                             : "raise it" + longest)));
  } else if (20 * report.truncated_answers > report.notes) {
    warnings.push_back(Notice::warning(
        "notes_cut",
        fmt::format(
            "{} of {} completions are cut off, so the model does not learn how they end; raise "
            "training.max_note_tokens{}",
            report.truncated_answers, report.notes, longest)));
  }
  if (10 * report.unannotated_notes > report.notes) {
    warnings.push_back(Notice::warning(
        "notes_left_out",
        fmt::format("{} of {} notes are left out, because they have {}", report.unannotated_notes,
                    report.notes, type_of(config.task).missing_answer)));
  }
  if (report.outside_values > report.notes && !config.task.kinds.empty()) {
    warnings.push_back(Notice::warning(
        "facts_left_out",
        fmt::format(
            "{} facts are left out, because task.kinds does not list their kinds; if that is not "
            "intended, add the kinds, or rename them with the notes' option `kinds`",
            report.outside_values)));
  }
  add_quotation_warning(warnings, report);
  if (!type_of(config.task).has_windows) add_answer_warnings(warnings, config, report, max_context);
  if (report.without_template > 0) {
    warnings.push_back(Notice::warning(
        "template_unused", fmt::format("task.template is not applied to {} pairs or conversations, "
                                       "because the task is text; set task.type = \"generation\"",
                                       report.without_template)));
  }
  for (const auto& [name, count] : report.unlearned_links) {
    warnings.push_back(Notice::warning(
        "links_left_out",
        fmt::format(
            "{} marked links '{}' cannot be learned, because they join other kinds than task.links "
            "lists, or mentions that overlap others or are out of reach (docs/how-to/links.md)",
            count, name)));
  }
  if (10 * report.widened_facts > report.marked_facts) {
    warnings.push_back(Notice::warning(
        "facts_widened",
        fmt::format("{} of {} mentions begin or end inside a word, and a head learns them with the "
                    "whole word; check their offsets, or put spaces into such words",
                    report.widened_facts, report.marked_facts)));
  }
  if (10 * report.unplaced_facts > report.windows) {
    warnings.push_back(Notice::warning(
        "facts_left_out",
        fmt::format(
            "{} facts are left out, because no window of their note holds their words; copy values "
            "from the notes, or raise task.window so that a note is one window",
            report.unplaced_facts)));
  }
  return warnings;
}

}  // namespace hippocrypt::federation
