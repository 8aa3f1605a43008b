// How an attempt moves from phase to phase: what is persisted and what is sent then, and how it
// goes on after a crash of the aggregator or for a hospital that has come back.

#include <fmt/format.h>

#include <array>

#include "federation/secagg/aggregator/secagg_collector.hpp"
#include "federation/secagg/aggregator/unmasking.hpp"
#include "federation/secagg/common/fixed_point.hpp"

namespace hippocrypt::federation::secagg {
namespace {

/// What each stage gathers, in the order of SecAggCollector::Stage.
constexpr std::array gathered{"keys", "shares", "masked updates", "signatures", "opened shares"};

PhaseResult void_attempt(std::string reason) {
  PhaseResult result;
  result.void_reason = std::move(reason);
  return result;
}

Error out_of_order() {
  return {Errc::malformed, "the journal's entries of secure aggregation are out of order"};
}

}  // namespace

PhaseResult SecAggCollector::close_phase() {
  if (stage_ == Stage::done) return void_attempt("this attempt is over");
  if (!can_go_on()) {
    return void_attempt(fmt::format("{} came from {} hospitals; {} are needed",
                                    gathered.at(static_cast<std::size_t>(stage_)), arrived(),
                                    needed()));
  }
  if (stage_ == Stage::opening) return unmask();
  PhaseResult result;
  if (stage_ == Stage::keys) {
    enter_shares(key_book_, encode(*session_, key_book_));
    result.persist_first = entry(JournalKind::key_book, key_book_body_);
  } else if (stage_ == Stage::shares) {
    result.persist_first = entry(JournalKind::bundles, encode_bundles(*session_, bundles_));
    enter_updates(std::move(bundles_));
  } else if (stage_ == Stage::updates) {
    result.persist_first = entry(JournalKind::sum, encode_sum(*session_, sum_));
    enter_signatures();
  } else {
    signers_ = keys_of(signatures_);
    stage_ = Stage::opening;
  }
  for (const MemberIndex member : missing()) result.send.push_back(request(stage_, member));
  return result;
}

PhaseResult SecAggCollector::unmask() {
  const auto left = masks_left({*session_, key_book_, sharers_, survivors_, opened_});
  stage_ = Stage::done;
  if (!left) return void_attempt(left.error().detail);
  std::vector<std::uint32_t> words = sum_.words();
  apply_masks(words, left->masks, setup_->threads);
  std::uint64_t weight = 0;
  for (const MemberIndex member : survivors_) weight += session_->roster()[member].weight;
  mean_ = decode_mean(words, weight, session_->params());
  const std::size_t dropped = sharers_.size() - survivors_.size();
  if (dropped > 0)
    note_ = std::to_string(dropped) + " dropped out after sharing keys, masks removed";
  const auto add_note = [&](const std::string& text) {
    note_ += (note_.empty() ? "" : "; ") + text;
  };
  for (const auto& name : left->faulty) add_note(name + " opened a wrong share");
  if (left->has_unknown_liars) add_note("wrong shares were opened, but it is unknown by whom");
  PhaseResult result;
  result.done = true;
  return result;
}

void SecAggCollector::enter_shares(KeyBook book, Bytes body) {
  key_book_ = std::move(book);
  key_book_body_ = std::move(body);
  key_book_hash_ = sha256(key_book_body_);
  stage_ = Stage::shares;
}

void SecAggCollector::enter_updates(Bundles bundles) {
  bundles_ = std::move(bundles);
  sharers_ = keys_of(bundles_);
  sum_ = MaskedSum{setup_->values_in(session_->place().round)};
  stage_ = Stage::updates;
}

void SecAggCollector::enter_signatures() {
  survivors_ = keys_of(sum_.updates());
  stage_ = Stage::signatures;
}

Outgoing SecAggCollector::request(Stage stage, MemberIndex to) const {
  const auto send = [&](RoundMessageKind kind, Bytes body) {
    const auto& place = session_->place();
    return Outgoing{name_of(to), {name_of(to), place.round, place.attempt, kind, std::move(body)}};
  };
  if (stage == Stage::shares) return send(RoundMessageKind::key_book, key_book_body_);
  if (stage == Stage::updates) {
    SealedShares book;
    for (const MemberIndex other : sharers_) {
      if (other != to) book.shares.emplace(other, bundles_.at(other).shares.at(to));
    }
    return send(RoundMessageKind::share_book, encode_share_book(*session_, book));
  }
  if (stage == Stage::signatures) {
    return send(RoundMessageKind::survivors, encode(*session_, Survivors{survivors_}));
  }
  // As many signatures as a hospital wants to see; it checks every one that it gets.
  SignatureBook book;
  for (const auto& [member, signature] : signatures_) {
    if (book.signatures.size() == needed()) break;
    book.signatures.emplace(member, signature);
  }
  return send(RoundMessageKind::signature_book, encode(*session_, book));
}

std::vector<Outgoing> SecAggCollector::remind(const std::string& hospital) const {
  const auto member = setup_->roster->index_of(hospital);
  if (!member || !missing().contains(*member)) return {};
  std::vector<Outgoing> messages;
  // All of them: what it has seen it answers as it did, and that answer is known here.
  for (const Stage stage : {Stage::shares, Stage::updates, Stage::signatures, Stage::opening}) {
    if (stage <= stage_) messages.push_back(request(stage, *member));
  }
  return messages;
}

Status SecAggCollector::restore(std::uint32_t round, std::uint32_t attempt,
                                const std::vector<std::string>& participants,
                                std::span<const JournalEntry> entries) {
  begin(round, attempt, participants);
  for (const JournalEntry& entry : entries) {
    if (entry.round != round || entry.attempt != attempt) {
      return Error{Errc::mismatch,
                   "the journal's entries of secure aggregation belong to another attempt than the "
                   "one to resume"};
    }
    HIPPOCRYPT_TRY_VOID(restore_entry(entry));
  }
  return {};
}

Status SecAggCollector::restore_entry(const JournalEntry& entry) {
  switch (JournalKind{entry.kind}) {
    case JournalKind::key_book: {
      if (stage_ != Stage::keys) return out_of_order();
      session_ = session_of_journal(session_, entry.body);
      HIPPOCRYPT_TRY(KeyBook book, decode_key_book(*session_, entry.body));
      enter_shares(std::move(book), entry.body);
      return {};
    }
    case JournalKind::bundles: {
      if (stage_ != Stage::shares) return out_of_order();
      HIPPOCRYPT_TRY(Bundles bundles, decode_bundles(*session_, entry.body));
      for (const auto& [member, bundle] : bundles) {
        for (const auto& [other, sealed] : bundles) {
          if (!key_book_.adverts.contains(member) ||
              (other != member && !bundle.shares.contains(other))) {
            return Error{Errc::malformed, "the journal's shares are incomplete"};
          }
        }
      }
      enter_updates(std::move(bundles));
      return {};
    }
    case JournalKind::sum: {
      if (stage_ != Stage::updates) return out_of_order();
      HIPPOCRYPT_TRY(MaskedSum sum, decode_sum(*session_, entry.body));
      // A sum that was stored under protocol version 5 has all values.
      if (sum.words().size() != sum_.words().size() &&
          sum.words().size() != setup_->whole_values_in(entry.round)) {
        return Error{Errc::mismatch, "the journal's sum has " + std::to_string(sum.words().size()) +
                                         " values; the adapter has " +
                                         std::to_string(sum_.words().size())};
      }
      for (const auto& [member, hash] : sum.updates()) {
        if (!sharers_.contains(member)) {
          return Error{Errc::malformed,
                       "the journal's sum holds " + name_of(member) + ", which shared no keys"};
        }
      }
      sum_ = std::move(sum);
      enter_signatures();
      return {};
    }
  }
  return Error{Errc::malformed,
               "the journal has an unknown entry of kind " + std::to_string(entry.kind)};
}

}  // namespace hippocrypt::federation::secagg
