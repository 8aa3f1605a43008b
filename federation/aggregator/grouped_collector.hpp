#pragma once
// One attempt in groups: each gathers by itself, and the means of all make the round's.
//
// All groups are in the same phase. One that cannot go on is left out, as a hospital that drops out
// is; the attempt is void when none is left.

#include <map>

#include "federation/aggregator/collector.hpp"

namespace hippocrypt::federation {

struct CollectorGroup {
  CollectorFactory collectors;
  std::vector<std::string> hospitals;  ///< neighbours in the configuration
};

/// A fresh GroupedCollector an attempt. The groups' collectors give one mean each.
CollectorFactory grouped_collectors(std::vector<CollectorGroup> groups);

class GroupedCollector final : public Collector {
 public:
  explicit GroupedCollector(const std::vector<CollectorGroup>& groups);

  void set_start(const Hash256& start) override;
  std::vector<Outgoing> begin(std::uint32_t round, std::uint32_t attempt,
                              const std::vector<std::string>& participants) override;
  Status restore(std::uint32_t round, std::uint32_t attempt,
                 const std::vector<std::string>& participants,
                 std::span<const JournalEntry> entries) override;
  Status receive(RoundMessage message) override;
  std::set<std::string> awaited() const override;
  PhaseKind phase() const override;
  std::vector<std::string> contributors() const override;
  bool can_go_on() const override;
  PhaseResult close_phase() override;
  std::vector<Outgoing> remind(const std::string& hospital) const override;
  std::string note() const override;
  Result<Contributions> take() override;

 private:
  struct Part {
    std::unique_ptr<Collector> collector;
    std::string lost = {};  ///< why it is left out
  };
  /// Of the hospital's group; null where that is left out, or for a stranger.
  Collector* part_of(const std::string& hospital) const;
  std::vector<std::vector<std::string>> split(const std::vector<std::string>& participants) const;

  std::vector<Part> parts_;
  std::map<std::string, std::size_t> group_of_;  ///< by hospital
};

}  // namespace hippocrypt::federation
