#include "federation/adapter/statement_json.hpp"

#include <algorithm>

#include "federation/common/collusion_fields.hpp"
#include "federation/common/versioned_json.hpp"
#include "privacy/accounting/cohort_limit.hpp"
#include "privacy/statement/release.hpp"

namespace hippocrypt::federation {
namespace {

template <class Field, class Hospital>
void stated_hospital_fields(const Field& field, Hospital& hospital) {
  field("name", hospital.name);
  field("epsilon", hospital.epsilon);
  field("delta", hospital.delta);
  field("relation", hospital.relation);
  field("steps", hospital.steps);
  field("earlier_steps", hospital.earlier_steps);
  field("no_noise", hospital.no_noise);
  field("seeded", hospital.seeded);
  field("bypassed_account", hospital.bypassed_account);
}

template <class Field, class Run>
void stated_run_fields(const Field& field, Run& run) {
  field("run", run.run);
  field("unit", run.unit);
  field("ledger", run.ledger);
  field("sampling_rate", run.sampling_rate);
  field("noise_multiplier", run.noise_multiplier);
  field("delta", run.delta);
  field("planned_epsilon", run.planned_epsilon);
}

template <class Field, class Bound>
void run_bound_fields(const Field& field, Bound& bound) {
  field("sampling_rate", bound.sampling_rate);
  field("training", bound.training);
  field("delta", bound.delta);
  field("overflow_delta", bound.overflow_delta);
  field("has_cap", bound.has_cap);
  field("capped_epsilon", bound.capped_epsilon);
  field("evaluation_noise", bound.evaluation_noise);
  field("evaluations", bound.evaluations);
}

/// These are written only where they are true.
constexpr std::array stated_hospital_marks{
    std::pair{"accounts_overlap", &privacy::StatedHospital::accounts_overlap},
    std::pair{"notes_declared_public", &privacy::StatedHospital::notes_declared_public},
    std::pair{"starts_from_notes", &privacy::StatedHospital::starts_from_notes},
    std::pair{"ids_in_doubt", &privacy::StatedHospital::ids_in_doubt},
    std::pair{"local", &privacy::StatedHospital::is_local}};

nlohmann::ordered_json stated_runs_json(const std::vector<privacy::StatedRun>& runs) {
  auto list = nlohmann::ordered_json::array();
  for (const privacy::StatedRun& run : runs) {
    auto& entry = list.emplace_back();
    stated_run_fields(JsonFieldWriter{entry}, run);
    if (!run.id.empty()) entry["id"] = run.id;
    if (!run.cohorts.empty()) entry["cohorts"] = run.cohorts;
    if (run.counts_taken_steps) entry["counts_taken_steps"] = true;
    if (run.is_checkpoint) entry["checkpoint"] = true;
    write_collusion(entry, run.collusion);
    if (run.bound) {
      run_bound_fields(JsonFieldWriter{entry["bound"]}, *run.bound);
      write_sharing(entry["bound"], run.bound->sharing);
    }
    entry["hospitals"] = nlohmann::ordered_json::array();
    for (const privacy::StatedHospital& hospital : run.hospitals) {
      auto& one = entry["hospitals"].emplace_back();
      stated_hospital_fields(JsonFieldWriter{one}, hospital);
      write_collusion(one, hospital.collusion);
      for (const auto& [key, mark] : stated_hospital_marks) {
        if (hospital.*mark) one[key] = true;
      }
    }
  }
  return list;
}

std::vector<privacy::StatedRun> stated_runs_in(const nlohmann::json& list) {
  std::vector<privacy::StatedRun> runs;
  for (const nlohmann::json& entry : list) {
    privacy::StatedRun& run = runs.emplace_back();
    stated_run_fields(JsonFieldReader{entry}, run);
    run.id = entry.value("id", "");
    run.counts_taken_steps = entry.value("counts_taken_steps", false);
    run.is_checkpoint = entry.value("checkpoint", false);
    run.cohorts = entry.value("cohorts", run.cohorts);
    require_json(run.cohorts.size() <= privacy::most_cohorts_of_run &&
                 std::ranges::all_of(run.cohorts, privacy::is_cohort_name));
    run.collusion = read_collusion(entry);
    require_json(run.delta >= 0 && run.planned_epsilon.value_or(0) >= 0);
    if (entry.contains("bound")) {
      privacy::RunBound& bound = run.bound.emplace();
      run_bound_fields(JsonFieldReader{entry.at("bound")}, bound);
      bound.sharing = read_sharing(entry.at("bound"));
      require_json(bound.is_valid());
    }
    for (const nlohmann::json& one : entry.at("hospitals")) {
      privacy::StatedHospital& hospital = run.hospitals.emplace_back();
      stated_hospital_fields(JsonFieldReader{one}, hospital);
      hospital.collusion = read_collusion(one);
      for (const auto& [key, mark] : stated_hospital_marks) hospital.*mark = one.value(key, false);
    }
  }
  return runs;
}

}  // namespace

nlohmann::ordered_json clauses_json(const privacy::Clauses& clauses) {
  auto list = nlohmann::ordered_json::array();
  for (const auto& one : clauses) list.push_back({{"code", one.code}, {"text", one.text}});
  return list;
}

nlohmann::ordered_json headline_json(const privacy::Statement& statement) {
  nlohmann::ordered_json value;
  const JsonFieldWriter write{value};
  write("status", to_string(statement.status));
  write("headline", headline(statement));
  write("epsilon", statement.epsilon);
  write_collusion(value, statement.collusion);
  write("delta", statement.delta);
  write("unit", statement.unit);
  write("may_leave", to_string(release_of(statement)));
  write("may_leave_text", release_answer(release_of(statement)));
  return value;
}

nlohmann::ordered_json statement_json(const privacy::Statement& statement) {
  nlohmann::ordered_json value = headline_json(statement);
  const JsonFieldWriter write{value};
  write("relation", statement.relation);
  write("warnings", clause_texts(statement.reservations));
  write("reservations", clauses_json(statement.reservations));
  write("covered", clauses_json(privacy::covered()));
  write("not_covered", clauses_json(privacy::not_covered()));
  privacy::Clauses assumed = privacy::assumptions(statement.has_shared_noise);
  assumed.insert(assumed.end(), statement.further_assumptions.begin(),
                 statement.further_assumptions.end());
  write("assumptions", clauses_json(assumed));
  return value;
}

nlohmann::ordered_json history_json(const privacy::ModelHistory& history) {
  nlohmann::ordered_json value;
  value["unknown_origin"] = history.has_unknown_origin;
  if (!history.public_runs.empty()) value["public_runs"] = history.public_runs;
  if (!history.unknown_models.empty()) value["unknown_models"] = history.unknown_models;
  value["runs"] = stated_runs_json(history.runs);
  if (!history.evaluations.empty()) value["evaluations"] = stated_runs_json(history.evaluations);
  return value;
}

privacy::ModelHistory history_in(const nlohmann::json& value) {
  privacy::ModelHistory history{stated_runs_in(value.at("runs"))};
  history.has_unknown_origin = value.at("unknown_origin").get<bool>();
  history.public_runs = value.value("public_runs", history.public_runs);
  history.unknown_models = value.value("unknown_models", history.unknown_models);
  if (value.contains("evaluations")) history.evaluations = stated_runs_in(value.at("evaluations"));
  return history;
}

}  // namespace hippocrypt::federation
