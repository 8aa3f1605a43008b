#include "clinical/heads/link_head.hpp"

#include <algorithm>

#include "clinical/extraction/mention_links.hpp"
#include "clinical/heads/head_loss.hpp"
#include "clinical/heads/link_pairs.hpp"
#include "task/config/assertion_outputs.hpp"

namespace hippocrypt::task {
namespace {

/// A word's target for a link has a bit for each candidate of the mention that begins with it.
/// This one says that the notes are not annotated for the link.
constexpr std::uint8_t unannotated_link = 255;
/// Beside the larger loss of whole mentions, links need this weight to share the clipping norm.
constexpr float link_loss_weight = 10;
constexpr double least_link_probability = 0.45;

/// Returns, for each row, an end that has this one row and the windows that its links reach.
std::vector<LinkEnd> row_ends(std::span<const std::uint8_t> marks) {
  std::vector<LinkEnd> rows(marks.size());
  for (std::size_t begin = 0, end = 1; begin < marks.size(); begin = end++) {
    while (end < marks.size() &&
           (marks[end] & (opens_window_mark | detail_mark)) != opens_window_mark)
      ++end;
    for (std::size_t row = begin; row < end; ++row) rows[row] = {row, row + 1, begin, end};
  }
  return rows;
}

/// Reads the marked mentions from the targets of the rows.
class TaggedEnds {
 public:
  TaggedEnds(const HeadLayout& layout, std::span<const std::uint8_t> targets)
      : layout_{layout}, targets_{targets} {
    for (std::size_t at = layout.targets(); at <= targets.size(); at += layout.targets())
      marks_.push_back(targets[at - 1]);
    rows_ = row_ends(marks_);
  }

  std::vector<LinkChoice> choices(std::size_t link) const {
    const LinkedKinds kinds = layout_.link_kinds.at(link);
    return link_choices(of_kinds(kinds.from), of_kinds(kinds.to), marks_);
  }

  /// Returns the place of the link's target among all targets.
  std::size_t target_of(std::size_t row, std::size_t link) const {
    return (row + 1) * layout_.targets() - 1 - layout_.links + link;
  }

 private:
  std::vector<LinkEnd> of_kinds(std::uint64_t kinds) const {
    std::vector<LinkEnd> ends;
    for (std::size_t kind = 0; kind < layout_.values; ++kind) {
      const auto tag = [&](std::size_t row) { return targets_[row * layout_.targets() + kind]; };
      for (std::size_t row = 0; (kinds >> kind & 1U) != 0 && row < rows_.size(); ++row) {
        if (tag(row) != begin_tag) continue;
        LinkEnd& own = ends.emplace_back(rows_[row]);
        while (own.end < own.window_end && tag(own.end) == inside_tag) ++own.end;
      }
    }
    return ends;
  }

  const HeadLayout& layout_;
  std::span<const std::uint8_t> targets_;
  std::vector<std::uint8_t> marks_;
  std::vector<LinkEnd> rows_;
};

template <class View>
View outputs_of_link(const HeadLayout& layout, std::size_t link, View logits) {
  return logits.columns(layout.first_link_output() + link * link_zones.size(), link_zones.size());
}

}  // namespace

std::map<std::string, std::size_t> set_link_targets(const TaskConfig& task,
                                                    AnnotatedValues annotated,
                                                    const WordWindows& cut,
                                                    std::span<const notes::Mention> mentions,
                                                    std::span<std::uint8_t> targets) {
  std::map<std::string, std::size_t> unlearned;
  if (task.links.empty()) return unlearned;
  const HeadLayout layout = head_layout(task);
  const std::vector<Word> words = cut.visible_words();
  const TaggedEnds tagged{layout, targets};
  for (std::size_t link = 0; const LinkType& type : link_types(task.links)) {
    std::set<std::pair<std::size_t, std::size_t>> linked;  // by the first rows of both ends
    std::size_t misfits = 0;
    for (const auto& [from, from_end, to, to_end] : marked_links(type, mentions, &misfits))
      linked.emplace(touched_words(words, {from, from_end}).begin,
                     touched_words(words, {to, to_end}).begin);
    auto left = linked;
    for (const LinkChoice& choice : tagged.choices(link)) {
      unsigned bits = 0;
      for (const LinkCandidate& one : choice.candidates) {
        left.erase({choice.from.begin, one.to.begin});
        bits |= linked.contains({choice.from.begin, one.to.begin}) ? 1U << one.slot : 0;
      }
      targets[tagged.target_of(choice.from.begin, link)] =
          static_cast<std::uint8_t>(std::min<unsigned>(bits, unannotated_link - 1));
    }
    for (std::size_t row = 0; row < words.size() && !is_annotated(annotated, task, type.name);
         ++row)
      targets[tagged.target_of(row, link)] = unannotated_link;
    if (misfits + left.size() > 0 && is_annotated(annotated, task, type.name))
      unlearned[type.name] = misfits + left.size();
    ++link;
  }
  return unlearned;
}

double link_loss(const HeadLayout& layout, std::span<const std::uint8_t> targets,
                 MatrixView logits) {
  if (layout.links == 0) return 0;
  const TaggedEnds tagged{layout, targets};
  double loss = 0;
  for (std::size_t link = 0; link < layout.links; ++link) {
    const MatrixView outputs = outputs_of_link(layout, link, logits);
    Matrix gradient{outputs.rows(), outputs.cols()};
    for (const LinkChoice& choice : tagged.choices(link)) {
      const unsigned bits = targets[tagged.target_of(choice.from.begin, link)];
      unsigned slots = 0;
      for (const LinkCandidate& one : choice.candidates) slots |= 1U << one.slot;
      // A step that draws some of a patient's windows may lack the other end.
      if (bits == unannotated_link || (layout.structure > 1 && (bits & ~slots) != 0)) continue;
      const LinkOdds odds = link_odds(choice, outputs);
      loss += odds.log_partition - (bits == 0 ? unlinked_score : 0);
      for (std::size_t c = 0; c < choice.candidates.size(); ++c) {
        const double is_linked = bits >> choice.candidates[c].slot & 1U;
        loss -= is_linked * odds.scores[c];
        add_pair_gradient(choice.from, choice.candidates[c].to,
                          link_loss_weight * static_cast<float>(odds.probabilities[c] - is_linked),
                          gradient.view());
      }
    }
    for (std::size_t row = 0; row < outputs.rows(); ++row)
      std::ranges::copy(gradient.row(row), outputs.row(row).begin());
  }
  return static_cast<double>(link_loss_weight) * loss;
}

void decide_links(const TaskConfig& task, const WordWindows& cut, ConstMatrixView logits,
                  double least_confidence, std::span<notes::Mention> mentions) {
  if (task.links.empty()) return;
  const HeadLayout layout = head_layout(task);
  const std::vector<Word> words = cut.visible_words();
  const std::vector<std::uint8_t> marks = cut.row_marks();
  const std::vector<LinkEnd> rows = row_ends(marks);
  for (notes::Mention& one : mentions) one.links.clear();
  for (std::size_t link = 0; const LinkType& type : link_types(task.links)) {
    std::vector<LinkEnd> from, to;
    for (std::size_t m = 0; m < mentions.size(); ++m) {
      const auto [begin, end] = touched_words(words, mentions[m].span());
      if (begin == end || mentions[m].confidence < least_confidence) continue;
      const LinkEnd& row = rows[begin];
      const LinkEnd own{begin, std::min(end, row.window_end), row.window_begin, row.window_end, m};
      if (type.leads_from(mentions[m].kind)) from.push_back(own);
      if (type.leads_to(mentions[m].kind)) to.push_back(own);
    }
    for (const LinkChoice& choice : link_choices(std::move(from), std::move(to), marks)) {
      const LinkOdds odds = link_odds(choice, outputs_of_link(layout, link, logits));
      for (std::size_t c = 0; c < choice.candidates.size(); ++c) {
        if (odds.probabilities[c] < least_link_probability) continue;
        const notes::Mention& other = mentions[choice.candidates[c].to.mention];
        mentions[choice.from.mention].links.push_back(
            {type.name, other.span(), other.kind, std::min(odds.probabilities[c], 1.0)});
      }
    }
    ++link;
  }
}

}  // namespace hippocrypt::task
