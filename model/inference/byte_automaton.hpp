#pragma once
// A regular language over bytes: built as an automaton with choices (Thompson 1968), read through
// one without (Rabin and Scott 1959), whose states are made when they are first met.

#include <cstdint>
#include <limits>
#include <map>
#include <string_view>
#include <vector>

namespace hippocrypt::model {

/// What texts are made of. Nodes are numbers; each call leads from one to another.
class ByteGraph {
 public:
  using Node = std::uint32_t;
  static constexpr Node start = 0;

  ByteGraph() : nodes_(1) {}
  Node add();
  /// One byte from `low` to `high`.
  void step(Node from, std::uint8_t low, std::uint8_t high, Node to);
  /// Nothing.
  void skip(Node from, Node to);
  /// The node behind `text`.
  Node text(Node from, std::string_view text);
  std::size_t size() const { return nodes_.size(); }
  /// Returns the number of steps and skips.
  std::size_t edges() const { return edges_; }

 private:
  friend class ByteAutomaton;
  struct Step {
    std::uint8_t low, high;
    Node to;
  };
  struct Choices {
    std::vector<Step> steps;
    std::vector<Node> skips;
  };
  std::vector<Choices> nodes_;
  std::size_t edges_ = 0;
};

/// Says of any beginning of a text whether it can still become one of the language. Not for several
/// threads at once.
class ByteAutomaton {
 public:
  using State = std::uint32_t;
  static constexpr State dead = 0;  ///< no text of the language begins like this
  static constexpr std::size_t max_states = 100'000;
  static constexpr std::size_t max_state_nodes = 8'000'000;  ///< over all states

  /// Texts end at `end`. If no text reaches it, start() is `dead`.
  ByteAutomaton(ByteGraph graph, ByteGraph::Node end);

  State start() const { return start_; }
  /// The state behind one more byte. Once the automaton is full, new states are `dead`.
  State next(State state, std::uint8_t byte);
  /// Returns whether a state was refused because of max_states or max_state_nodes.
  bool is_full() const { return is_full_; }
  /// Returns the lowest byte with which a shortest ending begins. `state` must be neither dead nor
  /// an end.
  std::uint8_t byte_towards_end(State state) const;
  /// Whether the text may end here.
  bool ends(State state) const { return states_[state].to_end == 0; }
  /// Bytes that are still missing at least.
  std::size_t bytes_to_end(State state) const { return states_[state].to_end; }

 private:
  using Nodes = std::vector<ByteGraph::Node>;
  struct Known {
    Nodes nodes;
    std::size_t to_end = std::numeric_limits<std::size_t>::max();
    std::vector<State> next;  ///< by byte; `unknown` until asked for
  };

  void measure(ByteGraph::Node end);
  Nodes with_skips(Nodes nodes);
  State state_of(Nodes nodes);

  ByteGraph graph_;
  std::vector<std::size_t> to_end_;  ///< by node
  std::vector<Known> states_;
  std::map<Nodes, State> index_;
  State start_ = dead;
  std::size_t state_nodes_ = 0;
  bool is_full_ = false;
  std::vector<bool> seen_;  ///< by node; all false between calls of with_skips
};

}  // namespace hippocrypt::model
