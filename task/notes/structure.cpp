#include "task/notes/structure.hpp"

#include <algorithm>

#include "base/trim.hpp"
#include "task/notes/full_stops.hpp"
#include "task/notes/line_breaks.hpp"
#include "task/notes/note_lines.hpp"
#include "task/notes/sentence_marks.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

constexpr std::size_t most_title_words = 6;

bool is_usual_title(std::string_view text) {
  constexpr std::string_view titles =
      "|allergies|assessment|assessment and plan|chief complaint|current medications|denies"
      "|diagnoses|family history|findings|history of present illness|impression|medications"
      "|past medical history|physical examination|plan|review of systems|social history|";
  return titles.find('|' + lower(without_outer_spaces(text, "*:")) + '|') != titles.npos;
}

/// Returns a title without its emphasis, its colon, and the space that French puts before that.
std::string_view bare_title(std::string_view title) {
  constexpr std::string_view narrow_space = "\u202f";
  title = trim_spaces(without_outer_spaces(title, "*:"));
  return title.substr(0, title.size() - (title.ends_with(narrow_space) ? narrow_space.size() : 0));
}

bool names_detail(std::string_view label) {
  constexpr std::string_view details =
      "amount directions dosage dose dosierung dosis duration form frecuencia frequency indication "
      "instructions pauta posologie quantity result route schedule sig strength value voie vía";
  return has_word(details, lower(last_word(bare_title(label))));
}

/// Returns whether a heading is written so that it stands above a title in the line below.
bool stands_above(const NoteLine& heading, const NoteLine& line, std::string_view title) {
  if (heading.text.starts_with('#') && line.text.starts_with('#'))
    return first_word(heading.text).size() < first_word(line.text).size();
  if (line.is_underlined || line.text.starts_with('#')) return false;
  return heading.is_underlined || heading.has_marker() != line.has_marker() ||
         (!has_lower(heading.text) && has_lower(title));
}

/// Returns whether an item of one line is a heading, although it has no colon.
bool is_title(const NoteLine& line, const NoteLine* next, bool opens_paragraph) {
  const std::string_view text = line.body;
  if (count_words(text) > most_title_words || has_stop(text) || text.find(':') != text.npos)
    return false;
  if (line.is_underlined || (line.has_marker() && line.text.starts_with("##"))) return true;
  if (line.has_marker() || next == nullptr) return false;
  const bool stands_out = next->has_marker() || (is_in_capitals(text) && has_lower(next->text));
  return is_usual_title(text) || (opens_paragraph && stands_out);
}

/// Takes the items of a note in order, and follows their headings and sections.
class Outline {
 public:
  Outline(std::string_view note, StructureRules rules) : note_{note}, rules_{rules} {}

  void add_item(const NoteLine& line, std::string_view text, Opening opens, bool is_heading) {
    if (ends_heading(line, opens)) heading_ = {};
    const bool follows_heading = !heading_.empty() && governed_ == nullptr;
    if (governed_ == nullptr) governed_ = &line;
    if (!is_sub_item(line, opens)) parent_ = &line;
    for (std::string_view label; !text.empty(); opens = Opening::sentence) {
      const std::string_view own =
          has_first_rules() ? first_sentence(text) : sentence_by_both_sides(text, rules_);
      const std::string_view own_label = leading_label(own, rules_);
      text.remove_prefix(own.size());
      text.remove_prefix(leading_spaces(text));
      if (is_heading || own.ends_with(':')) {
        begin_heading(
            line, own,
            follows_heading && (has_first_rules() || stands_above(*heading_line_, line, own)));
        add(line, own, opens, {});
        continue;
      }
      if (!own_label.empty()) take_label(line, own_label, opens);
      add(line, own, opens, own_label.empty() && !label.empty() ? label : heading_);
      if (!own_label.empty()) label = own_label;
    }
  }

  std::vector<Sentence> take() { return std::move(sentences_); }

 private:
  bool has_first_rules() const { return rules_ == StructureRules::first; }

  /// The items under a heading do not belong together, unless they are its quantities.
  bool is_sub_item(const NoteLine& line, Opening opens) const {
    if (opens == Opening::paragraph) return false;
    const bool is_deeper = line.indent > parent_->indent;
    if (is_deeper && parent_ != heading_line_) return true;
    const bool is_quantity = is_digit(line.body.front()) && count_words(line.body) <= 4;
    return names_detail(leading_label(line.body, rules_)) ||
           (is_quantity && (is_deeper || (line.has_marker() && !parent_->has_marker())));
  }

  /// Returns whether a line beside the heading has a label that is no detail under it.
  bool begins_section(const NoteLine& line, Opening opens) const {
    const std::string_view label = leading_label(line.body, rules_);
    if (has_first_rules() || line.has_marker() || label.empty()) return false;
    return is_named(label) || (governed_ == nullptr && opens == Opening::paragraph &&
                               !stands_above(*heading_line_, line, label));
  }

  /// A heading reaches to the end of the list or the paragraph under it.
  bool ends_heading(const NoteLine& line, Opening opens) const {
    if (heading_.empty()) return false;
    const bool is_beside = line.indent <= heading_line_->indent;
    if (is_beside && heading_line_->has_marker() && line.has_marker() &&
        !heading_line_->text.starts_with('#'))
      return true;
    if (is_beside && begins_section(line, opens)) return true;
    if (governed_ == nullptr) return false;
    if (is_beside && governed_->indent > heading_line_->indent) return true;
    if (governed_->has_marker()) return !line.has_marker() && line.indent <= governed_->indent;
    return opens == Opening::paragraph || (!leading_label(line.body, rules_).empty() &&
                                           leading_label(governed_->body, rules_).empty());
  }

  void begin_heading(const NoteLine& line, std::string_view text, bool is_below_heading) {
    const bool is_nested = is_below_heading || (has_title_line_ && line.indent > title_indent_);
    if (count_words(has_first_rules() ? text : bare_title(text)) <= most_title_words &&
        (!is_nested || is_named(text))) {
      section_ = text;
      has_title_line_ = true;
      title_indent_ = line.indent;
    }
    heading_ = text;
    heading_line_ = &line;
    governed_ = nullptr;
  }

  /// Returns whether a label follows the text of a section, and is laid out as its title is.
  bool stands_beside_title(const NoteLine& line, std::string_view label, Opening opens) const {
    return rules_ >= StructureRules::third && opens == Opening::item && heading_.empty() &&
           line.indent <= title_indent_ && !line.has_marker() && !names_detail(label) &&
           !stands_above(*heading_line_, line, label);
  }

  /// A label such as "Fever:" begins a section only where it is no detail under a heading.
  void take_label(const NoteLine& line, std::string_view label, Opening opens) {
    const bool is_detail = has_title_line_ && (opens != Opening::paragraph || !heading_.empty());
    if (is_detail && !is_named(label) && !stands_beside_title(line, label, opens)) return;
    section_ = label;
    has_title_line_ = false;
  }

  bool is_named(std::string_view title) const {
    if (!has_first_rules()) {
      title = bare_title(title);
      const std::string_view last = last_word(title);
      if (last != title && has_word("course diagnosis exam medications", lower(last))) return true;
      if (rules_ >= StructureRules::third &&
          has_word("fh fhx hpi pmh pmhx psh ros shx", lower(title)))
        return true;
    }
    return is_usual_title(title) && !lower(title).starts_with("denies");
  }

  TextPlace place_of(std::string_view part) const {
    const auto begin = part.empty() ? 0 : static_cast<std::size_t>(part.data() - note_.data());
    return {begin, begin + part.size()};
  }

  void add(const NoteLine& line, std::string_view text, Opening opens, std::string_view heading) {
    const bool is_detail =
        parent_ != &line || (opens == Opening::sentence &&
                             (line.has_marker() || names_detail(leading_label(text, rules_))));
    sentences_.push_back({place_of(text), opens, place_of(heading), place_of(section_), is_detail});
  }

  std::string_view note_, heading_, section_;
  StructureRules rules_;
  const NoteLine* parent_ = nullptr;  // the last line that is no sub-item
  const NoteLine* heading_line_ = nullptr;
  const NoteLine* governed_ = nullptr;  // the first line under the heading
  bool has_title_line_ = false;         // The section began with a heading, and not a label.
  std::size_t title_indent_ = 0;
  std::vector<Sentence> sentences_;
};

}  // namespace

std::vector<Sentence> find_structure(std::string_view note, StructureRules rules) {
  const std::string plain = with_plain_breaks(note, rules);
  const std::vector<NoteLine> lines = note_lines(plain, rules);
  Outline outline{plain, rules};
  for (std::size_t begin = 0, end = 1; begin < lines.size(); begin = end++) {
    while (end < lines.size() && lines[end].continues) ++end;
    const NoteLine &first = lines[begin], *next = end < lines.size() ? &lines[end] : nullptr;
    const bool opens_paragraph = begin == 0 || lines[begin - 1].paragraph != first.paragraph;
    outline.add_item(first, {first.body.begin(), lines[end - 1].text.end()},
                     opens_paragraph ? Opening::paragraph : Opening::item,
                     end == begin + 1 && is_title(first, next, opens_paragraph));
  }
  return outline.take();
}

bool begins_cell(std::string_view note, TextPlace before, TextPlace word) {
  constexpr std::size_t least_gap = 4;
  if (text_at(note, before) == "|" || text_at(note, word) == "|") return true;
  const std::string_view gap = text_at(note, {before.end, std::max(before.end, word.begin)});
  return gap.find_first_of("\r\n") == gap.npos &&
         (gap.size() >= least_gap || gap.find('\t') != gap.npos);
}

std::string section_at(std::string_view note, const std::vector<Sentence>& sentences,
                       std::size_t byte) {
  const auto own = std::ranges::partition_point(
      sentences, [byte](const Sentence& one) { return one.place.end <= byte; });
  if (own == sentences.end()) return {};
  return single_spaced(bare_title(text_at(note, own->section)));
}

std::vector<TextPlace> divide_place(const std::vector<Sentence>& sentences, TextPlace place,
                                    Opening at) {
  std::vector<TextPlace> parts;
  auto own = std::ranges::partition_point(
      sentences, [&place](const Sentence& one) { return one.place.end <= place.begin; });
  for (; own != sentences.end() && own->place.begin < place.end; ++own) {
    if (parts.empty() || own->opens >= at)
      parts.push_back({std::max(own->place.begin, place.begin)});
    parts.back().end = std::min(own->place.end, place.end);
  }
  return parts;
}

}  // namespace hippocrypt::notes
