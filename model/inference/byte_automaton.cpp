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
  ++edges_;
}

void ByteGraph::skip(Node from, Node to) {
  nodes_[from].skips.push_back(to);
  ++edges_;
}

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
  seen_.resize(graph_.size());
  states_.push_back({{}, unreachable, std::vector<State>(alphabet_size, dead)});
  start_ = state_of(with_skips({ByteGraph::start}));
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
      edge.bytes == 0 ? waiting.push_front(edge.from) : waiting.push_back(edge.from);
    }
  }
}

/// All nodes that can be reached without a byte, and from which the end can; in order, each once.
ByteAutomaton::Nodes ByteAutomaton::with_skips(Nodes nodes) {
  Nodes out;
  while (!nodes.empty()) {
    const ByteGraph::Node node = nodes.back();
    nodes.pop_back();
    if (seen_[node] || to_end_[node] == unreachable) continue;
    seen_[node] = true;
    out.push_back(node);
    const auto& skips = graph_.nodes_[node].skips;
    nodes.insert(nodes.end(), skips.begin(), skips.end());
  }
  for (const ByteGraph::Node node : out) seen_[node] = false;
  std::sort(out.begin(), out.end());
  return out;
}

ByteAutomaton::State ByteAutomaton::state_of(Nodes nodes) {
  if (nodes.empty()) return dead;
  const auto found = index_.find(nodes);
  if (found != index_.end()) return found->second;
  if (states_.size() == max_states || state_nodes_ + nodes.size() > max_state_nodes) {
    is_full_ = true;
    return dead;
  }
  state_nodes_ += nodes.size();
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

std::uint8_t ByteAutomaton::byte_towards_end(State state) const {
  HIPPOCRYPT_CHECK(state != dead && !ends(state));
  std::uint8_t lowest = std::numeric_limits<std::uint8_t>::max();
  for (const ByteGraph::Node node : states_[state].nodes) {
    for (const auto& step : graph_.nodes_[node].steps) {
      if (to_end_[step.to] < states_[state].to_end) lowest = std::min(lowest, step.low);
    }
  }
  return lowest;
}

}  // namespace hippocrypt::model
