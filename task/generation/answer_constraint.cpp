#include "task/generation/answer_constraint.hpp"

#include "task/config/answer_grammar.hpp"

namespace hippocrypt::task {
namespace {

using AnswerNode = model::ByteGraph::Node;

/// Adds the ways through a field, and returns the node behind them.
AnswerNode add_answer_field(const AnswerForm& form, std::size_t place, AnswerNode from,
                            model::ByteGraph& graph) {
  const AnswerField& field = form.fields()[place];
  const AnswerNode to = graph.add();
  graph.skip(from, to);
  for (const AnswerValue& value : field.values) graph.skip(graph.text(from, value.name), to);
  if (!field.values.empty()) return to;
  const std::uint8_t barred = barred_character(form, place);
  if (barred > 0) graph.step(to, 0, static_cast<std::uint8_t>(barred - 1), to);
  graph.step(to, static_cast<std::uint8_t>(barred + 1), 0xFF, to);
  return to;
}

}  // namespace

model::ByteAutomaton answer_automaton(const AnswerForm& form) {
  model::ByteGraph graph;
  const AnswerNode begin = graph.text(model::ByteGraph::start, " "), end = graph.add();
  graph.skip(model::ByteGraph::start, begin);
  graph.skip(begin, end);  // An answer whose fields are all blank is learned as an empty one.
  AnswerNode node = graph.text(begin, form.opening());
  for (std::size_t i = 0; i < form.fields().size(); ++i) {
    const AnswerField& field = form.fields()[i];
    node = add_answer_field(form, i, node, graph);
    graph.skip(graph.text(node, form.ending_after(i)), end);
    if (i + 1 < form.fields().size()) node = graph.text(node, field.after);
  }
  return {std::move(graph), end};
}

}  // namespace hippocrypt::task
