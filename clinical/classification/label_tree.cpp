#include "clinical/classification/label_tree.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <utility>

#include "base/utf8.hpp"
#include "hippocrypt/check.hpp"

namespace hippocrypt::task {

Result<std::vector<LabelBranch>> label_branches(std::span<const TokenIds> sequences,
                                                std::span<const std::string> names) {
  HIPPOCRYPT_CHECK(sequences.size() > 1 && names.size() == sequences.size());
  struct Subtree {
    std::size_t kept = 0;
    std::vector<std::size_t> labels;
  };
  std::vector<Subtree> open{{0, std::vector<std::size_t>(sequences.size())}};
  std::iota(open.front().labels.begin(), open.front().labels.end(), std::size_t{0});
  std::vector<LabelBranch> branches;
  while (!open.empty()) {
    const Subtree tree = std::move(open.back());
    open.pop_back();
    LabelBranch branch{tree.kept};
    for (std::size_t depth = tree.kept; branch.next.size() < 2; ++depth) {
      if (!branch.next.empty()) branch.path.push_back(branch.next.front());
      branch.next.clear();
      branch.labels.clear();
      for (const std::size_t label : tree.labels) {
        if (sequences[label].size() == depth) {
          const std::size_t other = tree.labels[label == tree.labels[0] ? 1 : 0];
          return Error{Errc::invalid_config,
                       fmt::format("this model's tokens cannot tell '{}' from '{}'; give the "
                                   "labels other names",
                                   shown(names[label]), shown(names[other]))};
        }
        const std::uint32_t token = sequences[label][depth];
        const auto at =
            static_cast<std::size_t>(std::ranges::find(branch.next, token) - branch.next.begin());
        if (at == branch.next.size()) {
          branch.next.push_back(token);
          branch.labels.emplace_back();
        }
        branch.labels[at].push_back(label);
      }
    }
    for (const std::vector<std::size_t>& labels : branch.labels) {
      if (labels.size() > 1) open.push_back({branch.kept + branch.path.size(), labels});
    }
    branches.push_back(std::move(branch));
  }
  return branches;
}

}  // namespace hippocrypt::task
