#include "federation/aggregator/grouped_collector.hpp"

#include <algorithm>
#include <map>

#include "base/byte_reader.hpp"

namespace hippocrypt::federation {
namespace {

/// JournalEntry::kind of entries that hold one of each group. Part of the format.
constexpr std::uint32_t grouped_kind = 1001;

/// The entries of a phase, with the groups that they are of.
using Entries = std::vector<std::pair<std::uint32_t, JournalEntry>>;

JournalEntry join(const Entries& entries) {
  ByteWriter body;
  for (const auto& [group, entry] : entries) {
    body.write(group);
    body.write(entry.kind);
    body.write(static_cast<std::uint64_t>(entry.body.size()));
    body.append(entry.body);
  }
  const JournalEntry& first = entries.front().second;
  return {first.round, first.attempt, grouped_kind, std::move(body).take()};
}

/// Errors: malformed.
Result<Entries> separate(const JournalEntry& joined, std::size_t groups) {
  const Error malformed{Errc::malformed, "the journal's entry is not one of groups"};
  if (joined.kind != grouped_kind) return malformed;
  ByteReader in{joined.body};
  Entries entries;
  while (in.left() > 0) {
    JournalEntry entry{joined.round, joined.attempt, 0, {}};
    HIPPOCRYPT_TRY(const auto group, in.read<std::uint32_t>());
    HIPPOCRYPT_TRY(entry.kind, in.read<std::uint32_t>());
    HIPPOCRYPT_TRY(const auto size, in.read<std::uint64_t>());
    HIPPOCRYPT_TRY(const ByteView body, in.take(size));
    if (group >= groups) return malformed;
    entry.body.assign(body.begin(), body.end());
    entries.emplace_back(group, std::move(entry));
  }
  return entries;
}

class GroupedCollector final : public Collector {
 public:
  explicit GroupedCollector(const std::vector<CollectorGroup>& groups) {
    for (const CollectorGroup& group : groups) {
      for (const std::string& name : group.hospitals) group_of_[name] = parts_.size();
      parts_.push_back({group.collectors()});
    }
  }

  void set_start(const Hash256& start) override {
    for (Part& part : parts_) part.collector->set_start(start);
  }

  std::vector<Outgoing> begin(std::uint32_t round, std::uint32_t attempt,
                              const std::vector<std::string>& participants) override {
    std::vector<Outgoing> all;
    const auto groups = split(participants);
    for (std::size_t i = 0; i < parts_.size(); ++i) {
      for (auto& each : parts_[i].collector->begin(round, attempt, groups[i])) {
        all.push_back(std::move(each));
      }
    }
    return all;
  }

  Status restore(std::uint32_t round, std::uint32_t attempt,
                 const std::vector<std::string>& participants,
                 std::span<const JournalEntry> entries) override {
    std::vector<std::vector<JournalEntry>> of_group(parts_.size());
    for (const JournalEntry& joined : entries) {
      HIPPOCRYPT_TRY(auto separated, separate(joined, parts_.size()));
      for (auto& [group, entry] : separated) of_group[group].push_back(std::move(entry));
    }
    const auto groups = split(participants);
    for (std::size_t i = 0; i < parts_.size(); ++i) {
      HIPPOCRYPT_TRY_VOID(parts_[i].collector->restore(round, attempt, groups[i], of_group[i]));
      if (of_group[i].size() < entries.size()) parts_[i].lost = "it was left out before";
    }
    return {};
  }

  Status receive(RoundMessage message) override {
    Collector* const part = part_of(message.hospital);
    if (part != nullptr) return part->receive(std::move(message));
    return Error{Errc::stale, message.hospital + ": its group is out of this attempt"};
  }

  std::set<std::string> awaited() const override {
    std::set<std::string> all;
    for (const Part& part : parts_) {
      if (part.lost.empty()) all.merge(part.collector->awaited());
    }
    return all;
  }

  PhaseKind phase() const override {
    const auto part = std::find_if(parts_.begin(), parts_.end(),
                                   [](const Part& each) { return each.lost.empty(); });
    return part == parts_.end() ? PhaseKind::setup : part->collector->phase();
  }

  std::vector<std::string> contributors() const override {
    std::vector<std::string> all;
    for (const Part& part : parts_) {
      if (!part.lost.empty()) continue;
      const auto names = part.collector->contributors();
      all.insert(all.end(), names.begin(), names.end());
    }
    return all;
  }

  bool can_go_on() const override {
    return std::any_of(parts_.begin(), parts_.end(), [](const Part& part) {
      return part.lost.empty() && part.collector->can_go_on();
    });
  }

  PhaseResult close_phase() override {
    PhaseResult all;
    Entries entries;
    std::string first_loss;
    std::size_t left = 0;
    for (std::size_t i = 0; i < parts_.size(); ++i) {
      Part& part = parts_[i];
      if (!part.lost.empty()) continue;
      PhaseResult result = part.collector->close_phase();
      part.lost = std::move(result.void_reason);
      if (!part.lost.empty()) {
        if (first_loss.empty()) first_loss = part.lost;
        continue;
      }
      ++left;
      all.done = result.done;
      if (result.persist_first) {
        entries.emplace_back(static_cast<std::uint32_t>(i), std::move(*result.persist_first));
      }
      for (auto& each : result.send) all.send.push_back(std::move(each));
    }
    if (left == 0) all.void_reason = "no group could continue; the first because " + first_loss;
    if (!entries.empty()) all.persist_first = join(entries);
    return all;
  }

  std::vector<Outgoing> remind(const std::string& hospital) const override {
    const Collector* const part = part_of(hospital);
    return part == nullptr ? std::vector<Outgoing>{} : part->remind(hospital);
  }

  std::string note() const override {
    std::string text;
    for (std::size_t i = 0; i < parts_.size(); ++i) {
      const Part& part = parts_[i];
      const std::string said =
          part.lost.empty() ? part.collector->note() : "left out, because " + part.lost;
      if (said.empty()) continue;
      text += (text.empty() ? "" : "; ") + ("group " + std::to_string(i + 1)) + ": " + said;
    }
    return text;
  }

  Result<Contributions> take() override {
    Contributions all;
    all.summed = true;
    std::vector<double> sum;
    double weight_of_all = 0;
    for (Part& part : parts_) {
      if (!part.lost.empty()) continue;
      HIPPOCRYPT_TRY(const Contributions group, part.collector->take());
      HIPPOCRYPT_CHECK(group.summed && group.updates.size() == 1);
      double weight = 0;
      for (const std::uint32_t each : group.weights) weight += each;
      const std::vector<float>& mean = group.updates.front();
      sum.resize(mean.size());
      for (std::size_t i = 0; i < mean.size(); ++i) sum[i] += weight * static_cast<double>(mean[i]);
      weight_of_all += weight;
      all.round = group.round;
      all.hospitals.insert(all.hospitals.end(), group.hospitals.begin(), group.hospitals.end());
      all.weights.insert(all.weights.end(), group.weights.begin(), group.weights.end());
    }
    std::vector<float>& mean = all.updates.emplace_back(sum.size());
    std::transform(sum.begin(), sum.end(), mean.begin(), [weight_of_all](double value) {
      return static_cast<float>(value / weight_of_all);
    });
    return all;
  }

 private:
  struct Part {
    std::unique_ptr<Collector> collector;
    std::string lost = {};  ///< why it is left out
  };

  /// Of the hospital's group; null where that is left out, or for a stranger.
  Collector* part_of(const std::string& hospital) const {
    const auto found = group_of_.find(hospital);
    if (found == group_of_.end() || !parts_[found->second].lost.empty()) return nullptr;
    return parts_[found->second].collector.get();
  }

  std::vector<std::vector<std::string>> split(const std::vector<std::string>& participants) const {
    std::vector<std::vector<std::string>> groups(parts_.size());
    for (const std::string& name : participants) groups[group_of_.at(name)].push_back(name);
    return groups;
  }

  std::vector<Part> parts_;
  std::map<std::string, std::size_t> group_of_;  ///< by hospital
};

}  // namespace

CollectorFactory grouped_collectors(std::vector<CollectorGroup> groups) {
  const auto shared = std::make_shared<const std::vector<CollectorGroup>>(std::move(groups));
  return [shared] { return std::make_unique<GroupedCollector>(*shared); };
}

}  // namespace hippocrypt::federation
