// [simulation], [[hospital]], [[group]].

#include "federation/common/settings/tables.hpp"

namespace hippocrypt::federation {
namespace {

using namespace settings;

constexpr IntegerRule weights{1, 1000};
constexpr RealRule concentration{"above 0 (inf: as in the pool)", 0, infinite, Includes::high};

/// What a hospital and a group say of budget, machine, line and failures.
void add_common_rows(SettingRows& rows, HospitalConfig& config) {
  SiteConfig& site = config.site;
  const SettingRows common{
      {"budget", real(config.budget, privacy_budget), Use::other, "the hospital's own epsilon",
       "`privacy.budget`"},
      {"weight", whole(config.weight, weights), Use::result,
       "its weight in the mean. It is public, so do not derive it from the number of patients"},
      {"speed", real(site.speed, rate), Use::other,
       "simulation only: with 0.5, training takes twice as long"},
      {"link_mbit", real(site.link_mbit, above_zero), Use::other,
       "simulation only: Mbit/s of the line to the aggregator", "(no limit)"},
      {"link_ms", real(site.link_ms, zero_or_more), Use::other,
       "simulation only: delay of that line in one direction, in milliseconds"},
      {"failures",
       FormedList{[&site](const std::string& word) -> Status {
                    HIPPOCRYPT_TRY(const Failure failure, parse_failure(word));
                    site.failures.push_back(failure);
                    return {};
                  },
                  "crash@3"},
       Use::other, "simulation only: [what goes wrong](#simulated-failures), and when", "(none)"},
  };
  rows.insert(rows.end(), common.begin(), common.end());
}

}  // namespace

SettingRows settings_of(SimulationConfig& config) {
  return {
      {"workers", whole(config.workers, {0, 1024}), Use::other,
       "hospitals that work at the same time. 0 means one for each core, or all if they are fewer "
       "than two for each core; "
       "with the blind server, two for each core. Results do not depend on it"},
      {"evaluate_every", whole(config.evaluate_every, {0, 1'000'000}), Use::other,
       "rounds between two evaluations on the held-out notes, which the report draws as a curve. "
       "0: only before and after the run. Each evaluation costs a forward pass of `eval_tiles` "
       "tiles at every hospital"},
  };
}

SettingRows settings_of(HospitalConfig& config) {
  SettingRows rows{
      {"name", name(config.name), Use::result, "a name that no other hospital has", required,
       "a name that no other hospital has, for example \"st-anna\""},
      {"title", text(config.title), Use::other, "its name in reports, in any script", "`name`"},
      {"notes", Notes{&config.notes, &config.note_fields, Exists::unchecked}, Use::other,
       "its [notes](reference/notes.md), a file or a folder of texts. In a real federation leave "
       "it "
       "out here: the hospital's own file names them",
       required},
      {"share", real(config.share, rate), Use::other,
       "the fraction of its patients that take part, chosen by a hash of each id "
       "([privacy.md](explanation/privacy.md#who-takes-part))"},
  };
  add_common_rows(rows, config);
  return rows;
}

SettingRows settings_of(GroupConfig& config) {
  DealConfig& deal = config.each.deal;
  SettingRows rows{
      {"name", name(config.name), Use::other,
       "the hospitals are called NAME-001, NAME-002 and so on", required,
       "a name; its hospitals are NAME-001, NAME-002 and so on"},
      {"count", whole(config.count, {1, most_hospitals}), Use::other,
       "how many hospitals the group has", required, "how many hospitals the group has"},
      {"notes", Paths{&deal.pool}, Use::other,
       "a note file or a list of them. Their patients are dealt to all hospitals that share the "
       "files; no patient is at two hospitals, and the same `run.seed` deals the same patients",
       required, "the note files whose patients are dealt to the group's hospitals"},
      {"patients", whole(deal.patients, {1, 1'000'000}), Use::other,
       "training patients of each hospital. Held-out patients are dealt in the same proportion, at "
       "least one",
       "(equal parts)"},
      {"share", real(deal.share, rate), Use::other,
       "instead of `patients`: the fraction of all patients that each hospital gets",
       "(equal parts)"},
      {"skew", real(deal.skew, concentration), Use::other,
       "how unequal the specialities are (concentration of a Dirichlet distribution): `inf` as in "
       "the files, 1 uneven, 0.1 nearly one speciality each"},
  };
  add_common_rows(rows, config.each);
  return rows;
}

}  // namespace hippocrypt::federation
