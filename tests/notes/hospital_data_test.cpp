// The committed files of data/hospitals and data/extraction are what the generator writes today.

#include <gtest/gtest.h>

#include <filesystem>

#include "task/notes/note_file.hpp"
#include "task/notes/synth/synthesize.hpp"
#include "tests/notes/note_files.hpp"
#include "tests/support/paths.hpp"

namespace hippocrypt::notes {
namespace {

void expect_reproduced(const std::string& file, const SynthOptions& options) {
  const auto path = std::filesystem::path{in_source("data")} / file;
  const auto committed = value_of(read_notes(path));
  const auto made = value_of(synthesize(options));
  EXPECT_TRUE(committed.notes == made) << "generate " << file << " again, see data/README.md";
  EXPECT_EQ(committed.report.train_patients + committed.report.heldout_patients, options.patients);
}

TEST(HospitalData, IsReproducedByItsCommandLine) {
  expect_reproduced("hospitals/st-anna.jsonl", {.seed = 101,
                                                .patients = 900,
                                                .specialities = {"cardiology"},
                                                .heldout_share = 0.15,
                                                .id_prefix = "SA"});
  expect_reproduced("hospitals/riverside.jsonl", {.seed = 102,
                                                  .patients = 700,
                                                  .specialities = {"oncology"},
                                                  .heldout_share = 0.15,
                                                  .id_prefix = "RS"});
  expect_reproduced("hospitals/northgate.jsonl", {.seed = 103,
                                                  .patients = 550,
                                                  .specialities = {"neurology"},
                                                  .heldout_share = 0.15,
                                                  .id_prefix = "NG"});
  expect_reproduced("hospitals/lakeview.jsonl",
                    {.seed = 104,
                     .patients = 500,
                     .specialities = {"cardiology", "oncology", "neurology"},
                     .heldout_share = 0.15,
                     .id_prefix = "LV"});
}

TEST(HospitalData, NotesWithFactsAreReproducedByTheirCommandLine) {
  const auto expect = [](const std::string& file, std::uint64_t seed, const std::string& speciality,
                         const std::string& form, const std::string& prefix) {
    expect_reproduced("extraction/" + file, {.seed = seed,
                                             .patients = 1100,
                                             .specialities = {speciality},
                                             .heldout_share = 0.09091,
                                             .id_prefix = prefix,
                                             .has_facts = true,
                                             .forms = {form}});
  };
  expect("st-anna.jsonl", 201, "cardiology", "headings", "SA");
  expect("riverside.jsonl", 202, "oncology", "shorthand", "RS");
  expect("northgate.jsonl", 203, "neurology", "dictation", "NG");
}

}  // namespace
}  // namespace hippocrypt::notes
