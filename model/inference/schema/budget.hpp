#pragma once
// Limits the time and memory that one schema may take, and keeps its first error.

#include <cstddef>
#include <optional>
#include <string>
#include <utility>

#include "hippocrypt/result.hpp"
#include "model/inference/byte_automaton.hpp"

namespace hippocrypt::model::schemas {

/// Every loop of the compiler asks the budget, so all of them end soon after an error. What a
/// function returns after an error is well formed but has no meaning.
class Budget {
 public:
  static constexpr std::size_t max_work = 30'000'000;  ///< in units of about one comparison
  static constexpr std::size_t max_nodes = 1'000'000;
  static constexpr std::size_t max_edges = 3'000'000;

  void fail(Errc code, const std::string& detail) {
    if (!error_) error_ = Error{code, place_.empty() ? detail : detail + " (in " + place_ + ")"};
  }
  /// Refuses a keyword by name.
  void refuse(const std::string& keyword, const std::string& remedy) {
    fail(Errc::unsupported, "'" + keyword + "' cannot be enforced during generation" + remedy);
  }
  /// Returns whether the work may continue.
  bool spend(std::size_t work) {
    work_ += work;
    return require(work_ <= max_work);
  }
  /// Returns whether `graph` may grow further.
  bool holds(const ByteGraph& graph) {
    return require(graph.size() <= max_nodes && graph.edges() <= max_edges) && spend(1);
  }
  /// Fails unless a size is within its limit, and returns whether the work may continue.
  bool require(bool is_within_limit) {
    if (!is_within_limit && !error_) {
      fail(Errc::limit_exceeded, "the schema is too large; lower or remove its counts and lengths");
    }
    return !error_;
  }

  /// Sets the place that errors name, and returns the previous one.
  std::string enter(std::string place) { return std::exchange(place_, std::move(place)); }
  const std::optional<Error>& error() const { return error_; }

 private:
  std::size_t work_ = 0;
  std::string place_;
  std::optional<Error> error_;
};

/// Says how often something may occur.
struct Count {
  std::size_t least = 0;
  std::optional<std::size_t> most = {};

  bool has(std::size_t count) const { return count >= least && (!most || count <= *most); }
  bool is_below(const Count& other) const { return most && *most < other.least; }
};

}  // namespace hippocrypt::model::schemas
