#include "base/net/identity/identity.hpp"

#include <gtest/gtest.h>

#include "tests/support/errors.hpp"

namespace hippocrypt::net {
namespace {

TEST(IdentityTest, ReadsWhatItWrites) {
  const Identity identity{"study-7", Role::hospital, "st-anna"};
  EXPECT_EQ(to_uri(identity), "urn:hippocrypt:study-7:hospital:st-anna");
  EXPECT_EQ(parse_identity(to_uri(identity)).value(), identity);
}

TEST(IdentityTest, WritesNamesOfOtherScriptsInAscii) {
  const Identity identity{"Köln", Role::hospital, "病院"};
  EXPECT_EQ(to_uri(identity), "urn:hippocrypt:K%C3%B6ln:hospital:%E7%97%85%E9%99%A2");
  EXPECT_EQ(parse_identity(to_uri(identity)).value(), identity);
  // These are other spellings of a name, a name with an invisible character, and a broken one.
  for (const std::string name : {"%61", "ö", "%c3%b6", "a%E2%80%8D", "a%E2%80%AE", "%C3"}) {
    SCOPED_TRACE(name);
    expect_error(parse_identity("urn:hippocrypt:a:hospital:" + name), Errc::malformed);
  }
}

TEST(IdentityTest, RefusesEverythingElse) {
  for (const char* uri :
       {"", "urn:hippocrypt:", "urn:other:a:hospital:b", "urn:hippocrypt:a:hospital",
        "urn:hippocrypt:a:nurse:b", "urn:hippocrypt::hospital:b", "urn:hippocrypt:a:hospital:",
        "urn:hippocrypt:a:hospital:b:c", "urn:hippocrypt:a:hospital:b/c",
        "urn:hippocrypt:a:hospital:.b", "URN:hippocrypt:a:hospital:b"}) {
    SCOPED_TRACE(uri);
    expect_error(parse_identity(uri), Errc::malformed);
  }
}

TEST(IdentityTest, NamesEveryRole) {
  for (const auto role : {Role::hospital, Role::server, Role::aggregator}) {
    EXPECT_EQ(parse_role(to_string(role)).value(), role);
  }
  EXPECT_FALSE(parse_role("nurse").has_value());
}

}  // namespace
}  // namespace hippocrypt::net
