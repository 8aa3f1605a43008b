#include "app/settings/network/environment_proxy.hpp"

#include <gtest/gtest.h>

#include <cstdlib>

namespace hippocrypt::app {
namespace {

TEST(EnvironmentProxyTest, ListsAreReadAsOtherProgramsReadThem) {
  EXPECT_TRUE(is_listed("sums.example.org", 443, "localhost, .example.org"));
  EXPECT_TRUE(is_listed("Sums.Example.org", 443, "example.ORG"));
  EXPECT_TRUE(is_listed("example.org", 443, "*.example.org"));
  EXPECT_FALSE(is_listed("badexample.org", 443, "example.org"));
  EXPECT_TRUE(is_listed("10.1.2.3", 443, "10.0.0.0/8"));
  EXPECT_TRUE(is_listed("10.1.2.3", 443, "10.1.2.3"));
  EXPECT_FALSE(is_listed("11.1.2.3", 443, "10.0.0.0/8, example.org"));
  EXPECT_TRUE(is_listed("fd00::7", 443, "fd00::/16"));
  EXPECT_TRUE(is_listed("anything", 443, "*"));
  EXPECT_FALSE(is_listed("anything", 443, " , ,"));
}

TEST(EnvironmentProxyTest, AnEntryWithAPortCountsForThatPort) {
  const char* const list = "example.org.:443 10.1.2.3:443,[fd00:0::7]:443";
  for (const char* host : {"sums.example.org", "example.org.", "10.1.2.3", "fd00::7"}) {
    EXPECT_TRUE(is_listed(host, 443, list)) << host;
    EXPECT_FALSE(is_listed(host, 8443, list)) << host;
  }
  EXPECT_TRUE(is_listed("fd00::7", 443, "fd00::7"));
  EXPECT_FALSE(is_listed("example.org", 443, ":443,:,::,[,."));
}

class ProxyVariablesTest : public testing::Test {
 protected:
  void SetUp() override { TearDown(); }
  void TearDown() override {
    for (const char* name : {"https_proxy", "HTTPS_PROXY", "no_proxy", "NO_PROXY"})
      ::unsetenv(name);
  }
};

TEST_F(ProxyVariablesTest, ThisMachineIsReachedWithoutOne) {
  ::setenv("HTTPS_PROXY", "proxy:3128", 1);
  ::setenv("NO_PROXY", "inside.example.org", 1);
  EXPECT_EQ(environment_proxy("sums.example.org", 443), "http://proxy:3128");
  for (const char* host : {"localhost", "127.0.0.1", "::1", "inside.example.org"}) {
    EXPECT_EQ(environment_proxy(host, 443), "") << host;
  }
}

TEST_F(ProxyVariablesTest, LowerCaseNamesComeFirst) {
  ::setenv("HTTPS_PROXY", "upper:1", 1);
  ::setenv("https_proxy", "lower:2", 1);
  ::setenv("NO_PROXY", "*", 1);
  ::setenv("no_proxy", "example.org:443", 1);
  EXPECT_EQ(environment_proxy("example.org", 7000), "http://lower:2");
  EXPECT_TRUE(bypasses_proxy("https://example.org"));
  EXPECT_FALSE(bypasses_proxy("https://example.org:7000"));
}

TEST_F(ProxyVariablesTest, SchemeAndPortHaveCurlsDefaults) {
  for (const auto& [given, wanted] : {std::pair{"proxy", "http://proxy:1080"},
                                      {"HTTP://User:Word@proxy/", "http://User:Word@proxy:1080"},
                                      {"[fd00::7]", "http://[fd00::7]:1080"},
                                      {"http://[fd00::7]:80/path", "http://[fd00::7]:80"}}) {
    ::setenv("https_proxy", given, 1);
    EXPECT_EQ(environment_proxy("example.org", 443), wanted);
  }
}

}  // namespace
}  // namespace hippocrypt::app
