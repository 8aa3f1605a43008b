// What happens to a federation in a year, with the programs that its parties run.

#include <sys/socket.h>
#include <sys/un.h>

#include <nlohmann/json.hpp>

#include "base/descriptor.hpp"
#include "federation/common/run_record.hpp"
#include "privacy/ledger/ledger.hpp"
#include "tests/support/paths.hpp"
#include "tests/testing_program/network_fixture.hpp"

namespace hippocrypt::testing_program {
namespace {

TEST_F(EventsTest, ASecondLookWithPreflightLeavesTheRunAlone) {
  aggregator();
  auto& first = join("cardiology");
  ASSERT_TRUE(says(first, "connected to the aggregator"));
  auto& look = start("preflight",
                     {test_paths::hippocrypt, "preflight", network_.site("cardiology").string()});
  EXPECT_TRUE(look.wait(patience).has_value());
  EXPECT_THAT(look.output(), HasSubstr("PASSED   settings of 127.0.0.1:"));
  EXPECT_THAT(look.output(), HasSubstr("'join' is running"));
  running_.erase("preflight");
  EXPECT_THAT(first.output(), Not(HasSubstr("disconnected")));
  join("oncology");
  join("neurology");
  expect_end();
}

TEST_F(EventsTest, AReplacedHospitalSaysByWhomAndEndsForGood) {
  // Files come and go in the folder once the hospital runs.
  fs::copy(network_.folder() / "cardiology", network_.folder() / "copy",
           fs::copy_options::recursive);
  aggregator();
  auto& first = join("cardiology");
  ASSERT_TRUE(says(first, "connected to the aggregator"));
  auto& second = start(
      "second", {test_paths::hippocrypt, "join", (network_.folder() / "copy/site.toml").string(),
                 "--set", "hospital.folder=\"elsewhere\""});
  ASSERT_TRUE(says(second, "connected to the aggregator"));
  EXPECT_EQ(first.wait(patience), 2) << "a unit does not start it again";
  EXPECT_THAT(first.output(), HasSubstr("from 127.0.0.1: another process takes part"));
}

TEST_F(EventsTest, ABrokenLineInOneHospitalsNotesEndsTheRunForNobody) {
  const fs::path notes = network_.folder() / "oncology.jsonl";
  const std::string whole = read_text_file(notes, 1 << 24).value();
  std::ofstream{notes, std::ios::app} << "{\"patient_id\": \"T1-9\", \"text\": \n";
  auto& look = start("preflight", {test_paths::hippocrypt, "preflight", "--offline",
                                   network_.site("oncology").string()});
  EXPECT_TRUE(ends(look, 1, "FAILED   notes"));
  running_.erase("preflight");
  auto& centre = aggregator();
  all_hospitals();
  EXPECT_EQ(party("oncology").wait(patience), 1) << "its unit starts it again";
  EXPECT_THAT(party("oncology").output(), HasSubstr("oncology.jsonl:"));
  ASSERT_TRUE(says(centre, "oncology cannot take part"));
  std::ofstream{notes} << whole;
  join("oncology");
  expect_end();
}

TEST_F(EventsTest, ASpentBudgetStartsNoServiceAgain) {
  auto& centre = aggregator();
  auto& spent = join("cardiology", {"--set", "hospital.budget=2.5"});
  join("oncology");
  join("neurology");
  EXPECT_TRUE(ends(centre, 3));
  EXPECT_TRUE(ends(spent, 3));
  EXPECT_TRUE(ends(party("oncology"), 1));
}

TEST_F(EventsTest, AnotherSitesCertificateIsNamedBeforeAnythingIsSent) {
  for (const char* file : {"site.crt", "site.key", "signing.key"}) {
    fs::copy_file(network_.folder() / "cardiology" / file, network_.folder() / "oncology" / file,
                  fs::copy_options::overwrite_existing);
  }
  EXPECT_TRUE(ends(join("oncology"), 2, "this is the certificate of hospital cardiology"));
}

TEST_F(EventsTest, AnAddressThatIsNotInTheCertificateNamesTheSetting) {
  aggregator();
  replace(network_.site("oncology"), "server_name = \"localhost\"\n", "");
  EXPECT_TRUE(says(join("oncology"), "set server_name to a name in its certificate"));
}

TEST_F(EventsTest, HospitalsToldWhomTheyWaitFor) {
  aggregator();
  auto& first = join("cardiology");
  EXPECT_TRUE(says(first, "waiting for oncology, neurology, not connected since"));
  first.signal(SIGTERM);
  EXPECT_EQ(first.wait(std::chrono::seconds{5}), 130) << "at once, though it waits";
}

/// As systemd listens to a unit of Type=notify, which it does not reload before.
TEST_F(EventsTest, SaysWhenItCanBeReloaded) {
  const fs::path place = network_.folder() / "notify";
  const Descriptor socket{::socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0)};
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  place.string().copy(address.sun_path, sizeof address.sun_path - 1);
  ASSERT_EQ(::bind(socket.get(), reinterpret_cast<sockaddr*>(&address), sizeof address), 0);
  auto& waiting = join("cardiology", {}, {{"NOTIFY_SOCKET", place.string()}});
  std::string word(64, '\0');
  const ssize_t size = ::recv(socket.get(), word.data(), word.size(), 0);
  ASSERT_GT(size, 0);
  word.resize(static_cast<std::size_t>(size));
  EXPECT_EQ(word, "READY=1");
  waiting.signal(SIGHUP);
  EXPECT_TRUE(says(waiting, "revocation list reloaded"));
}

TEST_F(EventsTest, AStudyGoesOnFromAnEarlierAdapter) {
  aggregator();
  all_hospitals();
  expect_end();
  const auto adapter_of = [&](const std::string& name) {
    for (const auto& run : fs::directory_iterator{network_.folder() / "aggregator/runs"}) {
      if (!run.path().filename().string().starts_with(name)) continue;
      return read_file(run.path() / "adapter/adapter_model.safetensors", 1 << 24).value();
    }
    return Bytes{};
  };
  const Bytes first = adapter_of("net");
  auto& again = aggregator({"--run", "more", "--from-adapter", "ne", "--set",
                            "listen.port=" + std::to_string(network_.port)});
  EXPECT_EQ(again.wait(patience), 1);
  EXPECT_THAT(again.output(), HasSubstr("no run")) << "runs are called by their whole names";
  aggregator({"--run", "more", "--from-adapter", "net"});
  all_hospitals();
  expect_end();
  EXPECT_FALSE(adapter_of("more") == first);
  // Round 0 is what the new run began from.
  EXPECT_THAT(party("aggregator").output(), HasSubstr("begins from the adapter"));
}

TEST_F(EventsTest, WhoMissedTheEndFetchesTheAdapter) {
  replace(network_.federation(), "grace_s = 60", "grace_s = 1");
  replace(network_.federation(), "[encryption]", "[secagg]\nenabled = false\n[encryption]");
  aggregator({"--farewell", "0"});
  all_hospitals();
  auto& away = party("neurology");
  ASSERT_TRUE(says(away, "round 1/3"));
  away.signal(SIGKILL);
  away.wait(patience);
  ASSERT_TRUE(party("aggregator").wait(patience).has_value());
  const std::string run = only_run();
  aggregator({"--resume", run, "--farewell", "8"});
  join("neurology");
  expect_end();
  EXPECT_TRUE(fs::exists(network_.folder() / "neurology/state" / run / "adapter"));
}

TEST_F(EventsTest, LogsAndMetricsAreForMachinesToo) {
  aggregator({"--log-format", "json"});
  auto& hospital = join("cardiology", {"--log-format", "json", "--metrics-port", "0"});
  ASSERT_TRUE(says(hospital, "connected to the aggregator"));
  std::istringstream lines{hospital.output()};
  std::string line, metrics;
  while (std::getline(lines, line)) {
    const auto entry = nlohmann::json::parse(line, nullptr, false);
    ASSERT_TRUE(entry.is_object() && entry.contains("time")) << line;
    const auto text = entry.at("message").get<std::string>();
    if (text.starts_with("metrics: ")) metrics = text.substr(9);
  }
  ASSERT_FALSE(metrics.empty());
  auto& page = start("page", {"/usr/bin/curl", "-s", metrics});
  EXPECT_TRUE(ends(page, 0, "\nhippocrypt_connected 1\n"));
  EXPECT_THAT(page.output(), HasSubstr("hippocrypt_epsilon_budget"));
}

class BlindEventsTest : public EventsTest {
 protected:
  BlindEventsTest() : EventsTest{TinyNetwork::encrypted()} {
    network_.leave_only_its_part("oncology");
  }
};

TEST_F(BlindEventsTest, AHospitalsPartOfAModelWritesTextThroughTheBlindServer) {
  server();
  const std::vector<std::string> question{"--prompt",     "The patient", "--greedy",
                                          "--max-tokens", "5",           "--json"};
  std::vector<std::string> remote{test_paths::hippocrypt, "generate", "--site",
                                  network_.site("oncology").string()};
  std::vector<std::string> local{
      test_paths::hippocrypt, "generate", "--backend",
      "plain-int8",           "--model",  (network_.folder() / "model").string()};
  for (auto* words : {&remote, &local})
    words->insert(words->end(), question.begin(), question.end());
  auto& asked = start("remote", remote);
  auto& known = start("local", local);
  ASSERT_TRUE(ends(asked, 0));
  ASSERT_TRUE(ends(known, 0));
  const auto tokens = [](const ChildProcess& program) {
    const std::string text = program.output();
    const std::size_t begin = text.find("{\n"), end = text.find("\n}\n", begin);
    return nlohmann::json::parse(text.substr(begin, end + 2 - begin)).at("outputs")[0].at("tokens");
  };
  EXPECT_EQ(tokens(asked), tokens(known));
  EXPECT_EQ(tokens(asked).size(), 5U);
}

class LyingServerEventsTest : public EventsTest {
 protected:
  LyingServerEventsTest() : EventsTest{TinyNetwork::encrypted()} {}
};

TEST_F(LyingServerEventsTest, HospitalsNameItAndEndForGoodWithTheirLotCharged) {
  network_.leave_only_its_part("oncology");
  start("server",
        {test_paths::hippocrypt_testing, "server", network_.site("server").string(), "--lie"});
  aggregator();
  all_hospitals();
  for (const auto& name : network_.hospitals()) {
    EXPECT_TRUE(ends(party(name), 4,
                     "the blind server 127.0.0.1:" + std::to_string(network_.server_port) +
                         " sent a wrong product"));
  }
  server();
  aggregator({"--resume", only_run()});
  EXPECT_EQ(join("oncology").wait(patience), 4) << "a restart is no second try";
  EXPECT_THAT(party("oncology").output(), HasSubstr("server_caught.txt"));
  for (const auto& name : network_.hospitals()) {
    EXPECT_TRUE(fs::remove(network_.folder() / name / "state" / only_run() / "hospitals" / name /
                           "server_caught.txt"));
  }
  all_hospitals();
  expect_end();
  const auto record =
      federation::load_run_record(network_.folder() / "oncology/state" / only_run()).value();
  EXPECT_EQ(record.hospitals.front().steps, 3U);
  const auto ledger = privacy::Ledger::open_to_read(network_.folder() / "oncology/state" /
                                                    only_run() / record.hospitals.front().ledger);
  ASSERT_TRUE(ledger) << to_string(ledger.error());
  EXPECT_EQ(ledger->rows().size(), 4U);
}

}  // namespace
}  // namespace hippocrypt::testing_program
