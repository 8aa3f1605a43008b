#include "clinical/classification/label_scorer.hpp"

#include <algorithm>
#include <cmath>
#include <limits>
#include <utility>
#include "task/generation/answer_text.hpp"

namespace hippocrypt::task {
namespace {

/// Sequences join a pass until it has so many tokens, which bounds its memory.
constexpr std::size_t label_pass_tokens = 1024;

/// Returns the softmax over the `allowed` tokens in one column of logits.
Result<std::vector<double>> shares_among(const Matrix& logits, std::size_t column,
                                         const TokenIds& allowed) {
  std::vector<double> shares;
  double top = -std::numeric_limits<double>::infinity(), sum = 0.0;
  for (const std::uint32_t token : allowed) {
    if (token >= logits.rows() || !std::isfinite(logits(token, column))) {
      return Error{Errc::out_of_range,
                   "the model gives no number for a label; its training has diverged, or the "
                   "tokenizer is another model's"};
    }
    top = std::max(top, shares.emplace_back(static_cast<double>(logits(token, column))));
  }
  for (double& share : shares) {
    share = std::exp(share - top);
    sum += share;
  }
  for (double& share : shares) share /= sum;
  return shares;
}

}  // namespace

/// Holds the sequences under way: what the model has read of each, and what it reads next.
class LabelScorer::Sequences {
 public:
  Sequences(const model::Decoder& decoder, std::span<const TokenIds> prompts,
            std::vector<model::KvCache> caches, const std::atomic<bool>& stop)
      : decoder_{decoder}, prompts_{prompts}, caches_{std::move(caches)}, stop_{stop} {
    for (std::size_t i = 0; i < prompts.size(); ++i) {
      const auto rest = std::span{prompts[i]}.subspan(caches_[i].tokens());
      unread_.emplace_back(rest.begin(), rest.end());
    }
  }

  void append(std::size_t i, const TokenIds& tokens) {
    unread_[i].insert(unread_[i].end(), tokens.begin(), tokens.end());
  }
  /// Returns the number of tokens that were read behind a prompt.
  std::size_t answered(std::size_t i) const { return caches_[i].tokens() - prompts_[i].size(); }
  /// Forgets all but the first `tokens` of them.
  void keep(std::size_t i, std::size_t tokens) { caches_[i].truncate(prompts_[i].size() + tokens); }

  void store_prompts() const {
    for (std::size_t i = 0; i < caches_.size(); ++i) decoder_.store_prompt(caches_[i], prompts_[i]);
  }

  /// Reads what was appended, and returns how likely each of `allowed` is to follow.
  Result<Probabilities> read(const TokenIds& allowed) {
    Probabilities shares;
    while (shares.size() < caches_.size()) {
      if (stop_.load()) return Error{Errc::cancelled, "stopped before the last note"};
      std::vector<model::Continuation> next;
      for (std::size_t i = shares.size(), tokens = 0;
           i < caches_.size() && tokens < label_pass_tokens; ++i) {
        next.push_back({&caches_[i], unread_[i]});
        tokens += unread_[i].size();
      }
      HIPPOCRYPT_TRY(const Matrix logits, decoder_.advance(next));
      for (std::size_t column = 0; column < next.size(); ++column) {
        HIPPOCRYPT_TRY(auto own, shares_among(logits, column, allowed));
        shares.push_back(std::move(own));
      }
    }
    for (TokenIds& tokens : unread_) tokens.clear();
    return shares;
  }

 private:
  const model::Decoder& decoder_;
  std::span<const TokenIds> prompts_;
  std::vector<model::KvCache> caches_;
  std::vector<TokenIds> unread_;
  const std::atomic<bool>& stop_;
};

Result<LabelScorer> LabelScorer::create(const TaskModel& session, const TaskConfig& task) {
  const model::ModelBundle& bundle = session.bundle();
  LabelScorer scorer{session.config()};
  scorer.labels_ = task.labels.size();
  std::vector<std::string> names{"yes", "no"};
  if (!task.multi_label) names = task.label_names.empty() ? task.labels : task.label_names;
  std::vector<TokenIds> answers;
  for (std::size_t i = 0; i < names.size(); ++i) {
    const std::string reply{i == 0 ? yes_answer : no_answer};
    HIPPOCRYPT_TRY(TokenIds answer,
                   bundle.tokenizer.encode(task.multi_label ? reply : label_answer(task, i)));
    if (!task.multi_label && bundle.special.eos) {
      answer.push_back(static_cast<std::uint32_t>(*bundle.special.eos));
    }
    answers.push_back(std::move(answer));
  }
  HIPPOCRYPT_TRY(scorer.branches_, label_branches(answers, names));
  if (!task.multi_label) {
    for (const LabelBranch& branch : scorer.branches_) {
      scorer.answer_tokens_ = std::max(scorer.answer_tokens_, branch.kept + branch.path.size());
    }
    return scorer;
  }
  const TokenIds& common = scorer.branches_.front().path;
  for (std::size_t i = 0; i < scorer.replies_.size(); ++i) {
    scorer.replies_[i].assign(answers[i].begin() + std::ssize(common), answers[i].end());
  }
  for (std::size_t i = 0; i < task.labels.size(); ++i) {
    HIPPOCRYPT_TRY(TokenIds question, bundle.tokenizer.encode(label_question(task, i)));
    scorer.answer_tokens_ += question.size() + std::max(answers[0].size(), answers[1].size());
    question.insert(question.end(), common.begin(), common.end());
    scorer.questions_.push_back(std::move(question));
  }
  return scorer;
}

Status LabelScorer::choose_one(Sequences& sequences, Probabilities& labels) const {
  for (const LabelBranch& branch : branches_) {
    for (std::size_t i = 0; i < labels.size(); ++i) {
      if (&branch != &branches_.front()) sequences.keep(i, branch.kept);
      sequences.append(i, branch.path);
    }
    HIPPOCRYPT_TRY(const Probabilities shares, sequences.read(branch.next));
    for (std::size_t i = 0; i < labels.size(); ++i) {
      for (std::size_t token = 0; token < branch.next.size(); ++token) {
        for (const std::size_t label : branch.labels[token]) labels[i][label] *= shares[i][token];
      }
    }
  }
  return {};
}

Status LabelScorer::ask_each(Sequences& sequences, Probabilities& labels) const {
  const std::size_t longest = std::max(replies_[0].size(), replies_[1].size());
  for (std::size_t label = 0; label < labels_; ++label) {
    for (std::size_t i = 0; i < labels.size(); ++i) sequences.append(i, questions_[label]);
    HIPPOCRYPT_TRY(const Probabilities shares, sequences.read(branches_.front().next));
    std::vector<std::size_t> ends;
    for (std::size_t i = 0; i < labels.size(); ++i) {
      labels[i][label] = shares[i][0];
      TokenIds reply = replies_[shares[i][0] > 0.5 ? 0 : 1];
      ends.push_back(sequences.answered(i) + reply.size());
      reply.resize(longest);
      sequences.append(i, reply);
    }
    if (replies_[0].size() == replies_[1].size() || label + 1 == labels_) continue;
    // The length of a reply would show it to a blind server, so it is read padded and then cut.
    HIPPOCRYPT_TRY_VOID(sequences.read({}));
    for (std::size_t i = 0; i < labels.size(); ++i) sequences.keep(i, ends[i]);
  }
  return {};
}

Result<LabelScorer::Probabilities> LabelScorer::score(const model::Decoder& decoder,
                                                      std::span<const TokenIds> prompts,
                                                      const std::atomic<bool>& stop) const {
  std::vector<model::KvCache> caches;
  for (const TokenIds& prompt : prompts) {
    HIPPOCRYPT_TRY(auto cache, model::KvCache::create(*config_, prompt.size() + answer_tokens_,
                                                      std::uint64_t{4} << 30));
    HIPPOCRYPT_TRY_VOID(decoder.skip_prefix(cache, prompt));
    HIPPOCRYPT_TRY_VOID(decoder.activate(cache, prompt));
    decoder.restore_prompt(cache, prompt);
    caches.push_back(std::move(cache));
  }
  Sequences sequences{decoder, prompts, std::move(caches), stop};
  Probabilities labels(prompts.size(), std::vector<double>(labels_, 1.0));
  HIPPOCRYPT_TRY_VOID(questions_.empty() ? choose_one(sequences, labels)
                                         : ask_each(sequences, labels));
  sequences.store_prompts();
  return labels;
}

}  // namespace hippocrypt::task
