#pragma once
// A federation of processes on this machine, and the simulation that it is held against.

#include <gtest/gtest.h>

#include "federation/common/run_record.hpp"
#include "tests/support/child_process.hpp"
#include "tests/support/tiny_network.hpp"

namespace hippocrypt::testing_program {

using federation::RunStatus;
using test_support::ChildProcess;
using test_support::patience;
using test_support::TinyNetwork;

using Environment = std::map<std::string, std::string>;

class Parties {
 public:
  explicit Parties(const TinyNetwork& network) : network_{network} {}

  /// `more`: flags of the program.
  ChildProcess& aggregator(const Environment& environment = {},
                           const std::vector<std::string>& more = {}) {
    std::vector<std::string> words{"aggregator", network_.site("aggregator").string()};
    words.insert(words.end(), more.begin(), more.end());
    return start("aggregator", words, environment);
  }
  ChildProcess& hospital(const std::string& name, const Environment& environment = {},
                         const std::vector<std::string>& more = {}) {
    std::vector<std::string> words{"join", network_.site(name).string()};
    words.insert(words.end(), more.begin(), more.end());
    return start(name, words, environment);
  }
  ChildProcess& server() {
    return start("server", {"server", network_.site("server").string()}, {});
  }
  void all_hospitals() {
    for (const auto& name : network_.hospitals()) hospital(name);
  }
  ChildProcess& operator[](const std::string& name) { return *running_.at(name); }

  /// Every party ends well by itself, but the server, which is told to.
  void expect_end() {
    for (auto& [name, process] : running_) {
      if (name == "server") continue;
      EXPECT_EQ(process->wait(patience), 0) << name << ":\n" << process->output();
    }
  }

 private:
  ChildProcess& start(const std::string& name, std::vector<std::string> words,
                      const Environment& environment) {
    words.insert(words.begin(), HIPPOCRYPT_TESTING_PROGRAM);
    running_.erase(name);
    running_[name] =
        std::make_unique<ChildProcess>(words, network_.folder() / (name + ".log"), environment);
    return *running_[name];
  }
  const TinyNetwork& network_;
  std::map<std::string, std::unique_ptr<ChildProcess>> running_;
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

class NetworkRunTest : public ::testing::Test {
 protected:
  explicit NetworkRunTest(const std::string& sections = TinyNetwork::plain())
      : network_{
            std::string{"net_"} + ::testing::UnitTest::GetInstance()->current_test_info()->name(),
            sections} {}
  std::filesystem::path run_folder() const {
    return only_in(network_.folder() / "aggregator/runs");
  }
  std::filesystem::path state_of(const std::string& hospital) const {
    return only_in(network_.folder() / hospital / "state");
  }
  Bytes simulated() const {
    ChildProcess simulation{{HIPPOCRYPT_TESTING_PROGRAM, network_.federation().string(),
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

  TinyNetwork network_;
  Parties parties_{network_};
};

}  // namespace hippocrypt::testing_program
