#include "base/aead.hpp"

#include <gtest/gtest.h>

namespace hippocrypt {

// The expected bytes come from Python's cryptography package.
TEST(AeadTest, SealsAsTheReferenceAndOpensOnlyWhatIsUnchanged) {
  const Bytes key(32, 1), nonce(12, 2), plain(5, 3);
  for (const auto& [cipher, expected] :
       {std::pair{Aead::Cipher::aes_256_gcm, "04d5ca4a492949c3a96fed2064bc36ab7e81d3e1e1"},
        std::pair{Aead::Cipher::chacha20_poly1305, "e51ff12d8ed81f5aab84f577e2572bfb41992680f8"}}) {
    const Aead aead{cipher, key, nonce, as_bytes("route")}, other{cipher, key, nonce};
    Bytes content = plain;
    const Aead::Tag tag = aead.seal(content);
    EXPECT_EQ(to_hex(content) + to_hex(tag), expected);
    Bytes copy = content, changed = content;
    ++changed.front();
    EXPECT_FALSE(other.open(copy, tag));
    EXPECT_FALSE(aead.open(changed, tag));
    ASSERT_TRUE(aead.open(content, tag));
    EXPECT_EQ(content, plain);
  }
}

}  // namespace hippocrypt
