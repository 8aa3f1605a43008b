#include "app/settings/run_lookup.hpp"

#include <gtest/gtest.h>

#include <fstream>

#include "app/records/runs/invocation.hpp"
#include "app/settings/site_config.hpp"
#include "tests/support/paths.hpp"
#include "tests/support/temporary_folder.hpp"

namespace hippocrypt::app {
namespace run_lookup_test {

class RunLookupTest : public testing::Test {
 protected:
  std::filesystem::path write(const std::string& name, const std::string& text = "") const {
    auto file = folder_.path() / name;
    std::filesystem::create_directories(file.parent_path());
    std::ofstream{file} << text;
    return file;
  }
  std::filesystem::path add_run(const std::string& name) const {
    return write(name + "/run.json").parent_path();
  }
  std::filesystem::path found(const std::string& name) const {
    const auto run = find_run(folder_.path() / name);
    return run ? *run : std::filesystem::path{};
  }
  std::filesystem::path write_federation(const std::string& privacy) const {
    return write("federation.toml",
                 "[model]\npath = '" + in_source() +
                     "/data/model'\n"
                     "[run]\nrounds = 1\n[training]\nrecipe = 8\n[secagg]\nenabled "
                     "= false\n[[hospital]]\nname = 'a'\n"
                     "[privacy]\npatients = 100\n" +
                     privacy);
  }
  std::filesystem::path write_site(const std::string& notes) const {
    write(notes);
    return write("ours.toml",
                 "[site]\nrole = 'hospital'\nname = 'a'\nfederation = 'federation.toml'\n"
                 "[tls]\nauthority = 'pem'\ncertificate = 'pem'\nkey = 'pem'\n"
                 "[aggregator]\nhost = 'localhost'\nport = 1\n"
                 "[hospital]\nfolder = 'kept'\nnotes = '" +
                     notes + "'\n");
  }

  test_support::TemporaryFolder folder_;
};

TEST_F(RunLookupTest, ANameMeansTheNewestRunInTheFirstPlaceThatHasOne) {
  write_site("notes.csv");
  write("broken.toml", "[site");
  write("aggregator/sums.toml", "[site]\nruns = 'held'");
  for (const char* name :
       {"aggregator/runs/heart-20260105T000000", "aggregator/held/heart-20260104T000000",
        "kept/heart-20260103T000000", "state/heart-20260101T000000", "state/heart-20260102T000000",
        "runs/heart"}) {
    const auto run = add_run(name);
    EXPECT_EQ(found("heart"), run);
  }
  EXPECT_EQ(found("heart-20260103T000000"), folder_.path() / "kept/heart-20260103T000000");
  EXPECT_EQ(found("kept/heart"), found("heart-20260103T000000"));
  EXPECT_EQ(found("hear"), "");
  EXPECT_EQ(run_places(folder_.path()).size(), 5U);
}

TEST_F(RunLookupTest, AHospitalsRunKeepsItsNotesWhileTheyAreThere) {
  write("pem");
  write_federation("noise_multiplier = 1");
  const auto run = add_run("kept/heart"), file = write_site("first.csv");
  const auto notes = [&run] {
    return config_with_notes_of(run).value().hospitals[0].notes.filename();
  };
  EXPECT_EQ(notes(), "first.csv") << "a run of an earlier release has no copy of its settings";
  ASSERT_TRUE(WrittenSettings::read(file, {}, load_site(file, {}).value()).value().save(run, {}));
  write_site("second.csv");
  EXPECT_EQ(notes(), "first.csv");
  std::filesystem::remove(folder_.path() / "first.csv");
  EXPECT_EQ(notes(), "second.csv");
  EXPECT_FALSE(config_with_notes_of(add_run("aggregator/runs/heart")));
}

TEST_F(RunLookupTest, OnlyTheWrittenChangesThatMatterAreNamed) {
  const auto file = write_federation("noise_multiplier = 1\nbudget = 20");
  const auto began = WrittenSettings::read(file, {}).value();
  const auto named = [&](const std::vector<std::string>& overrides) {
    const auto changes = WrittenSettings::read(file, overrides).value().changes_since(began);
    const std::string clause = changes ? changes->clause : "";
    return clause.substr(0, clause.find(" when"));
  };
  EXPECT_EQ(named({"privacy.budget=30", "training.effort=standard"}), "");
  EXPECT_EQ(named({"privacy.budget=30", "privacy.patients=200"}),
            "privacy.patients is 200, but was 100");
  EXPECT_EQ(named({"run.rounds=2", "training.effort=quick"}),
            "run.rounds is 2 and training.effort is \"quick\", but they were 1 and the default");
}

TEST_F(RunLookupTest, OneChangedSettingIsToldFromSeveral) {
  const auto file = write_federation("noise_multiplier = 1\nbudget = 20");
  const auto began = WrittenSettings::read(file, {}).value();
  const auto is_first_difference = [&](const std::vector<std::string>& overrides) {
    const auto changes = WrittenSettings::read(file, overrides).value().changes_since(began);
    return changes && changes->is_first_difference;
  };
  EXPECT_TRUE(is_first_difference({"run.rounds=2"}));
  EXPECT_FALSE(is_first_difference({"run.rounds=2", "privacy.patients=200"}));
}

TEST_F(RunLookupTest, SettingsOfVersionOneAreRead) {
  write("settings.json",
        R"({"version": 1, "federation": {"path": "/a", "text": "b", "overrides": ["c=1"]}})");
  EXPECT_EQ(written_settings_of(folder_.path()).value().federation.overrides.at(0), "c=1");
  write("settings.json", R"({"version": 1, "federation": {"path": 3}})");
  EXPECT_EQ(written_settings_of(folder_.path()).error().code, Errc::malformed);
}

}  // namespace run_lookup_test
}  // namespace hippocrypt::app
