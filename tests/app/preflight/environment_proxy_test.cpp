#include "app/network/environment_proxy.hpp"

#include <gtest/gtest.h>

#include <cstdlib>

namespace hippocrypt::app {
namespace {

TEST(EnvironmentProxyTest, ListsAreReadAsOtherProgramsReadThem) {
  EXPECT_TRUE(is_listed("sums.example.org", "localhost, .example.org"));
  EXPECT_TRUE(is_listed("Sums.Example.org", "example.ORG"));
  EXPECT_TRUE(is_listed("example.org", "*.example.org"));
  EXPECT_FALSE(is_listed("badexample.org", "example.org"));
  EXPECT_TRUE(is_listed("10.1.2.3", "10.0.0.0/8"));
  EXPECT_TRUE(is_listed("10.1.2.3", "10.1.2.3"));
  EXPECT_FALSE(is_listed("11.1.2.3", "10.0.0.0/8, example.org"));
  EXPECT_TRUE(is_listed("fd00::7", "fd00::/16"));
  EXPECT_TRUE(is_listed("anything", "*"));
  EXPECT_FALSE(is_listed("anything", " , ,"));
}

TEST(EnvironmentProxyTest, ThisMachineIsReachedWithoutOne) {
  ::setenv("HTTPS_PROXY", "proxy:3128", 1);
  ::setenv("NO_PROXY", "inside.example.org", 1);
  EXPECT_EQ(environment_proxy("sums.example.org"), "http://proxy:3128");
  for (const char* host : {"localhost", "127.0.0.1", "::1", "inside.example.org"}) {
    EXPECT_EQ(environment_proxy(host), "") << host;
  }
  ::unsetenv("HTTPS_PROXY");
  ::unsetenv("NO_PROXY");
}

}  // namespace
}  // namespace hippocrypt::app
