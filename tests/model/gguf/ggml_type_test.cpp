#include "model/files/gguf/ggml_type.hpp"

#include <gtest/gtest.h>

#include <bit>
#include <cstdlib>
#include <cstring>
#include <limits>
#include <map>
#include <sstream>

#include "base/byte_reader.hpp"
#include "base/sha256.hpp"
#include "model/files/json.hpp"
#include "tests/model/files/file_fixture.hpp"

namespace hippocrypt::model {
namespace ggml_type_test {

const GgmlTypeInfo* type_named(const std::string& name) {
  for (std::uint32_t number = 0; number < 64; ++number) {
    const GgmlTypeInfo* info = find_ggml_type(number);
    if (info != nullptr && info->name == name) return info;
  }
  return nullptr;
}

/// The numbers of the row's list "values", read one by one: as JSON "-0" is the integer 0.
std::vector<float> values_of(const std::string& line) {
  std::vector<float> out;
  const char* at = std::strchr(std::strstr(line.c_str(), "\"values\""), '[');
  while (*at == '[' || *at == ',') {
    char* end = nullptr;
    out.push_back(std::strtof(at + 1, &end));
    at = end;
  }
  return out;
}

TEST(GgmlType, DequantisesEveryReferenceBlockToTheBit) {
  const auto path = reference_path("ggml_quants.jsonl");
  HIPPOCRYPT_NEED_REFERENCE(path);
  std::istringstream lines{text_in(path)};
  std::map<std::string, std::size_t> rows;
  for (std::string line; std::getline(lines, line);) {
    const Json row = *parse_json(line, "ggml_quants.jsonl");
    const std::string name = row.at("type").get<std::string>();
    const GgmlTypeInfo* type = type_named(name);
    ASSERT_NE(type, nullptr) << name;
    const Bytes blocks = *from_hex(row.at("bytes").get<std::string>());
    const std::vector<float> wanted = values_of(line);
    ASSERT_EQ(wanted.size(), row.at("n").get<std::size_t>());
    ASSERT_EQ(blocks.size() * type->block_values, wanted.size() * type->block_bytes) << name;
    std::vector<float> got(wanted.size(), std::numeric_limits<float>::quiet_NaN());
    dequantize(*type, blocks, got);
    for (std::size_t i = 0; i < wanted.size(); ++i) {
      ASSERT_EQ(std::bit_cast<std::uint32_t>(got[i]), std::bit_cast<std::uint32_t>(wanted[i]))
          << name << " row " << rows[name] << " value " << i << ": " << got[i] << ", not "
          << wanted[i];
    }
    ++rows[name];
  }
  EXPECT_EQ(rows.size(), 13u);
  for (const auto& [name, count] : rows) EXPECT_EQ(count, 4u) << name;
}

/// Blocks of any bytes, with a scale that is neither tiny nor infinite.
Bytes made_blocks(const GgmlTypeInfo& type, std::size_t count, std::size_t exponent_byte) {
  Bytes blocks(type.block_bytes * count);
  std::uint32_t state = 1;
  for (std::uint8_t& byte : blocks) {
    state = state * 1103515245U + 12345U;
    byte = static_cast<std::uint8_t>(state >> 24U);
  }
  for (std::size_t i = exponent_byte; i < blocks.size(); i += type.block_bytes) {
    blocks[i] = static_cast<std::uint8_t>((blocks[i] & 0x83U) | 0x30U);
  }
  return blocks;
}

// The values are those of the Python package gguf 0.19 for the same blocks, and for Q8_K, which it
// does not read, of the format's formula.
TEST(GgmlType, DequantisesSmallTypesToTheBit) {
  struct Case {
    const char* type;
    std::size_t exponent_byte;
    float second, last;
    const char* hash;  ///< SHA-256 of all values
  };
  const std::vector<Case> cases{
      {"IQ1_S", 1, 0.2198638916015625F, -0.0904998779296875F,
       "576851a04e0bcd8a9706ef485ab3b4c3d19942ee47311e1e930650dece2f5d33"},
      {"IQ1_M", 55, -1.427001953125F, 3.2607421875F,
       "d10e2a369c36d8dbae47801d5018183e3458b7c3cc06f447d339d6cff0387478"},
      {"IQ2_XXS", 1, -1.0504608154296875F, -9.458160400390625F,
       "6026c17a5854ca4964b14945f40d6125ce26ab0e209856d4eccc450fa468e81b"},
      {"IQ2_XS", 1, 32.56428527832031F, 8.108139038085938F,
       "136cf0bae816819d9f9dca47bd48a7214875d18d686eee9f43a61cb8ef4e3bbf"},
      {"IQ2_S", 1, -2.1497802734375F, -5.7843017578125F,
       "658c74cdc9201de33daf7b82480c745739582edb8d40ef6d781e580b7d143772"},
      {"IQ3_XXS", 1, 6.8402099609375F, 33.42041015625F,
       "8a615e922e19b3ac2fdb0ba7bc4af4fd0d453cc56abe639b2c758c97b7c71afa"},
      {"IQ3_S", 1, -8.7945556640625F, 3.67822265625F,
       "8ed369d2cdd3dde2c2b1787b41ab63ea8f91e2159611f25023fd02dfcfb7cc9f"},
      {"IQ4_XS", 1, -552.1026611328125F, 304.4102783203125F,
       "19d3f94ab4f4bf24d9a1bb74bae46705890bd2fb6797f51060f508fe80e07578"},
      {"TQ1_0", 53, -0.0F, 0.23046875F,
       "a8121e932871e8fed89ac79026ae30ef268f5e1bb551495b0de8ec18aed4653c"},
      {"TQ2_0", 65, 0.1337890625F, -0.0F,
       "fe222717f8945c87e2f41221037940e84f6d06771e2c3cf5a4f2f4ece2477824"},
      {"MXFP4", 0, 1.9852334701272664e-23F, -1.3234889800848443e-23F,
       "8f1e9028a3884eae7a2a2edf682fe6aefb9e2929f2ee5813730e36a412548141"},
      {"Q8_K", 3, 6.523551121517812e-08F, 4.783947105124753e-08F,
       "471354d1ac6d5c7a76dc5aab8d0f6671ed4b4d9f0a54aef797279a4500e19d23"},
  };
  constexpr std::size_t count = 512;  // enough to use every entry of the grids
  for (const Case& one : cases) {
    const GgmlTypeInfo* type = type_named(one.type);
    ASSERT_NE(type, nullptr) << one.type;
    std::vector<float> got(count * type->block_values);
    dequantize(*type, made_blocks(*type, count, one.exponent_byte), got);
    EXPECT_EQ(got[1], one.second) << one.type;
    EXPECT_EQ(got.back(), one.last) << one.type;
    EXPECT_EQ(to_hex(sha256(raw_bytes(got))), one.hash) << one.type;
  }
}

TEST(GgmlType, TakesFloatsAsTheyAre) {
  const std::vector<float> values{1.5F, -0.0F, 3.25e-40F};
  std::vector<float> out(3);
  dequantize(*find_ggml_type(0), raw_bytes(values), out);
  EXPECT_EQ(std::memcmp(out.data(), values.data(), 12), 0);
}

TEST(GgmlType, NamesTypesThatItCannotRead) {
  EXPECT_EQ(find_ggml_type(40), nullptr);
  EXPECT_EQ(find_ggml_type(4), nullptr);  // removed from the format
  EXPECT_EQ(find_ggml_type(std::numeric_limits<std::uint32_t>::max()), nullptr);
  EXPECT_EQ(ggml_type_name(40), "NVFP4");
  EXPECT_EQ(ggml_type_name(12), "Q4_K");
  EXPECT_EQ(ggml_type_name(99), "type 99");
}

}  // namespace ggml_type_test
}  // namespace hippocrypt::model
