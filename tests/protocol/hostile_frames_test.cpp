// Mutated frames must never crash anything or make it reserve memory beyond the stated limits.

#include <gtest/gtest.h>

#include <atomic>
#include <cstdlib>
#include <cstring>
#include <new>

#include "tests/protocol/sample_messages.hpp"
#include "tests/protocol/small_world.hpp"

namespace {

/// This program's operator new remembers the largest size that anybody asks for, and throws
/// std::bad_alloc above the allowed one.
std::atomic<std::size_t> largest_allocation{0};
std::atomic<std::size_t> allowed_allocation{SIZE_MAX};

}  // namespace

// Where these are inlined, GCC takes malloc and free for mismatched with new and delete.
[[gnu::noinline]] void* operator new(std::size_t size) {
  std::size_t seen = largest_allocation.load();
  while (size > seen && !largest_allocation.compare_exchange_weak(seen, size)) {
  }
  if (size > allowed_allocation.load()) throw std::bad_alloc{};
  void* const memory = std::malloc(size == 0 ? 1 : size);
  if (memory == nullptr) std::abort();
  return memory;
}

[[gnu::noinline]] void operator delete(void* memory) noexcept { std::free(memory); }
[[gnu::noinline]] void operator delete(void* memory, std::size_t) noexcept { std::free(memory); }

namespace hippocrypt::protocol {
namespace {

constexpr int mutations = 2000;

/// One to four random changes: bits, interesting numbers anywhere, cuts, growth, moved parts.
Bytes mutated(const Bytes& original, SeededSequence& sequence) {
  static constexpr std::array<std::uint64_t, 8> numbers{
      0, 1, 0x7f, 0xffff, 0x7fffffff, 0xffffffff, std::uint64_t{1} << 61, ~std::uint64_t{0}};
  Bytes frame = original;
  for (std::uint64_t changes = 1 + sequence.below(4); changes > 0 && !frame.empty(); --changes) {
    const std::size_t at = sequence.below(std::min<std::size_t>(frame.size(), 512));
    switch (sequence.below(6)) {
      case 0:
      case 1:
        frame[at] = static_cast<std::uint8_t>(frame[at] ^ 1U << sequence.below(8));
        break;
      case 2: {
        const std::uint64_t number = numbers[sequence.below(numbers.size())];
        std::memcpy(frame.data() + at, &number, std::min<std::size_t>(8, frame.size() - at));
        break;
      }
      case 3:
        frame.resize(sequence.below(frame.size()));
        break;
      case 4:
        frame.resize(frame.size() + 1 + sequence.below(100), 0xa5);
        break;
      default: {
        const std::size_t from = sequence.below(frame.size());
        const std::size_t count = std::min(frame.size() - from, frame.size() - at);
        std::memmove(frame.data() + at, frame.data() + from, std::min<std::size_t>(count, 64));
      }
    }
  }
  return frame;
}

/// The largest single allocation while `run` runs.
template <class Run>
std::size_t largest_during(Run run) {
  largest_allocation = 0;
  run();
  return largest_allocation;
}

TEST(HostileFramesTest, DecodingNeverReservesMoreThanTheEnvelopeHolds) {
  SeededSequence sequence{2024, "mutated frames"};
  int refused = 0;
  for (const Bytes& original : test::sample_frames()) {
    for (int i = 0; i < mutations; ++i) {
      const Bytes frame = mutated(original, sequence);
      const std::size_t largest =
          largest_during([&] { refused += test::decode_any(frame) ? 0 : 1; });
      // Texts and numbers take at most eight times their bytes, objects grow as they are read.
      ASSERT_LE(largest, 8 * original.size() + 4096);
    }
  }
  EXPECT_GT(refused, 4 * mutations);
}

TEST(HostileFramesTest, AnEnvelopeFullOfEntriesStaysWithinTheLimits) {
  // The longest table whose bytes are all there: many more sites than allowed is refused after
  // reading.
  SetupReply reply = test::sample_setup();
  reply.sites.resize(max_setup_envelope_bytes / site_entry_bytes - 2, reply.sites[0]);
  const Bytes frame = encode_frame(MessageType::setup_reply, envelope_bytes(reply), {});
  const std::size_t largest =
      largest_during([&] { EXPECT_EQ(errc_of(test::decode_any(frame)), Errc::limit_exceeded); });
  EXPECT_LE(largest, 4 * max_setup_envelope_bytes);
  EXPECT_GE(largest, max_sites * sizeof(SiteEntry));  // allocations really are seen
}

/// Every mutation of the request gets a Reply or an error, and some get a Reply: changed ids or
/// ciphertext bytes are none of the server's business.
template <class Reply>
void expect_frames_for_mutations(const Bytes& request, SeededSequence sequence) {
  const ProductService& service = *world().service;
  int answered = 0;
  for (int i = 0; i < mutations; ++i) {
    const Bytes frame = mutated(request, sequence);
    SharedBytes reply;
    const std::size_t largest = largest_during([&] { reply = service.answer(frame); });
    ASSERT_LE(largest, std::size_t{1} << 20);
    const auto opened = open_frame(*reply);
    ASSERT_TRUE(opened);
    if (opened->type == Reply::message_type) {
      ASSERT_TRUE(decode<Reply>(*opened));
      ++answered;
    } else {
      ASSERT_TRUE(decode<ErrorReply>(*opened));
    }
  }
  EXPECT_GT(answered, 0);
  EXPECT_LT(answered, mutations / 2);
}

TEST(HostileFramesTest, TheServerAnswersEveryMutatedRequestWithAFrame) {
  const ProductRequest request{ids_of(world(), {0, LinearGroup::attention_out}), 48, 4};
  expect_frames_for_mutations<ProductReply>(encode(request, Bytes(request.body_bytes(), 0x5a)),
                                            {2025, "mutated requests"});
}

TEST(HostileFramesTest, TheServerAnswersEveryMutatedHintRequestWithAFrame) {
  const HintRequest request{{ids_of(world(), {0, LinearGroup::attention_out}), 1024, 4096}};
  expect_frames_for_mutations<HintReply>(encode(request), {2028, "mutated hint requests"});
}

TEST(HostileFramesTest, AServerOutOfMemorySaysSo) {
  const Bytes frame = with_zero_body({ids_of(world(), {0, LinearGroup::gate_up}), 48, 1024});
  allowed_allocation = 100'000;  // the answer takes 80·1024·2
  const SharedBytes reply = world().service->answer(frame);
  allowed_allocation = SIZE_MAX;
  EXPECT_EQ(envelope_of<ErrorReply>(reply).to_error().code, Errc::unavailable);
}

TEST(HostileFramesTest, AClientSurvivesEveryMutatedReply) {
  SeededSequence sequence{2026, "mutated replies"};
  const auto mutate = [&](std::size_t, const SharedBytes& reply) {
    return SharedBytes{mutated(Bytes(reply->begin(), reply->end()), sequence)};
  };
  Hospital h{world(), 1, {4, 4}, mutate};
  const Matrix x = random_matrix(48, 4, 1);
  int refused = 0;
  for (int i = 0; i < 300; ++i) {
    const std::size_t largest = largest_during([&] {
      refused += h.oracle.forward({0, LinearGroup::attention_out}, x) ? 0 : 1;
    });
    ASSERT_LE(largest, std::size_t{1} << 20);
  }
  EXPECT_GT(refused, 150);
}

TEST(HostileFramesTest, AClientSurvivesEveryMutatedSetup) {
  model::ModelLiteral literal = test::small_literal();
  literal.blocks = 1;
  const auto m = test::make_small_model("rlwe1024", literal);
  SeededSequence sequence{2027, "mutated setups"};
  const SharedBytes shared = m.service->setup().frame().value();
  const Bytes original(shared->begin(), shared->end());
  for (int i = 0; i < 200; ++i) {
    auto frame = std::make_shared<const Bytes>(mutated(original, sequence));
    const std::size_t largest = largest_during(
        [&] { static_cast<void>(setup_from(frame, m.params, m.config).has_value()); });
    ASSERT_LE(largest, original.size());  // an unharmed table makes the masks, nothing is copied
  }
}

}  // namespace
}  // namespace hippocrypt::protocol
