#pragma once
// A tiny federation whose parties are the programs that users run.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/support/child_process.hpp"
#include "tests/support/tiny_network.hpp"

namespace hippocrypt::testing_program {

namespace fs = std::filesystem;
using test_support::ChildProcess;
using test_support::patience;
using test_support::TinyNetwork;
using testing::HasSubstr;
using testing::Not;

class EventsTest : public ::testing::Test {
 protected:
  explicit EventsTest(const std::string& sections = TinyNetwork::plain())
      : network_{std::string{"events_"} +
                     ::testing::UnitTest::GetInstance()->current_test_info()->name(),
                 sections} {}

  ChildProcess& start(const std::string& name, const std::vector<std::string>& words,
                      const std::map<std::string, std::string>& environment = {}) {
    running_.erase(name);
    running_[name] =
        std::make_unique<ChildProcess>(words, network_.folder() / (name + ".log"), environment);
    return *running_[name];
  }
  ChildProcess& aggregator(const std::vector<std::string>& more = {}) {
    std::vector<std::string> words{HIPPOCRYPT_AGGREGATOR, network_.site("aggregator").string()};
    words.insert(words.end(), more.begin(), more.end());
    return start("aggregator", words);
  }
  ChildProcess& join(const std::string& hospital, const std::vector<std::string>& more = {}) {
    std::vector<std::string> words{HIPPOCRYPT_PROGRAM, "join", network_.site(hospital).string()};
    words.insert(words.end(), more.begin(), more.end());
    return start(hospital, words);
  }
  void all_hospitals() {
    for (const auto& name : network_.hospitals()) join(name);
  }
  void expect_end() {
    for (auto& [name, process] : running_) {
      if (name == "server") continue;
      EXPECT_EQ(process->wait(patience), 0) << name << process->output();
    }
  }
  /// The name of the run that the aggregator has held.
  std::string only_run() const {
    for (const auto& each : fs::directory_iterator{network_.folder() / "aggregator/runs"}) {
      if (each.is_directory()) return each.path().filename();
    }
    return {};
  }
  static void replace(const fs::path& file, const std::string& from, const std::string& to) {
    std::string text = read_text_file(file, 1 << 24).value();
    const std::size_t at = text.find(from);
    ASSERT_NE(at, std::string::npos) << from << " in " << text;
    text.replace(at, from.size(), to);
    std::ofstream{file, std::ios::binary} << text;
  }

  TinyNetwork network_;
  std::map<std::string, std::unique_ptr<ChildProcess>> running_;
};

}  // namespace hippocrypt::testing_program
