#pragma once
// The outputs of the linear head that an encoder learns for a task. They are derived from [task]
// alone, so that every party builds the same head.

#include <array>
#include "task/config/annotated.hpp"
#include "task/config/links.hpp"

namespace hippocrypt::task {

enum class HeadKind : std::uint8_t {
  /// A row is a word. The outputs are O, and then those of each kind: B and I, which share a
  /// softmax with O, or those for whole mentions (task/config/mention_outputs.hpp). The outputs for
  /// assertions and links follow (task/config/assertion_outputs.hpp).
  tags,
  /// A row is a case. The labels of a field share a softmax, or each has a sigmoid.
  labels
};

/// Has a bit for each kind at either end of a link.
struct LinkedKinds {
  std::uint64_t from = 0, to = 0;

  bool operator==(const LinkedKinds&) const = default;
};

struct HeadLayout {
  HeadKind kind = HeadKind::tags;
  std::size_t values = 0;  ///< kinds or labels; a row has one target for each
  std::size_t assertions = 0;
  Tagging tagging = Tagging::words;
  std::size_t links = 0;
  std::array<LinkedKinds, most_links> link_kinds = {};
  std::uint32_t structure = 1;
  std::size_t negation = 0;  ///< the number of "absent" among the assertions, or else their count

  bool has_tags() const { return kind == HeadKind::tags; }
  bool scores_mentions() const { return tagging == Tagging::mentions; }
  std::size_t first_assertion_output() const;
  std::size_t first_link_output() const;
  std::size_t outputs() const;
  /// Returns the number of a row's targets.
  std::size_t targets() const;
  bool operator==(const HeadLayout&) const = default;
};

/// Returns whether a head can answer the task. The functions below require it.
bool takes_head(const TaskConfig& task);

HeadLayout head_layout(const TaskConfig& task);

/// Returns "O", "B-KIND", "I-KIND" and so on, or the labels.
std::vector<std::string> head_output_names(const TaskConfig& task);

/// Returns, for each output, whether notes with these annotations teach it. None teach O.
std::vector<bool> taught_outputs(const TaskConfig& task, AnnotatedValues annotated);

/// Returns the biases of an untrained head, whose weights are 0.
std::vector<float> initial_head_biases(const TaskConfig& task);

}  // namespace hippocrypt::task
