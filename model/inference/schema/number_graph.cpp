#include "model/inference/schema/number_graph.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <cmath>
#include <map>
#include <numeric>
#include <string>

namespace hippocrypt::model::schemas {
namespace {

/// A number times a power of ten.
using Scaled = __int128;

constexpr int usual_digits = 15;  ///< A double keeps every integer of this length.
constexpr int widest_integer_digits = 20;
/// Multiples of 1/16 with this many digits before the point are exact doubles.
constexpr int stepped_digits = 12;
constexpr std::int64_t sixteenths = 16;
constexpr std::int64_t max_step = 1'000'000;

Scaled power_of_ten(int exponent) {
  Scaled power = 1;
  for (int i = 0; i < exponent; ++i) power *= 10;
  return power;
}

/// Returns the least integer that `bound` admits, clamped far beyond what is written.
Scaled least_integer(const NumberBound& bound) {
  const long double value = std::clamp(bound.value, -1e30L, 1e30L);
  return bound.is_exclusive ? static_cast<Scaled>(std::floor(value)) + 1
                            : static_cast<Scaled>(std::ceil(value));
}

/// Returns the least number with `decimals` places that `bound` admits. Validators round a text to
/// a double, so the bound is the shortest decimal of the least double that is admitted.
Scaled least_decimal(const NumberBound& bound, int decimals) {
  auto least = static_cast<double>(std::clamp(bound.value, -1e16L, 1e16L));
  if (bound.is_exclusive) least = std::nextafter(least, 1e17);
  std::array<char, 32> text{};  // such as "1.25e-03", and zero bytes
  std::to_chars(text.data(), &text.back(), std::abs(least), std::chars_format::scientific);
  const std::string_view spelled{text.data()};
  Scaled magnitude = 0;
  int exponent = decimals + 1 + std::stoi(std::string{spelled.substr(spelled.find('e') + 1)});
  for (const char digit : spelled.substr(0, spelled.find('e'))) {
    if (digit == '.') continue;
    magnitude = magnitude * 10 + (digit - '0');
    --exponent;
  }
  if (least < 0) magnitude = -magnitude;
  if (exponent >= 0) return magnitude * power_of_ten(exponent);
  const Scaled divisor = power_of_ten(std::min(-exponent, 30));
  return magnitude / divisor + (magnitude % divisor > 0 ? 1 : 0);
}

/// Spells the multiples of `modulus` in a range, in units of the last of `decimals` places. A state
/// records whether the digits so far equal those of each bound, and their remainder.
class DigitSpeller {
 public:
  DigitSpeller(ByteGraph& graph, ByteGraph::Node end, int decimals, std::int64_t modulus,
               Budget& budget)
      : graph_{graph}, end_{end}, decimals_{decimals}, modulus_{modulus}, budget_{budget} {}

  void add(ByteGraph::Node from, Scaled low, Scaled high) {
    add_magnitudes(from, std::max<Scaled>(low, 0), high);
    if (low < 0) add_magnitudes(graph_.text(from, "-"), std::max<Scaled>(-high, 1), -low);
  }

 private:
  void add_magnitudes(ByteGraph::Node from, Scaled low, Scaled high) {
    for (int size = decimals_ + 1;; ++size) {
      const Scaled first = std::max(low, size == decimals_ + 1 ? 0 : power_of_ten(size - 1));
      const Scaled last = std::min(high, power_of_ten(size) - 1);
      if (first > high) return;
      if (first > last) continue;
      low_ = fmt::format("{:0{}}", first, size);
      high_ = fmt::format("{:0{}}", last, size);
      graph_.skip(from, state(size, true, true, 0));
    }
  }

  /// Returns the node from which at most `left` more digits follow; that bounds the recursion.
  ByteGraph::Node state(int left, bool is_at_low, bool is_at_high, std::int64_t remainder) {
    const std::size_t place = low_.size() - static_cast<std::size_t>(left);
    is_at_low = is_at_low && low_.find_first_not_of('0', place) != std::string::npos;
    is_at_high = is_at_high && high_.find_first_not_of('9', place) != std::string::npos;
    const bool is_free = !is_at_low && !is_at_high;
    if (const auto found = free_.find({left, remainder}); is_free && found != free_.end()) {
      return found->second;
    }
    const ByteGraph::Node node = graph_.add();
    if (is_free) free_[{left, remainder}] = node;
    if (left <= decimals_ && !is_at_low && remainder * power_of_ten(left) % modulus_ == 0) {
      graph_.skip(node, end_);
    }
    if (left == 0 || !budget_.holds(graph_)) return node;
    const ByteGraph::Node digit_node = left == decimals_ ? graph_.text(node, ".") : node;
    const char lowest = is_at_low ? low_[place] : '0', highest = is_at_high ? high_[place] : '9';
    for (char digit = lowest; digit <= highest; ++digit) {
      const ByteGraph::Node to =
          state(left - 1, is_at_low && digit == lowest, is_at_high && digit == highest,
                (remainder * 10 + (digit - '0')) % modulus_);
      const auto byte = static_cast<std::uint8_t>(digit);
      graph_.step(digit_node, byte, byte, to);
    }
    return node;
  }

  ByteGraph& graph_;
  ByteGraph::Node end_;
  int decimals_;
  std::int64_t modulus_;
  Budget& budget_;
  std::string low_, high_;  ///< of the same length
  std::map<std::pair<int, std::int64_t>, ByteGraph::Node> free_;
};

/// Returns the common multiple of `steps` in sixteenths. Validators divide doubles, and so reject
/// 0.3 as a multiple of 0.1; only binary fractions are safe.
std::int64_t common_step(const std::vector<double>& steps, bool are_integers, Budget& budget) {
  std::int64_t common = are_integers ? sixteenths : 1;
  for (const double step : steps) {
    const double scaled = step * sixteenths;
    const bool is_exact = scaled == std::floor(scaled) && step <= max_step;
    if (is_exact) common = std::lcm(common, static_cast<std::int64_t>(scaled));
    if (is_exact && common <= max_step * sixteenths) continue;
    budget.refuse("multipleOf", fmt::format(" for {}; remove it, or use a small whole number or a "
                                            "binary fraction such as 0.5",
                                            step));
    return sixteenths;
  }
  return common;
}

void add_integers(ByteGraph& graph, ByteGraph::Node from, ByteGraph::Node end,
                  const NumberRange& range, std::int64_t step, Budget& budget) {
  Scaled low = least_integer(range.of_number), high = -least_integer(range.of_negation);
  const Scaled usual = power_of_ten(usual_digits) - 1;
  const Scaled widest = power_of_ten(widest_integer_digits) - 1;
  if (std::isinf(range.of_negation.value)) high = low < usual ? usual : widest;
  if (std::isinf(range.of_number.value)) low = high > -usual ? -usual : -widest;
  DigitSpeller{graph, end, 0, step, budget}.add(from, std::max(low, -widest),
                                                std::min(high, widest));
}

/// Adds an exponent of up to two digits, which cannot overflow a double.
void add_exponent(ByteGraph& graph, ByteGraph::Node from, ByteGraph::Node end) {
  const ByteGraph::Node letter = graph.text(from, "e"), digits = graph.add(), second = graph.add();
  graph.skip(letter, digits);
  graph.skip(graph.text(letter, "-"), digits);
  graph.step(digits, '0', '9', second);
  graph.step(second, '0', '9', end);
  graph.skip(second, end);
}

}  // namespace

ByteGraph::Node add_numbers(ByteGraph& graph, ByteGraph::Node from, const NumberRange& range,
                            bool are_integers, Budget& budget) {
  const bool has_steps = !range.steps.empty();
  const std::int64_t step = common_step(range.steps, are_integers, budget);
  const ByteGraph::Node digits_end = graph.add(), end = graph.add();
  graph.skip(digits_end, end);
  add_integers(graph, from, digits_end, range, std::lcm(step, sixteenths) / sixteenths, budget);
  if (step % sixteenths == 0) return end;
  int decimals = has_steps ? 1 : usual_digits;
  while (step * power_of_ten(decimals) % sixteenths != 0) ++decimals;
  const Scaled modulus = has_steps ? step * power_of_ten(decimals) / sixteenths : 1;
  const Scaled widest = power_of_ten((has_steps ? stepped_digits : usual_digits) + decimals) - 1;
  DigitSpeller{graph, digits_end, decimals, static_cast<std::int64_t>(modulus), budget}.add(
      from, std::max(least_decimal(range.of_number, decimals), -widest),
      std::min(-least_decimal(range.of_negation, decimals), widest));
  if (!has_steps && std::isinf(range.of_number.value) && std::isinf(range.of_negation.value)) {
    add_exponent(graph, digits_end, end);
  }
  return end;
}

}  // namespace hippocrypt::model::schemas
