#include "federation/client/data/returning_patients.hpp"

#include <algorithm>
#include <cmath>
#include <set>

#include "base/file.hpp"
#include "base/short_hashes.hpp"
#include "federation/client/data/run_readings.hpp"
#include "privacy/registry/account_overlap.hpp"

namespace hippocrypt::federation {
namespace {

/// Exports of different people raise a doubt with at most about this probability.
constexpr double false_doubt_rate = 1e-3;

/// Returns the probability of at least `successes` in `trials`, each with a `chance` below 1.
double binomial_tail(std::size_t successes, std::size_t trials, double chance) {
  double tail = 0, log_term = static_cast<double>(trials) * std::log(chance);
  for (std::size_t k = trials; k >= successes && k > 0; --k) {
    tail += std::exp(log_term);
    log_term += std::log(static_cast<double>(k) / static_cast<double>(trials - k + 1) *
                         (1 - chance) / chance);
  }
  return successes == 0 ? 1 : tail;
}

/// Counts the pairs of patients who have a text that nobody else has. A patient's text is known if
/// the account has it and their ID, and otherwise new. Between different people, chance alone
/// decides whether a pair is mixed, with a known and a new text, so the other pairs are the
/// control.
class TextPairs {
 public:
  explicit TextPairs(const privacy::CohortMembers& members) : members_{members} {}

  void add(privacy::TextOwners stored, privacy::TextOwners present) {
    if (stored.is_stock || present.is_stock) return;
    owners_.clear();
    for (const privacy::OwnedText& one : stored.owners) {
      if (cohort_of(one.patient) != nullptr) owners_.push_back(one.patient);
    }
    const std::size_t known = owners_.size();
    for (const privacy::OwnedText& one : present.owners) {
      if (std::ranges::count(owners_, one.patient) == 0) owners_.push_back(one.patient);
    }
    if (owners_.size() > 2) return;
    known_texts_ += known;
    new_texts_ += owners_.size() - known;
    if (owners_.size() < 2) return;
    if (known == 1 && cohort_of(owners_[0]) != cohort_of(owners_[1])) {
      add_mixed(owners_[0], owners_[1]);
    } else {
      unmixed_.emplace(owners_[0], owners_[1]);
    }
  }

  void add_mixed(std::uint64_t known_patient, std::uint64_t new_patient) {
    known_patients_.insert(known_patient);
    new_patients_.insert(new_patient);
  }
  void count_at_least(std::size_t known_texts) {
    known_texts_ = std::max(known_texts_, known_texts);
  }

  /// Counts the mixed pairs so that one patient with many known texts adds only one.
  std::size_t mixed() const { return std::min(known_patients_.size(), new_patients_.size()); }

  bool exceed_chance() const {
    if (mixed() == 0 || known_texts_ == 0 || new_texts_ == 0) return false;
    const double share =
        static_cast<double>(known_texts_) / static_cast<double>(known_texts_ + new_texts_);
    return binomial_tail(mixed(), mixed() + unmixed_.size(), 2 * share * (1 - share)) <
           false_doubt_rate;
  }

 private:
  const std::string* cohort_of(std::uint64_t patient) const {
    return members_.standing_of(patient).cohort;
  }

  const privacy::CohortMembers& members_;
  std::vector<std::uint64_t> owners_;  ///< of one text, the known ones first
  std::size_t known_texts_ = 0, new_texts_ = 0;
  std::set<std::uint64_t> known_patients_, new_patients_;  ///< of the mixed pairs
  std::set<std::pair<std::uint64_t, std::uint64_t>> unmixed_;
};

}  // namespace

Result<bool> have_patients_returned(const std::filesystem::path& home, const std::string& hospital,
                                    const privacy::HomeKey& key,
                                    const privacy::CohortMembers& members,
                                    std::span<const NoteDigest> notes) {
  HIPPOCRYPT_TRY(const auto stored, privacy::TextIndex::read(home, hospital));
  const privacy::TagKeys keys{key};
  const privacy::TextIndex present = index_of_notes(keys, notes);
  TextPairs pairs{members};
  stored.for_each_text_with(present, std::bind_front(&TextPairs::add, &pairs));
  // Releases up to 0.4.0 kept the texts without their patients, so each text stands for one.
  if (const auto file = privacy::tags_file(home, hospital); is_there(file)) {
    HIPPOCRYPT_TRY(const privacy::NoteTags earlier, privacy::read_tags(file));
    const NumberHmac earlier_key{key.for_note_tags()};
    for (const NoteDigest& note : notes) {
      const std::uint64_t text = privacy::tag_of(earlier_key.of(note.whole.tag));
      if (!privacy::has_tag(earlier.likely, text)) continue;
      const std::uint64_t patient = keys.patient(note.patient);
      const privacy::TextOwners indexed = stored.find(keys.text(note.whole.tag));
      if (indexed.is_stock || !indexed.owners.empty() || members.standing_of(patient).cohort)
        continue;
      pairs.count_at_least(earlier.likely.size());
      pairs.add_mixed(text, patient);
    }
  }
  return pairs.exceed_chance();
}

}  // namespace hippocrypt::federation
