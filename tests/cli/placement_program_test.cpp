// Runs that multiply in different places, keep hidden states or spill, as a user starts them.

#include "tests/cli/simulate_fixture.hpp"

namespace hippocrypt::cli {
namespace {

class PlacementProgramTest : public SimulateProgramTest {
 protected:
  /// Without noise, so that runs can be compared.
  Outcome with(const Words& settings, const Words& words = {"simulate", "federation.toml"}) const {
    const Words usual{"privacy.noise_multiplier=0", "privacy.budget=inf",
                      "training.learning_rate=0.01", "encryption.oracle=plain-int8"};
    return run(concat(words, overriding(concat(usual, settings))), {"--json"});
  }
  static double loss(const Outcome& outcome) {
    return printed_json(outcome)["hospitals"][0]["loss_after"];
  }
  std::filesystem::path folder_of(const Outcome& outcome) const {
    return tiny_.folder() / "runs" / printed_json(outcome)["run"].get<std::string>();
  }
  std::filesystem::path a_file_of_states() const {
    return std::filesystem::directory_iterator { tiny_.folder() / "runs/hidden_states" } -> path();
  }

  const Words kept_{"adapter.blocks=last:1", "training.hidden_states=keep",
                    "training.reuse_hidden_states=true"};
};

TEST_F(PlacementProgramTest, EverySplitGivesTheLossOfInt8) {
  const Outcome plain = with({});
  EXPECT_LT(loss(plain) + 0.01, printed_json(plain)["hospitals"][0]["loss_before"].get<double>());
  std::vector<double> bytes;
  for (const std::string blocks : {"0", "1", "2"}) {
    const Outcome split = with({"encryption.oracle=auto", "encryption.server_blocks=" + blocks});
    EXPECT_NEAR(loss(split), loss(plain), 1e-3);
    bytes.push_back(printed_json(split)["bytes_up"]);
  }
  EXPECT_EQ(bytes[0], 0);
  EXPECT_NEAR(bytes[1] / bytes[2], 0.5, 0.05);
}

TEST_F(PlacementProgramTest, ARunKeepsItsChoice) {
  const test_support::VerboseOutput verbose;
  const Outcome first = with({"encryption.oracle=auto"});
  EXPECT_THAT(first.err,
              HasSubstr("all layers locally, because a blind server that shares this processor"));
  EXPECT_EQ(printed_json(first)["bytes_up"], 0);
  const auto file = folder_of(first) / "placement.json";
  ASSERT_TRUE(std::filesystem::exists(file));
  write_bytes(file, R"({"version": 1, "server_blocks": 1})");
  const Words resume{"simulate", "--resume", folder_of(first).string()};
  EXPECT_THAT(run(resume).err,
              HasSubstr("1 of 2 layers on the blind server, as before in this run"));
  write_bytes(file, R"({"version": 2})");
  EXPECT_THAT(run(resume).err, HasSubstr("has version 2, but this program reads version 1"));
}

TEST_F(PlacementProgramTest, SpillingChangesNoBit) {
  for (const char* mode : {"adapter.mode=lora", "adapter.blocks=last:1"}) {
    EXPECT_EQ(loss(with({mode, "training.activation_mib=0"})), loss(with({mode}))) << mode;
  }
  EXPECT_TRUE(std::filesystem::is_empty(tiny_.folder() / "runs/hidden_states"));
}

TEST_F(PlacementProgramTest, HiddenStatesServeLaterRunsAndAreMadeAgainWhenDamaged) {
  const test_support::VerboseOutput verbose;
  const double want = loss(with({"adapter.blocks=last:1", "training.hidden_states=recompute"}));
  const auto expect_computed = [&](std::size_t hospitals) {
    const Outcome outcome = with(kept_);
    EXPECT_NEAR(loss(outcome), want, 1e-5);
    EXPECT_EQ(lines_with(outcome.err, {"computing the hidden states"}), hospitals) << outcome.err;
  };
  expect_computed(3);
  expect_computed(0);
  std::string bytes = read_bytes(a_file_of_states());
  bytes[bytes.size() / 2] ^= 1;
  write_bytes(a_file_of_states(), bytes);
  expect_computed(1);
  std::filesystem::resize_file(a_file_of_states(),
                               std::filesystem::file_size(a_file_of_states()) - 16);
  expect_computed(1);
  EXPECT_FALSE(contains(run({"runs"}).out, "hidden_states"));
  printed_json(with({"adapter.blocks=last:1", "training.hidden_states=keep"}));
  EXPECT_TRUE(std::filesystem::is_empty(tiny_.folder() / "runs/hidden_states"));
}

TEST_F(PlacementProgramTest, OtherNotesOrWeightsGetOtherHiddenStates) {
  const test_support::VerboseOutput verbose;
  printed_json(with(kept_));
  for (const char* change : {"encryption.oracle=plain-fp32", "training.max_note_tokens=40"}) {
    const Words changed = concat(kept_, {change});
    EXPECT_EQ(lines_with(with(changed).err, {"computing the hidden states"}), 3U) << change;
  }
}

TEST_F(PlacementProgramTest, AnAdapterOfTheLastBlocksIsAnOrdinaryAdapter) {
  const auto adapter = folder_of(with(kept_)) / "adapter";
  EXPECT_EQ(
      nlohmann::json::parse(read_bytes(adapter / "adapter_config.json"))["layers_to_transform"]
          .dump(),
      "[1]");
  EXPECT_FALSE(contains(read_bytes(adapter / "adapter_model.safetensors"), "layers.0."));
  printed_json(run({"generate", "--model", "model", "--adapter", adapter.string(), "--prompt",
                    "The", "--max-tokens", "2", "--json"}));
}

TEST_F(PlacementProgramTest, PlanHasATableOfLines) {
  const auto table =
      printed_json(with(kept_, {"plan", "federation.toml", "--bandwidth", "0.1"}))["placement"];
  ASSERT_EQ(table["lines"].size(), 4U);
  EXPECT_EQ(table["lines"][0]["fastest"]["server_blocks"], 0);
  EXPECT_GT(table["lines"][1]["server"]["run_seconds"], table["lines"][2]["server"]["run_seconds"]);
}

TEST_F(PlacementProgramTest, WrongSettingsNameTheirCause) {
  const std::vector<std::pair<Words, std::string>> cases{
      {{"adapter.blocks=last:3"}, "the model has only 2 layers"},
      {{"adapter.blocks=last:0"}, "a number above 0"},
      {{"adapter.blocks=first:1"}, "such as \"last:8\""},
      {{"encryption.upload_bits=18"}, "at least 4 more than download_bits"},
      {{"encryption.oracle=auto", "encryption.scale=checked", "encryption.pad_mib=1"},
       "must be 0"}};
  for (const auto& [settings, cause] : cases) expect_failure(with(settings), 2, {cause});
}

TEST_F(PlacementProgramTest, ArmsAndSeedsOfAComparisonShareHiddenStates) {
  write_bytes(tiny_.folder() / "ranks.toml", R"([compare]
config = "federation.toml"
seeds = 2
measures = ["loss"]
[[arm]]
name = "one"
set = { adapter.rank = 1, adapter.blocks = "last:1", encryption.oracle = "plain-int8" }
[[arm]]
name = "two"
set = { adapter.rank = 2, adapter.blocks = "last:1", encryption.oracle = "plain-int8" }
)");
  printed_json(run({"compare", "ranks.toml", "--json"}));
  std::size_t files = 0;
  for (const auto& entry : std::filesystem::recursive_directory_iterator{tiny_.folder()}) {
    if (entry.path().extension() == ".states") ++files;
  }
  EXPECT_EQ(files, 3U) << "one for each hospital";
}

TEST_F(PlacementProgramTest, AStepHasHardlyMoreRoomThanItsLargestLot) {
  for (const int patients : {20, 31, 70}) {
    const std::string file = std::to_string(patients) + ".toml";
    succeeded(run({"init", "--model=model", "--notes=oncology.jsonl", "--epsilon=8", "--patients",
                   std::to_string(patients), "--set=privacy.sampling_rate=1.0",
                   "--set=privacy.ledger=run", "-o", file}));
    EXPECT_THAT(read_bytes(tiny_.folder() / file), HasSubstr("oracle = \"auto\""));
    const int tokens = printed_json(run({"plan", file, "--backend=encrypted", "--no-calibration",
                                         "--json"}))["network"]["step_tokens"];
    EXPECT_GE(tokens, (patients + 2) * 256);
    EXPECT_LE(tokens, 1.05 * (patients + 2) * 256);
  }
}

TEST_F(PlacementProgramTest, ACacheThatCannotBeWrittenNamesTheWayOut) {
  for (const char* use : {"training.hidden_states=keep", "training.activation_mib=0"}) {
    expect_failure(with({"adapter.blocks=last:1", "training.cache=federation.toml/cache", use},
                        {"train", "federation.toml", "--hospital=oncology"}),
                   1, {"with training.cache"});
  }
  EXPECT_EQ(lines_with(run({"runs"}).out, {"failed"}), 2U);
}

}  // namespace

}  // namespace hippocrypt::cli
