// Whole bootstraps. HIPPOCRYPT_BOOTSTRAPS=100000 makes the chain that long.

#include <gtest/gtest.h>

#include <cmath>
#include <cstdlib>
#include <iostream>
#include <numeric>

#include "base/parallel.hpp"
#include "crypto/tfhe/client/client_key.hpp"
#include "crypto/tfhe/core/noise.hpp"
#include "crypto/tfhe/server/bootstrap.hpp"
#include "tests/support/seeded_random.hpp"

namespace hippocrypt::crypto::tfhe {
namespace {

class TfheBootstrap : public testing::Test {
 protected:
  Table random_table() {
    Table table(16);
    for (auto& value : table) value = random_.next_u64() % 16;
    return table;
  }

  void expect_right_on_all_inputs(const std::vector<Table>& all, unsigned bits) {
    std::vector<Lwe> values;
    std::vector<Table> tables;
    for (const Table& table : all) {
      for (std::uint32_t message = 0; message < table.size(); ++message) {
        values.push_back(key_.encrypt(message, bits, random_));
        tables.push_back(table);
      }
    }
    const auto results = bootstrap(server_, values, tables, machine_threads());
    for (std::size_t i = 0; i < values.size(); ++i) {
      ASSERT_EQ(key_.decrypt(results[i], bits), tables[i][i % tables[i].size()])
          << bits << ' ' << i;
    }
  }

  test_support::SeededRandom random_{2};
  ClientKey key_ = ClientKey::sample(random_);
  ServerKey server_ = key_.make_server_key(random_);
};

TEST_F(TfheBootstrap, EveryTableOfOneAndTwoBitsIsRight) {
  expect_right_on_all_inputs({{0, 0}, {0, 1}, {1, 0}, {1, 1}}, 1);
  std::vector<Table> tables(256);
  for (std::uint32_t i = 0; i < 256; ++i) tables[i] = {i % 4, i / 4 % 4, i / 16 % 4, i / 64};
  expect_right_on_all_inputs(tables, 2);
}

TEST_F(TfheBootstrap, EveryInputOfThreeAndFourBitsReachesEveryOutput) {
  for (const unsigned bits : {3U, 4U}) {
    const std::uint32_t size = 1U << bits;
    std::vector<Table> tables(size, Table(size));
    for (std::uint32_t i = 0; i < size * size; ++i)
      tables[i / size][i % size] = (i / size + i) % size;
    expect_right_on_all_inputs(tables, bits);
  }
}

TEST_F(TfheBootstrap, AChainOfRandomTablesStaysRightAndItsNoiseBounded) {
  const char* const asked = std::getenv("HIPPOCRYPT_BOOTSTRAPS");
  const std::size_t total = asked == nullptr ? 480 : std::stoul(asked), width = 160;
  std::vector<std::uint32_t> messages(width);
  std::vector<Lwe> values(width);
  for (Lwe& value : values) value = key_.encrypt(0, 4, random_);
  std::vector<Table> tables(width);
  double squares = 0, largest = 0;
  std::size_t done = 0;
  for (; done < total; done += width) {
    for (Table& table : tables) table = random_table();
    values = bootstrap(server_, values, tables, machine_threads());
    for (std::size_t i = 0; i < width; ++i) {
      messages[i] = tables[i][messages[i]];
      ASSERT_EQ(key_.decrypt(values[i], 4), messages[i]) << done + i;
      const double error = centre(sub_mod(key_.phase(values[i]), encode(messages[i], 4))) /
                           (modulus_q * std::sqrt(bootstrap_variance()));
      squares += error * error;
      largest = std::max(largest, std::abs(error));
    }
  }
  const auto count = static_cast<double>(done);
  std::cout << done << " bootstraps: the variance is " << squares / count
            << " of the bound, and the largest error " << largest << " deviations\n";
  EXPECT_LT(squares / count, 1 + 2 * std::sqrt(2 / count));  // the sample's own error
  EXPECT_GT(squares / count, 0.7);
}

TEST_F(TfheBootstrap, ResultsCanBeAddedAndLookedUpAgain) {
  Table same(16);
  std::iota(same.begin(), same.end(), 0U);
  const std::vector values{key_.encrypt(3, 4, random_), key_.encrypt(11, 4, random_)};
  auto results = bootstrap(server_, values, {&same, 1});
  results[0] += results[1];
  const Table table = random_table();
  EXPECT_EQ(key_.decrypt(bootstrap(server_, results, {&table, 1})[0], 4), table[14]);
  EXPECT_TRUE(bootstrap(server_, {}, {&table, 1}).empty());
}

TEST_F(TfheBootstrap, AllInstructionSetsAndThreadsGiveTheSameWords) {
  std::vector<Lwe> values(17);
  for (Lwe& value : values) value = key_.encrypt(random_.next_u64() % 16, 4, random_);
  const Table table = random_table();
  const auto expected = bootstrap(server_, values, {&table, 1}, 2, SimdLevel::portable);
  EXPECT_EQ(key_.decrypt(expected.back(), 4), table[key_.decrypt(values.back(), 4)]);
  for (const SimdLevel level : machine_simd_levels()) {
    if (level == SimdLevel::portable) continue;
    EXPECT_TRUE(bootstrap(server_, values, {&table, 1}, 1, level) == expected) << to_string(level);
  }
}

}  // namespace

}  // namespace hippocrypt::crypto::tfhe
