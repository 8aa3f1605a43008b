#pragma once
// A federation of processes on this machine, and the simulation that it is held against.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "federation/common/run_record.hpp"
#include "tests/support/child_process.hpp"
#include "tests/support/paths.hpp"
#include "tests/support/scoped_variable.hpp"
#include "tests/support/tiny_network.hpp"

namespace hippocrypt::testing_program {

namespace fs = std::filesystem;
using federation::RunStatus;
using test_support::ChildProcess;
using test_support::patience;
using test_support::TinyNetwork;
using testing::HasSubstr;
using testing::Not;

using Words = std::vector<std::string>;
using Environment = std::map<std::string, std::string>;

/// Whether the process prints `part`, in time.
inline testing::AssertionResult says(const ChildProcess& process, const std::string& part) {
  if (process.wait_for(part, patience)) return testing::AssertionSuccess();
  return testing::AssertionFailure() << process.output();
}

/// Whether the process ends in time with this exit code, and has printed `part` by then.
inline testing::AssertionResult ends(ChildProcess& process, int exit_code,
                                     const std::string& part = {}) {
  const int found = process.wait(patience).value_or(-1);
  const std::string output = process.output();
  if (found == exit_code && output.find(part) != std::string::npos)
    return testing::AssertionSuccess();
  return testing::AssertionFailure() << "exit code " << found << ":\n" << output;
}

/// A tiny federation whose parties are the programs that users run.
class EventsTest : public testing::Test {
 protected:
  explicit EventsTest(const std::string& sections = TinyNetwork::plain())
      : network_{
            std::string{"net_"} + testing::UnitTest::GetInstance()->current_test_info()->name(),
            sections} {}

  /// Kills the process that has this name already.
  ChildProcess& start(const std::string& name, const Words& words,
                      const Environment& environment = {}) {
    running_.erase(name);
    running_[name] =
        std::make_unique<ChildProcess>(words, network_.folder() / (name + ".log"), environment);
    return party(name);
  }
  /// `more`: flags of the program.
  ChildProcess& aggregator(const Words& more = {}, const Environment& environment = {}) {
    return start_party("aggregator", aggregator_command_, more, environment);
  }
  ChildProcess& join(const std::string& hospital, const Words& more = {},
                     const Environment& environment = {}) {
    return start_party(hospital, join_command_, more, environment);
  }
  ChildProcess& server() { return start_party("server", server_command_, {}, {}); }
  void all_hospitals() {
    for (const auto& name : network_.hospitals()) join(name);
  }
  ChildProcess& party(const std::string& name) { return *running_.at(name); }

  /// Every party ends well by itself, but the server, which is told to.
  void expect_end() {
    for (auto& [name, process] : running_) {
      if (name == "server") continue;
      EXPECT_TRUE(ends(*process, 0)) << name;
    }
  }
  static void replace(const fs::path& file, const std::string& from, const std::string& to) {
    std::string text = read_text_file(file, 1 << 24).value();
    const std::size_t at = text.find(from);
    ASSERT_NE(at, std::string::npos) << from << " in " << text;
    text.replace(at, from.size(), to);
    std::ofstream{file, std::ios::binary} << text;
  }
  /// Both are in the federation's folder.
  void copy_over(const fs::path& from, const fs::path& to) const {
    fs::copy_file(network_.folder() / from, network_.folder() / to,
                  fs::copy_options::overwrite_existing);
  }
  /// The name of the run that the aggregator has held.
  std::string only_run() const {
    for (const auto& each : fs::directory_iterator{network_.folder() / "aggregator/runs"}) {
      if (each.is_directory()) return each.path().filename();
    }
    return {};
  }

  test_support::VerboseOutput verbose_;  // The tests follow a run by its lines for each round.
  Words aggregator_command_{test_paths::hippocrypt_aggregator};
  Words join_command_{test_paths::hippocrypt, "join"};
  Words server_command_{test_paths::hippocrypt_server};
  TinyNetwork network_;
  std::map<std::string, std::unique_ptr<ChildProcess>> running_;

 private:
  ChildProcess& start_party(const std::string& name, Words words, const Words& more,
                            const Environment& environment) {
    words.push_back(network_.site(name).string());
    words.insert(words.end(), more.begin(), more.end());
    return start(name, words, environment);
  }
};

inline Bytes adapter_in(const std::filesystem::path& run_folder) {
  const auto bytes = read_file(run_folder / "adapter" / "adapter_model.safetensors", 1 << 24);
  EXPECT_TRUE(bytes) << to_string(bytes.error());
  return bytes ? *bytes : Bytes{};
}

/// The only folder in it but that of hints; empty where there is none.
inline std::filesystem::path only_in(const std::filesystem::path& folder) {
  std::error_code none;
  std::vector<std::filesystem::path> entries;
  for (const auto& entry : std::filesystem::directory_iterator{folder, none}) {
    const bool is_run = entry.is_directory() && entry.path().filename() != "hints";
    if (is_run) entries.push_back(entry.path());
  }
  EXPECT_LE(entries.size(), 1U) << folder;
  return entries.empty() ? std::filesystem::path{} : entries.front();
}

/// The parties are the tests' own program, whose secrets follow from the seed.
class NetworkRunTest : public EventsTest {
 protected:
  explicit NetworkRunTest(const std::string& sections = TinyNetwork::plain())
      : EventsTest{sections} {
    aggregator_command_ = {test_paths::hippocrypt_testing, "aggregator"};
    join_command_ = {test_paths::hippocrypt_testing, "join"};
    server_command_ = {test_paths::hippocrypt_testing, "server"};
  }
  std::filesystem::path run_folder() const {
    return only_in(network_.folder() / "aggregator/runs");
  }
  std::filesystem::path state_of(const std::string& hospital) const {
    return only_in(network_.folder() / hospital / "state");
  }
  Bytes simulated() const {
    ChildProcess simulation{{test_paths::hippocrypt_testing, network_.federation().string(),
                             (network_.folder() / "simulated").string()},
                            network_.folder() / "simulation.log"};
    EXPECT_EQ(simulation.wait(patience), 0) << simulation.output();
    return adapter_in(network_.folder() / "simulated/net");
  }
  /// Everybody has the simulation's adapter, and says of itself that the run is finished.
  void expect_as_simulated() {
    const Bytes wanted = simulated();
    ASSERT_FALSE(wanted.empty());
    EXPECT_TRUE(adapter_in(run_folder()) == wanted) << "the aggregator's";
    EXPECT_EQ(federation::load_run_record(run_folder())->status, RunStatus::finished);
    for (const auto& name : network_.hospitals()) {
      EXPECT_TRUE(adapter_in(state_of(name)) == wanted) << name << "'s";
      const auto record = federation::load_run_record(state_of(name));
      ASSERT_TRUE(record) << to_string(record.error());
      EXPECT_EQ(record->status, RunStatus::finished);
      EXPECT_EQ(record->rounds, 3U);
      ASSERT_EQ(record->hospitals.size(), 1U);
      EXPECT_EQ(record->hospitals[0].steps, 3U) << name;
      EXPECT_EQ(record->hospitals[0].failure, "");
    }
  }
};

}  // namespace hippocrypt::testing_program
