// The oracle "auto" and two trips a block, between real processes.

#include "tests/testing_program/network_fixture.hpp"

#include "tests/support/paths.hpp"

namespace hippocrypt::testing_program {
namespace {

class PlacementEventsTest : public EventsTest {
 protected:
  PlacementEventsTest()
      : EventsTest{TinyNetwork::encrypted() + "two_trips = true\nscale = \"checked\"\n"} {
    replace(network_.federation(), "\"encrypted\"", "\"auto\"");
  }
  void give_part(const std::string& hospital, std::vector<std::string> flags) {
    network_.leave_only_its_part(hospital);
    flags.insert(flags.begin(),
                 {"model", "client-part", (network_.folder() / "model").string(),
                  (network_.folder() / hospital / "part").string(), "--exact-channels=2"});
    output_of(flags);
  }
  std::string output_of(std::vector<std::string> words) {
    words.insert(words.begin(), test_paths::hippocrypt);
    auto& program = start("command", words);
    EXPECT_TRUE(ends(program, 0));
    return program.output();
  }
  void serve() { ASSERT_TRUE(says(server(), "listening on")); }
};

TEST_F(PlacementEventsTest, HospitalsOfOneRunMultiplyInDifferentPlaces) {
  give_part("oncology", {"--local-layers=1"});
  replace(network_.folder() / "oncology.toml", "two_trips", "server_blocks = 1\ntwo_trips");
  give_part("neurology", {});
  serve();
  aggregator();
  auto& first = join("neurology");
  ASSERT_TRUE(says(first, "training units"));
  EXPECT_THAT(first.output(),
              HasSubstr("all layers on the blind server, because this machine lacks the weights"));
  all_hospitals();
  expect_end();
  EXPECT_THAT(party("neurology").output(), HasSubstr("as before in this run"));
  EXPECT_THAT(party("oncology").output(), HasSubstr("1 of 2 layers on the blind server"));
}

TEST_F(PlacementEventsTest, AServerOnThisMachineIsNotMeasured) {
  aggregator();
  all_hospitals();
  expect_end();
  EXPECT_THAT(party("oncology").output(),
              HasSubstr("all layers locally, because a blind server that shares this processor"));
}

TEST_F(PlacementEventsTest, WithoutTheServerHospitalsMultiplyAtHome) {
  // Only a server that may have a GPU is measured on this machine.
  replace(network_.federation(), "[server]\n", "[server]\ndevice = \"auto\"\n");
  give_part("oncology", {"--local-layers=2"});
  aggregator();
  all_hospitals();
  expect_end();
  EXPECT_THAT(party("oncology").output(),
              HasSubstr("all layers locally, because the blind server could not be measured"));
}

TEST_F(PlacementEventsTest, GenerateTriesTwoTripsWhereItCanCheckThem) {
  give_part("oncology", {"--two-trips"});
  give_part("neurology", {});
  serve();
  const auto generate = [&](const std::string& hospital) {
    return output_of({"generate", "--site", network_.site(hospital).string(), "--prompt", "The",
                      "--max-tokens=3"});
  };
  EXPECT_THAT(generate("cardiology"), HasSubstr("trips per layer are faster"));
  EXPECT_THAT(generate("oncology"), HasSubstr("trips per layer are faster"));
  EXPECT_THAT(generate("neurology"), HasSubstr("part made with --two-trips"));
}

}  // namespace

}  // namespace hippocrypt::testing_program
