// Adds a metric: the median perplexity of held-out notes, before and after training.

#include <algorithm>
#include <hippocrypt/hippocrypt.hpp>
#include <iostream>

namespace hc = hippocrypt;

class MedianPerplexity : public hc::Metric {
 public:
  std::string name() const override { return "median_perplexity"; }

  hc::Result<double> evaluate(hc::Model& model, std::span<const hc::Note> heldout) override {
    if (heldout.empty()) return hc::Error{hc::Errc::not_found, "no note is held out"};
    std::vector<double> values;
    for (const hc::Note& note : heldout.first(std::min<std::size_t>(heldout.size(), 15))) {
      HIPPOCRYPT_TRY(const auto score, model.score(note.text));
      values.push_back(score.perplexity());
    }
    std::sort(values.begin(), values.end());
    return values[values.size() / 2];
  }
};

// The values are not differentially private. They stay at the hospital, as events of its run.
void print_event(const hc::Event& event) {
  if (const auto* metric = std::get_if<hc::events::MetricValue>(&event)) {
    std::cout << metric->hospital << ": " << metric->name << " after " << metric->round
              << " rounds: " << metric->value << '\n';
  } else if (const auto* warning = std::get_if<hc::events::Warning>(&event)) {
    std::cerr << "warning: " << warning->message() << '\n';
  }
}

hc::Status run_example() {
  HIPPOCRYPT_TRY(
      const auto config,
      hc::Config::load("train_one_hospital", {"run.rounds=2", "encryption.oracle=plain-int8"}));
  HIPPOCRYPT_TRY_VOID(hc::train(
      config, {.on_event = print_event, .metrics = {std::make_shared<MedianPerplexity>()}}));
  return {};
}

int main() {
  const hc::Status status = run_example();
  if (!status) std::cerr << "error: " << status.error().detail << '\n';
  return status ? 0 : 1;
}
