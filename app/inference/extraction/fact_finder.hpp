#pragma once
// A model that writes down the facts of notes, many notes side by side.

#include <atomic>
#include <cstddef>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "app/common/progress_listener.hpp"
#include "app/inference/model_session.hpp"
#include "hippocrypt/result.hpp"
#include "model/inference/many_prompts.hpp"
#include "notes/facts.hpp"

namespace hippocrypt::app {

/// A text and the question behind it. Only the text may be divided where the model cannot take
/// both; it may be empty.
struct FactQuestion {
  std::string text;
  std::string question{notes::facts_question};
};

/// The question that a prompt of a training file asks.
FactQuestion question_of(const std::string& prompt);

struct FactAnswer {
  std::vector<notes::Fact> facts;
  /// Into which the text was divided; 0: nothing could be asked, as the question alone is too long.
  std::size_t parts = 1;
};

class FactFinder {
 public:
  static constexpr std::size_t at_once = 256;  ///< questions for one call of find

  struct Options {
    std::vector<std::string> kinds;  ///< of the facts, in any order
    std::size_t batch = 32;          ///< texts side by side, at most
  };

  /// `session` must outlive it. Errors: those of json_automaton.
  static Result<std::unique_ptr<FactFinder>> create(ModelSession& session, const Options& options);

  /// One answer for each question; each advances `progress` by one. Errors: cancelled (by `stop`);
  /// those of answer_prompts.
  Result<std::vector<FactAnswer>> find(std::span<const FactQuestion> questions,
                                       ProgressListener& progress, const std::atomic<bool>& stop);

 private:
  struct Part {
    std::size_t question;
    std::vector<std::uint32_t> prompt;
  };

  FactFinder(ModelSession& session, const Options& options, model::ByteAutomaton automaton);
  Status divide(const std::string& text, const FactQuestion& question, std::size_t index,
                std::vector<Part>& parts) const;

  ModelSession& session_;
  Options options_;
  std::size_t longest_prompt_;
  model::Decoder decoder_;
  model::TokenFilter filter_;
};

}  // namespace hippocrypt::app
