#include "federation/client/data/returning_patients.hpp"

#include <algorithm>
#include <cmath>
#include <optional>

#include "base/file.hpp"
#include "base/short_hashes.hpp"
#include "federation/client/data/run_readings.hpp"
#include "privacy/registry/account_overlap.hpp"

namespace hippocrypt::federation {
namespace {

constexpr std::size_t fewest_doubtful_patients = 3;

/// Compares each note of an export with those that the account remembers.
class NoteMatcher {
 public:
  NoteMatcher(const privacy::HomeKey& key, const privacy::CohortMembers& members,
              const ComparedExport& compared, privacy::TextIndex known, privacy::NoteTags earlier)
      : keys_{key},
        earlier_key_{key.for_note_tags()},
        members_{members},
        compared_{compared},
        known_{std::move(known)},
        earlier_{std::move(earlier)} {}

  ReturningPatients match_all() {
    // Few notes have a match, so all cores look for those first.
    std::vector<std::uint8_t> has_match(compared_.notes.size());
    keys_.for_each_index(has_match.size(), [&](const privacy::TagKeys& keys, std::size_t i) {
      compared_.notes[i].for_each_text([&](const TextDigest& text) {
        if (!other_cohorts_of(keys, compared_.standings[i].cohort, text).empty()) has_match[i] = 1;
      });
    });
    privacy::PatientTags new_ids;
    for (std::size_t i = 0; i < compared_.notes.size(); ++i) {
      const NoteDigest& note = compared_.notes[i];
      const std::string* own = compared_.standings[i].cohort;
      if (own == nullptr) new_ids.push_back(note.patient);
      if (has_match[i] == 0) continue;
      note.for_each_text([&](const TextDigest& text) { match(note.patient, own, text); });
    }
    const std::size_t notes_of_new_ids = new_ids.size();
    privacy::settle_tags(new_ids);
    found_.new_ids = new_ids.size();
    for (const auto& [patient, cohorts] : found_.cohorts) {
      const bool has_new_id = privacy::has_tag(new_ids, patient);
      if (has_new_id) ++found_.renamed;
      found_.has_merged |= !has_new_id || cohorts.size() - cohorts.count({}) > 1;
      ordinary_matches_.erase(patient);
    }
    if (exceeds_chance(notes_of_new_ids)) found_.suspected = ordinary_matches_.size();
    return std::move(found_);
  }

 private:
  /// Returns the cohorts that have the text, apart from `own`, which is that of the ID or null.
  std::set<std::string> other_cohorts_of(const privacy::TagKeys& keys, const std::string* own,
                                         const TextDigest& text) const {
    std::set<std::string> cohorts;
    if (own != nullptr && !text.is_distinctive()) return cohorts;
    const privacy::TextOwners known = known_.find(keys.text(text.tag, text.is_distinctive()));
    if (known.is_stock) return cohorts;
    for (const privacy::OwnedText& owner : known.owners) {
      const std::string* cohort = members_.standing_of(owner.patient).cohort;
      if (cohort != nullptr && (own == nullptr || *cohort != *own)) cohorts.insert(*cohort);
    }
    if (cohorts.empty() && own == nullptr && is_earlier_note(text))
      cohorts.insert(compared_.cohort_of_earlier_notes);
    return cohorts;
  }

  void match(std::uint64_t patient, const std::string* own, const TextDigest& text) {
    std::set<std::string> cohorts = other_cohorts_of(keys_, own, text);
    if (cohorts.empty() || present().find(keys_.text(text.tag, text.is_distinctive())).is_stock)
      return;
    if (text.is_distinctive()) {
      found_.cohorts[patient].merge(cohorts);
    } else {
      ordinary_matches_[patient] |= text.kind == TextKind::wordy;
    }
  }

  bool is_earlier_note(const TextDigest& text) const {
    return privacy::has_tag(earlier_.likely, privacy::tag_of(earlier_key_.of(text.tag)));
  }

  /// Most exports have no match, and never need this index.
  const privacy::TextIndex& present() {
    if (!present_) present_ = index_of_notes(keys_, compared_.notes);
    return *present_;
  }

  /// The margin is twice the expected number of matches, plus three standard deviations.
  bool exceeds_chance(std::size_t notes) {
    const auto is_wordy = [](const auto& match) { return match.second; };
    if (ordinary_matches_.size() < fewest_doubtful_patients &&
        std::ranges::none_of(ordinary_matches_, is_wordy))
      return false;
    const double expected = static_cast<double>(notes) *
                            std::max(known_.chance_of_match(), present().chance_of_match());
    return static_cast<double>(ordinary_matches_.size()) > 2 * expected + 3 * std::sqrt(expected);
  }

  const privacy::TagKeys keys_;
  const NumberHmac earlier_key_;
  const privacy::CohortMembers& members_;
  const ComparedExport& compared_;
  const privacy::TextIndex known_;
  const privacy::NoteTags earlier_;  ///< has the texts of all releases, but not their patients
  std::optional<privacy::TextIndex> present_;
  /// Holds the patients with a known text that is not distinctive, and whether any is wordy.
  std::unordered_map<std::uint64_t, bool> ordinary_matches_;
  ReturningPatients found_;
};

}  // namespace

Result<ReturningPatients> find_returning_patients(const std::filesystem::path& home,
                                                  const std::string& hospital,
                                                  const privacy::HomeKey& key,
                                                  const privacy::CohortMembers& members,
                                                  const ComparedExport& compared) {
  HIPPOCRYPT_TRY(auto known, privacy::TextIndex::read(home, hospital));
  privacy::NoteTags earlier;
  if (const auto file = privacy::tags_file(home, hospital); is_there(file)) {
    HIPPOCRYPT_TRY(earlier, privacy::read_tags(file));
  }
  return NoteMatcher{key, members, compared, std::move(known), std::move(earlier)}.match_all();
}

IdStability stability_of_ids(const ReturningPatients& found, std::size_t known_patients) {
  const std::size_t compared =
      known_patients == 0 ? found.new_ids : std::min(found.new_ids, known_patients);
  const std::size_t returned = found.renamed + found.suspected;
  if (returned >= fewest_changed_ids && 5 * returned >= compared) return IdStability::changed;
  // Where many have returned with an old note, others will have returned without one.
  const bool has_many_renamed = found.renamed >= fewest_doubtful_patients &&
                                20 * found.renamed >= compared && found.new_ids > found.renamed;
  return has_many_renamed || found.suspected > 0 || found.has_merged ? IdStability::doubtful
                                                                     : IdStability::stable;
}

}  // namespace hippocrypt::federation
