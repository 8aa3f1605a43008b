#pragma once
// A collector with all the phases of secure aggregation and none of its cryptography: setup, then
// updates that it keeps only as a sum, then unmasking. For tests of the rules of rounds.

#include <algorithm>
#include <cstring>

#include "base/byte_reader.hpp"
#include "federation/aggregator/collector.hpp"

namespace hippocrypt::federation {

class PhasedCollector : public Collector {
 public:
  /// `size` values an update, whose bodies are their float32 bytes; every phase needs `threshold`
  /// answers.
  PhasedCollector(std::size_t size, std::size_t threshold) : size_{size}, threshold_{threshold} {}

  std::vector<Outgoing> begin(std::uint32_t round, std::uint32_t attempt,
                              const std::vector<std::string>& participants) override {
    round_ = round;
    attempt_ = attempt;
    members_ = participants;
    sum_.assign(size_, 0);
    enter(PhaseKind::setup);
    return {};
  }

  Status restore(std::uint32_t round, std::uint32_t attempt,
                 const std::vector<std::string>& participants,
                 std::span<const JournalEntry> entries) override {
    begin(round, attempt, participants);
    for (const auto& entry : entries) {
      if (entry.round != round || entry.attempt != attempt) {
        return Error{Errc::mismatch, "an entry of another attempt"};
      }
      ByteReader reader{entry.body};
      HIPPOCRYPT_TRY(const auto count, reader.read<std::uint32_t>());
      members_.clear();
      for (std::uint32_t i = 0; i < count; ++i) {
        HIPPOCRYPT_TRY(const auto length, reader.read<std::uint32_t>());
        HIPPOCRYPT_TRY(const ByteView name, reader.take(length));
        members_.emplace_back(name.begin(), name.end());
      }
      if (entry.kind == Entry::sum) {
        HIPPOCRYPT_TRY(const ByteView raw, reader.take(size_ * sizeof(float)));
        std::memcpy(sum_.data(), raw.data(), raw.size());
        contributed_ = {members_.begin(), members_.end()};
      }
      enter(entry.kind == Entry::book ? PhaseKind::updates : PhaseKind::unmask);
    }
    return {};
  }

  Status receive(RoundMessage message) override {
    if (message.kind != kind_awaited_in(phase_) || awaited_.count(message.hospital) == 0) {
      return Error{Errc::stale, message.hospital + ": not awaited"};
    }
    if (phase_ == PhaseKind::updates) {
      if (message.body.size() != size_ * sizeof(float)) {
        return Error{Errc::malformed, message.hospital + ": a masked update of another length"};
      }
      std::vector<float> values(size_);
      std::memcpy(values.data(), message.body.data(), message.body.size());
      for (std::size_t i = 0; i < size_; ++i) sum_[i] += values[i];
      contributed_.insert(message.hospital);
    }
    awaited_.erase(message.hospital);
    ++answered_;
    return {};
  }

  std::set<std::string> awaited() const override { return awaited_; }
  PhaseKind phase() const override { return phase_; }
  std::vector<std::string> contributors() const override {
    std::vector<std::string> names;
    std::copy_if(members_.begin(), members_.end(), std::back_inserter(names),
                 [this](const auto& name) { return contributed_.count(name) == 1; });
    return names;
  }

  bool can_go_on() const override { return answered_ >= threshold_; }
  PhaseResult close_phase() override {
    PhaseResult result;
    if (!can_go_on()) {
      result.void_reason = "fewer than the threshold";
    } else if (phase_ == PhaseKind::unmask) {
      awaited_.clear();
      result.done = true;
    } else {
      const bool updates = phase_ == PhaseKind::updates;
      std::erase_if(members_, [this](const auto& name) { return awaited_.count(name) == 1; });
      result.persist_first = entry_of(updates ? Entry::sum : Entry::book);
      const auto kind = updates ? RoundMessageKind::survivors : RoundMessageKind::key_book;
      for (const auto& name : members_) result.send.push_back(outgoing(name, kind));
      enter(updates ? PhaseKind::unmask : PhaseKind::updates);
    }
    return result;
  }

  std::vector<Outgoing> remind(const std::string& hospital) const override {
    if (awaited_.count(hospital) == 0 || phase_ == PhaseKind::setup) return {};
    const auto kind =
        phase_ == PhaseKind::updates ? RoundMessageKind::key_book : RoundMessageKind::survivors;
    return {outgoing(hospital, kind)};
  }

  std::string note() const override { return "unmasked by " + std::to_string(answered_); }
  Result<Contributions> take() override {
    Contributions all;
    all.round = round_;
    all.summed = true;
    all.hospitals = contributors();
    all.weights.assign(all.hospitals.size(), 1);
    for (float& value : sum_) value /= static_cast<float>(all.hospitals.size());
    all.updates.push_back(std::move(sum_));
    return all;
  }

  static RoundMessage message_of(const std::string& hospital, std::uint32_t round,
                                 std::uint32_t attempt, RoundMessageKind kind,
                                 const std::vector<float>& values = {}) {
    const ByteView bytes = raw_bytes(values);
    return {hospital, round, attempt, kind, Bytes(bytes.begin(), bytes.end())};
  }

 private:
  enum Entry : std::uint32_t { book = 1, sum = 2 };

  static RoundMessageKind kind_awaited_in(PhaseKind phase) {
    if (phase == PhaseKind::setup) return RoundMessageKind::key_advert;
    return phase == PhaseKind::updates ? RoundMessageKind::masked_update
                                       : RoundMessageKind::unmask_shares;
  }

  void enter(PhaseKind phase) {
    phase_ = phase;
    awaited_ = {members_.begin(), members_.end()};
    answered_ = 0;
  }

  JournalEntry entry_of(Entry kind) const {
    ByteWriter writer;
    writer.write(static_cast<std::uint32_t>(members_.size()));
    for (const auto& name : members_) {
      writer.write(static_cast<std::uint32_t>(name.size()));
      writer.append(as_bytes(name));
    }
    if (kind == Entry::sum) writer.append(raw_bytes(sum_));
    return {round_, attempt_, kind, std::move(writer).take()};
  }

  /// Its body names the members of the phase under way, as a key book or a survivor set does.
  Outgoing outgoing(const std::string& to, RoundMessageKind kind) const {
    Bytes names;
    for (const auto& name : members_) names.insert(names.end(), name.begin(), name.end());
    return {to, {to, round_, attempt_, kind, std::move(names)}};
  }

  std::size_t size_, threshold_;
  std::uint32_t round_ = 0, attempt_ = 0;
  PhaseKind phase_ = PhaseKind::setup;
  std::vector<std::string> members_;  ///< of the phase under way
  std::set<std::string> awaited_;
  std::size_t answered_ = 0;
  std::set<std::string> contributed_;
  std::vector<float> sum_;
};

}  // namespace hippocrypt::federation
