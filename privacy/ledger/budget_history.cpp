#include "privacy/ledger/budget_history.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <utility>

#include <fmt/core.h>

#include "privacy/accounting/overflow.hpp"
#include "privacy/ledger/cohort_rows.hpp"

namespace hippocrypt::privacy {
namespace {

/// Returns whether `entry` pays for another batch of the round that is shown.
bool continues_round(const BudgetReportRow& shown, const LedgerEntry& entry) {
  return shown.kind == AccountEvent::round && is_dp_sgd(entry) && shown.run == entry.run &&
         shown.hospital == entry.hospital && shown.round == entry.round &&
         shown.event().step() == entry.event().step() && shown.sharing == entry.sharing &&
         shown.roster == entry.roster;
}

std::string limit_words(const std::optional<double>& limit) {
  if (!limit) return "an unrecorded one";
  return std::isinf(*limit) ? "none" : fmt::format("{:g}", *limit);
}

std::string limit_reason(const BudgetReportRow& before, const BudgetReportRow& after) {
  if (before.delta == after.delta) {
    return fmt::format("the run {} changed the limit from {} to {}", after.run,
                       limit_words(before.limit), limit_words(after.limit));
  }
  return fmt::format(
      "the run {} changed the limit from {} at delta {:g} to {} at delta {:g}, so epsilon is "
      "stated at that delta from here on",
      after.run, limit_words(before.limit), before.delta, limit_words(after.limit), after.delta);
}

std::string overlap_reason(const LedgerEntry& entry) {
  return fmt::format(
      "the run {} may {}, so the epsilon of earlier evaluations adds to that of training from "
      "here on",
      entry.run,
      is_evaluation(entry) ? "score patients who were trained on"
                           : "train on patients whom an evaluation has scored");
}

class HistoryWriter {
 public:
  HistoryWriter(std::string cohort, Figures figures)
      : cohort_{std::move(cohort)}, figures_{figures} {}

  void add(const LedgerRow& row);
  BudgetHistory finish() &&;

 private:
  BudgetReportRow& begin_event(AccountEvent kind, const LedgerRow& row);
  /// Gives the last event its figures, unless it has them.
  void end_event();
  void begin_charge(const LedgerRow& row);

  std::string cohort_;
  Figures figures_;
  BudgetHistory history_;
  RunStarts starts_;
  bool is_event_open_ = false;
  double overflow_delta_ = 0;
};

void HistoryWriter::end_event() {
  if (!std::exchange(is_event_open_, false)) return;
  BudgetReportRow& event = history_.events.back();
  const SpentEpsilon spent = history_.accountant.spent(event.delta);
  event.epsilon = spent.epsilon;
  event.rdp = spent.rdp.epsilon;
  event.pld = spent.pld;
  event.collusion_epsilon =
      history_.accountant.collusion(event.delta).value_or(Collusion{spent.epsilon}).epsilon;
  event.delta_total = std::min(event.delta + overflow_delta_, 1.0);
}

BudgetReportRow& HistoryWriter::begin_event(AccountEvent kind, const LedgerRow& row) {
  if (figures_ == Figures::of_all_events) end_event();
  is_event_open_ = true;
  BudgetReportRow& event = history_.events.emplace_back();
  event.kind = kind;
  event.id = row.id;
  event.run = row.entry.run;
  event.hospital = row.entry.hospital;
  event.round = row.entry.round;
  event.unix_time_s = row.entry.unix_time_s;
  event.delta = row.entry.delta;
  event.limit = limit_in(row.entry, cohort_);
  return event;
}

void HistoryWriter::begin_charge(const LedgerRow& row) {
  const LedgerEntry& entry = row.entry;
  BudgetReportRow& event =
      begin_event(is_evaluation(entry) ? AccountEvent::evaluation : AccountEvent::round, row);
  event.sampling_rate = entry.sampling_rate;
  event.noise_multiplier = entry.noise_multiplier;
  event.replaces = entry.event().replaces;
  event.sharing = entry.sharing;
  event.roster = entry.roster;
}

void HistoryWriter::add(const LedgerRow& row) {
  const LedgerEntry& entry = row.entry;
  std::vector<BudgetReportRow>& events = history_.events;
  if (!events.empty()) {
    const std::optional<double>& limit = events.back().limit;
    if (events.back().delta != entry.delta || (limit && limit != limit_in(entry, cohort_))) {
      BudgetReportRow& change = begin_event(AccountEvent::limit, row);
      change.reason = limit_reason(events[events.size() - 2], change);
    }
  }
  if (!spends_budget(entry)) return;
  if (history_.accountant.begins_overlap(entry)) {
    begin_event(AccountEvent::overlap, row).reason = overlap_reason(entry);
    history_.accountant.add_split(entry);
  }
  if (events.empty() || !continues_round(events.back(), entry)) begin_charge(row);
  BudgetReportRow& charge = events.back();
  charge.id = row.id;
  charge.run_start = starts_.add(row);
  charge.mechanism = entry.mechanism;
  charge.steps += entry.steps;
  charge.unix_time_s = entry.unix_time_s;
  history_.accountant.add(entry);
  if (is_dp_sgd(entry)) overflow_delta_ += overflow_delta(entry.overflow_probability, entry.steps);
}

BudgetHistory HistoryWriter::finish() && {
  end_event();
  return std::move(history_);
}

}  // namespace

std::string_view to_string(AccountEvent event) {
  static constexpr std::array names{"round", "evaluation", "overlap", "limit"};
  return name_among(names, event);
}

std::uint64_t RunStarts::add(const LedgerRow& charge) {
  Run& run = by_name_.try_emplace(charge.entry.run, Run{charge.id}).first->second;
  if (!is_dp_sgd(charge.entry)) return run.first_row;
  if (charge.entry.round == 1 && run.last_round > 1) run.first_row = charge.id;
  run.last_round = charge.entry.round;
  return run.first_row;
}

std::string BudgetReportRow::label() const {
  if (kind == AccountEvent::round) return std::to_string(round);
  return kind == AccountEvent::limit ? "new limit" : std::string{to_string(kind)};
}

const char* BudgetReportRow::phase() const {
  if (mechanism == Mechanism::token_count_gaussian) return "token counts";
  return mechanism == Mechanism::second_moment_gaussian ? "second moments" : "gradients";
}

BudgetHistory budget_history(std::span<const LedgerRow> rows, const std::string& cohort,
                             PrivacyUnit unit, Figures figures) {
  HistoryWriter writer{cohort, figures};
  for (const LedgerRow& row : rows) {
    const LedgerEntry& entry = row.entry;
    const bool matters = spends_budget(entry) || entry.mechanism == Mechanism::limit_raised;
    if (matters && entry.unit == unit && is_of_cohort(entry, cohort)) writer.add(row);
  }
  return std::move(writer).finish();
}

}  // namespace hippocrypt::privacy
