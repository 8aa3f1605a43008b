// Concurrent requests share batches and limits, and none changes another's result.

#include "app/inference/serve/note_queue.hpp"

#include <gtest/gtest.h>

#include <future>
#include <stdexcept>

#include "app/inference/serve/request_gate.hpp"

namespace hippocrypt::app::note_queue_test {

using Texts = std::vector<std::string>;

struct Echo {
  std::string text;
  bool is_incomplete = false;
};
using Echoes = Result<std::vector<Echo>>;

Echoes ask(NoteQueue& queue, const Texts& texts) {
  std::vector<notes::Note> input(texts.size());
  for (std::size_t i = 0; i < texts.size(); ++i) input[i].text = texts[i];
  HIPPOCRYPT_TRY(const auto results, queue.answer(input));
  std::vector<Echo> echoes;
  echoes.reserve(results.size());
  for (const NoteResult& one : results) echoes.push_back({one.note->text, one.is_incomplete()});
  return echoes;
}

/// Queues the requests in their order while the worker is busy, and records the batches.
std::vector<Echoes> ask_together(const std::vector<Texts>& requests, std::vector<Texts>& batches) {
  std::promise<void> is_busy, is_queued;
  const NoteQueue::Worker echo = [&](const NoteList& input) {
    Texts texts;
    for (const notes::Note* note : input) texts.push_back(note->text);
    if (texts.front() == "hold") {
      is_busy.set_value();
      is_queued.get_future().wait();
    } else {
      batches.push_back(texts);
    }
    std::vector<NoteResult> results;
    for (const notes::Note* note : input) {
      if (note->text == "fails") throw std::runtime_error{note->text};
      results.push_back({{.is_cut_short = note->text == "long"}, note});
    }
    return results;
  };
  NoteQueue queue{{echo}};
  const auto held = std::async(std::launch::async, ask, std::ref(queue), Texts{"hold"});
  is_busy.get_future().wait();
  std::vector<std::future<Echoes>> pending;
  for (const Texts& texts : requests) {
    const std::uint64_t before = queue.waiting_notes();
    pending.push_back(std::async(std::launch::async, ask, std::ref(queue), texts));
    while (queue.waiting_notes() == before) std::this_thread::yield();
  }
  is_queued.set_value();
  std::vector<Echoes> answers;
  answers.reserve(pending.size());
  for (auto& one : pending) answers.push_back(one.get());
  return answers;
}

TEST(NoteQueueTest, ASmallRequestSharesTheFirstBatchOfALargeOne) {
  std::vector<Texts> batches;
  const auto answers = ask_together({Texts(100, "large"), {"small"}}, batches);
  ASSERT_EQ(batches.size(), 4U);
  EXPECT_EQ(batches[0][1], "small");
  EXPECT_EQ(answers[0]->at(99).text, "large");
  EXPECT_EQ(answers[1]->at(0).text, "small");
}

TEST(NoteQueueTest, AFailureStaysWithItsRequestAndQuotesNoNote) {
  std::vector<Texts> batches;
  const auto answers = ask_together({{"fine"}, {"fails"}}, batches);
  EXPECT_TRUE(answers[0].has_value());
  ASSERT_FALSE(answers[1].has_value());
  EXPECT_EQ(answers[1].error().detail.find("fails"), std::string::npos);
}

TEST(NoteQueueTest, OnlyTheNoteThatWasCutShortIsIncomplete) {
  std::vector<Texts> batches;
  const auto answers = ask_together({{"fine"}, {"long"}}, batches);
  EXPECT_FALSE(answers[0]->at(0).is_incomplete);
  EXPECT_TRUE(answers[1]->at(0).is_incomplete);
}

TEST(RequestGateTest, BytesAreFreeAgainAfterTheirRequest) {
  RequestGate gate{2, 10};
  RequestGate::Ticket second{gate};
  {
    RequestGate::Ticket first{gate};
    EXPECT_TRUE(first.reserve(6));
    EXPECT_FALSE(second.reserve(5));
  }
  EXPECT_TRUE(second.reserve(10));
}

}  // namespace hippocrypt::app::note_queue_test
