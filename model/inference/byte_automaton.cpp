#include "model/inference/byte_automaton.hpp"

#include <algorithm>
#include <deque>

#include "hippocrypt/check.hpp"

namespace hippocrypt::model {
namespace {

constexpr ByteAutomaton::State unknown = std::numeric_limits<ByteAutomaton::State>::max();
constexpr std::size_t unreachable = std::numeric_limits<std::size_t>::max();
constexpr std::size_t alphabet_size = 256;

}  // namespace

ByteGraph::Node ByteGraph::add() {
  nodes_.emplace_back();
  return static_cast<Node>(nodes_.size() - 1);
}

void ByteGraph::step(Node from, std::uint8_t low, std::uint8_t high, Node to) {
  nodes_[from].steps.push_back({low, high, to});
}

void ByteGraph::skip(Node from, Node to) { nodes_[from].skips.push_back(to); }

ByteGraph::Node ByteGraph::text(Node from, std::string_view text) {
  for (const char c : text) {
    const Node to = add();
    step(from, static_cast<std::uint8_t>(c), static_cast<std::uint8_t>(c), to);
    from = to;
  }
  return from;
}

ByteAutomaton::ByteAutomaton(ByteGraph graph, ByteGraph::Node end) : graph_{std::move(graph)} {
  measure(end);
  states_.push_back({{}, unreachable, std::vector<State>(alphabet_size, dead)});
  start_ = state_of(with_skips({ByteGraph::start}));
  HIPPOCRYPT_CHECK(start_ != dead);
}

/// Breadth first from the end, against the direction of the graph; skips cost nothing.
void ByteAutomaton::measure(ByteGraph::Node end) {
  struct Back {
    ByteGraph::Node from;
    std::size_t bytes;
  };
  std::vector<std::vector<Back>> back(graph_.size());
  for (ByteGraph::Node from = 0; from < graph_.size(); ++from) {
    for (const auto& step : graph_.nodes_[from].steps) back[step.to].push_back({from, 1});
    for (const ByteGraph::Node to : graph_.nodes_[from].skips) back[to].push_back({from, 0});
  }
  to_end_.assign(graph_.size(), unreachable);
  to_end_[end] = 0;
  std::deque<ByteGraph::Node> waiting{end};
  while (!waiting.empty()) {
    const ByteGraph::Node to = waiting.front();
    waiting.pop_front();
    for (const Back& edge : back[to]) {
      const std::size_t distance = to_end_[to] + edge.bytes;
      if (distance >= to_end_[edge.from]) continue;
      to_end_[edge.from] = distance;
      most_to_end_ = std::max(most_to_end_, distance);
      edge.bytes == 0 ? waiting.push_front(edge.from) : waiting.push_back(edge.from);
    }
  }
}

/// All nodes that can be reached without a byte, and from which the end can; in order, each once.
ByteAutomaton::Nodes ByteAutomaton::with_skips(Nodes nodes) const {
  std::vector<bool> seen(graph_.size());
  Nodes out;
  while (!nodes.empty()) {
    const ByteGraph::Node node = nodes.back();
    nodes.pop_back();
    if (seen[node] || to_end_[node] == unreachable) continue;
    seen[node] = true;
    out.push_back(node);
    const auto& skips = graph_.nodes_[node].skips;
    nodes.insert(nodes.end(), skips.begin(), skips.end());
  }
  std::sort(out.begin(), out.end());
  return out;
}

ByteAutomaton::State ByteAutomaton::state_of(Nodes nodes) {
  if (nodes.empty()) return dead;
  const auto found = index_.find(nodes);
  if (found != index_.end()) return found->second;
  if (states_.size() == max_states) return dead;
  Known known{nodes, unreachable, std::vector<State>(alphabet_size, unknown)};
  for (const ByteGraph::Node node : nodes) known.to_end = std::min(known.to_end, to_end_[node]);
  states_.push_back(std::move(known));
  const auto state = static_cast<State>(states_.size() - 1);
  index_.emplace(std::move(nodes), state);
  return state;
}

ByteAutomaton::State ByteAutomaton::next(State state, std::uint8_t byte) {
  const State cached = states_[state].next[byte];
  if (cached != unknown) return cached;
  Nodes reached;
  for (const ByteGraph::Node node : states_[state].nodes) {
    for (const auto& step : graph_.nodes_[node].steps) {
      if (step.low <= byte && byte <= step.high) reached.push_back(step.to);
    }
  }
  const State to = state_of(with_skips(std::move(reached)));
  states_[state].next[byte] = to;
  return to;
}

}  // namespace hippocrypt::model
