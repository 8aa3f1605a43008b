// A tokenizer.json of any bytes gives an error or a tokenizer that encodes and decodes.

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "hippocrypt/check.hpp"
#include "model/tokenizer/tokenizer_json.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace hippocrypt;
  const std::string_view text{reinterpret_cast<const char*>(data), size};
  const auto tokenizer = model::parse_tokenizer_json(text, "fuzz");
  if (!tokenizer) return 0;
  constexpr std::string_view note = "The patient\xFF has 12\n fe\u0301vers \uFB01 <s> ";
  const auto ids = tokenizer->encode(note);
  if (!ids && ids.error().code == Errc::limit_exceeded) return 0;  // A normaliser made it too long.
  HIPPOCRYPT_CHECK(ids.has_value());
  HIPPOCRYPT_CHECK(tokenizer->decode(*ids).has_value());
  const auto tokens = tokenizer->locate(note).value();
  for (const auto& token : tokens)
    HIPPOCRYPT_CHECK(token.begin <= token.end && token.end <= note.size());
  return 0;
}
