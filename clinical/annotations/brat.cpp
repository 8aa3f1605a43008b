// Reads annotations in brat's standoff format (Stenetorp et al. 2012), as the n2c2 corpora have
// them: a file.ann beside each file.txt.

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/parse.hpp"
#include "base/text.hpp"
#include "clinical/annotations/converter.hpp"
#include "task/notes/note_line.hpp"
#include "task/notes/reading/clinical_readers.hpp"
#include "task/notes/reading/sources.hpp"

namespace hippocrypt::notes {
namespace {

constexpr Finding continued_quotes{.key = "continued_mentions",
                                   .words = "lines of .ann files that continue a mention's text",
                                   .changes_reading = true};
constexpr Finding trimmed_quotes{.key = "trimmed_mentions",
                                 .words = "tabs removed from the end of a mention's text",
                                 .changes_reading = true};
constexpr Finding orphan_attributes{
    .key = "attributes_without_mention",
    .words = "attributes ignored, as they belong to no mention and no event",
    .is_loss = true};

std::vector<std::string_view> brat_words(std::string_view text) {
  std::vector<std::string_view> words;
  while (!(text = after_spaces(text)).empty()) {
    words.push_back(text.substr(0, text.find_first_of(" \t")));
    text.remove_prefix(words.back().size());
  }
  return words;
}

/// Reads "Drug 10 17\taspirin"; the places of a text in several pieces are divided by ';'.
std::optional<Mark> read_brat_mention(std::string_view rest) {
  std::string_view places = cut_at(rest, '\t');
  Mark mention{.kind = std::string{cut_at(places, ' ')}, .quote = std::string{rest}};
  while (!places.empty() && mention.pieces.size() < max_mention_parts) {
    const auto words = brat_words(cut_at(places, ';'));
    if (words.size() != 2) return {};
    const auto begin = parse_number<std::size_t>(words[0]);
    const auto end = parse_number<std::size_t>(words[1]);
    if (!begin || !end) return {};
    mention.pieces.push_back({*begin, *end});
  }
  if (mention.kind.empty() || mention.pieces.empty() || !places.empty() || rest.empty()) return {};
  return mention;
}

/// The lines of one .ann file. Ids are views into it.
class BratFile {
 public:
  explicit BratFile(NoteFileReport& report) : report_{&report} {}

  /// Errors: malformed (names the line).
  Status read(std::string_view annotations);
  /// Returns the mentions in the order of their ids, a trigger once for each of its events.
  Result<Marks> marks();

 private:
  struct Event {
    std::string_view id;
    std::vector<std::string_view> arguments;
  };
  using Attributes = std::vector<MentionAttribute>;

  /// Returns what the line must look like if it does not.
  const char* read_line(std::string_view line);
  bool read_event(std::string_view id, std::string_view rest);
  bool read_attribute(std::string_view rest);
  void add_relation(std::string_view name, std::string_view from, std::string_view to) {
    report_->count(marked_relations);
    // One line may repeat these many times.
    relations_.push_back(
        {name.substr(0, max_name_bytes + 1), from, to.substr(0, 2 * max_name_bytes)});
  }
  void add_attributes_of(const Event& event, Mark& mention) const;
  std::vector<MarkLink> links() const;

  NoteFileReport* report_;
  std::map<std::string_view, Mark> mentions_;
  std::map<std::string_view, std::vector<Event>> events_;  // by their trigger
  std::map<std::string_view, Attributes> attributes_;      // by what they belong to
  std::vector<std::array<std::string_view, 3>> relations_;
  Mark* open_ = nullptr;  // of the line before
};

/// Reads "Tobacco:T1 Status:T2".
bool BratFile::read_event(std::string_view id, std::string_view rest) {
  std::vector<std::string_view> parts = brat_words(rest);
  if (parts.empty() || parts.front().find(':') == std::string_view::npos) return false;
  for (const std::string_view argument : std::span{parts}.subspan(1)) {
    // brat numbers the repetitions of a role, as in Dose2.
    const std::string_view role = argument.substr(0, argument.rfind(':'));
    add_relation(role.substr(0, role.find_last_not_of("0123456789") + 1), argument, parts.front());
  }
  for (std::string_view& part : parts) part.remove_prefix(part.rfind(':') + 1);
  std::vector<Event>& events = events_[parts.front()];
  parts.erase(parts.begin());
  events.push_back({id, std::move(parts)});
  return events.size() <= max_mention_parts;
}

/// Reads "Negation T3" and "Status E1 past".
bool BratFile::read_attribute(std::string_view rest) {
  const std::string_view name = cut_at(rest, ' ');
  rest = after_spaces(rest);
  const std::string_view target = cut_at(rest, ' ');
  if (target.empty() || std::max(name.size(), rest.size()) > max_name_bytes) return false;
  Attributes& attributes = attributes_[target];
  attributes.push_back({std::string{name}, std::string{after_spaces(rest)}});
  return attributes.size() <= max_mention_parts;
}

const char* BratFile::read_line(std::string_view line) {
  std::string_view rest = line;
  const std::string_view id = cut_at(rest, '\t');
  const bool has_id = (id.size() < line.size() && id.find(' ') == std::string_view::npos) ||
                      (id.size() > 1 && is_upper(id[0]) && is_digit(id[1]) &&
                       std::string_view{"TEAM"}.find(id[0]) != std::string_view::npos);
  Mark* const before = std::exchange(open_, nullptr);
  if (!has_id || id.empty()) {
    // Some converters copy the line breaks of a mention into the file.
    const bool is_cut = before != nullptr && before->pieces.size() == 1 &&
                        before->pieces[0].end - before->pieces[0].begin > before->quote.size() + 1;
    if (!is_cut) return nullptr;
    before->quote.append(" ").append(after_spaces(line));
    report_->count(continued_quotes);
    open_ = before;
  } else if (id.starts_with('T')) {
    const auto mention = read_brat_mention(rest);
    if (!mention) return "look like 'T1<tab>Drug 10 17<tab>aspirin'";
    open_ = &mentions_.try_emplace(id, *mention).first->second;
    if (open_->quote != mention->quote || open_->kind != mention->kind)
      return "have an id of its own";
  } else if (id.starts_with('E')) {
    if (!read_event(id, rest)) return "look like 'E1<tab>Drug:T1', with at most 64 for one trigger";
  } else if (id.starts_with('A') || id.starts_with('M')) {
    if (!read_attribute(rest)) return "look like 'A1<tab>Negation T1', with at most 64 for one id";
  } else if (id.starts_with('R') || id == "*") {
    // These read "Has_value Arg1:T1 Arg2:T2" and "Equiv T1 T2 T3".
    std::vector<std::string_view> parts = brat_words(rest);
    parts.resize(std::max<std::size_t>(parts.size(), 3));
    for (std::size_t i = 2; i < parts.size(); ++i) add_relation(parts[0], parts[i - 1], parts[i]);
  }
  return nullptr;
}

Status BratFile::read(std::string_view annotations) {
  for (std::size_t number = 1; !annotations.empty(); ++number) {
    std::string_view line = cut_at(annotations, '\n');
    for (; !line.empty() && is_space(line.back()); line.remove_suffix(1)) {
      if (line.starts_with('T') && line.ends_with('\t')) report_->count(trimmed_quotes);
    }
    if (line.empty()) continue;
    if (const char* const must = read_line(line)) {
      return Error{Errc::malformed, fmt::format("line {} must {}", number, must)};
    }
  }
  return {};
}

void BratFile::add_attributes_of(const Event& event, Mark& mention) const {
  const auto add = [&](std::string_view id, bool is_argument) {
    const auto found = attributes_.find(id);
    if (found == attributes_.end()) return;
    for (const MentionAttribute& attribute : found->second) {
      const bool is_full = mention.attributes.size() >= 3 * max_mention_parts;
      if (is_argument && (is_full || !is_status_of_event(attribute.name))) continue;
      mention.attributes.push_back({attribute.name, attribute.value, true});
    }
  };
  add(event.id, false);
  for (const std::string_view argument : event.arguments) add(argument, true);
}

/// A relation of an event is one of its trigger.
std::vector<MarkLink> BratFile::links() const {
  std::map<std::string_view, std::string_view> triggers;
  for (const auto& [trigger, events] : events_) {
    for (const Event& event : events) triggers[event.id] = trigger;
  }
  const auto mention_in = [&triggers](std::string_view argument) {
    const std::string_view id = argument.substr(argument.rfind(':') + 1);
    return std::string{triggers.contains(id) ? triggers.at(id) : id};
  };
  std::vector<MarkLink> all(relations_.size());
  std::ranges::transform(relations_, all.begin(), [&](const auto& parts) {
    return MarkLink{std::string{parts[0]}, mention_in(parts[1]), mention_in(parts[2])};
  });
  return all;
}

Result<Marks> BratFile::marks() {
  Marks all;
  std::vector<std::string_view> owners;  // of attributes
  for (auto& [id, mention] : mentions_) {
    mention.value = mention.quote;
    mention.id = id;
    owners.push_back(id);
    if (const auto own = attributes_.find(id); own != attributes_.end()) {
      mention.attributes = own->second;
    }
    const auto events = events_.find(id);
    if (events == events_.end()) {
      HIPPOCRYPT_TRY_VOID(all.add(mention));
      continue;
    }
    for (const Event& event : events->second) {
      Mark of_event = mention;
      add_attributes_of(event, of_event);
      HIPPOCRYPT_TRY_VOID(all.add(of_event));
      owners.push_back(event.id);
    }
  }
  all.links = links();
  for (const std::string_view id : owners) attributes_.erase(id);
  for (const auto& [id, attributes] : attributes_) {
    if (!id.starts_with('R')) report_->count(orphan_attributes, attributes.size());
  }
  return all;
}

}  // namespace

Status take_brat_document(BratDocument document, NoteSource& source) {
  BratFile file{source.report};
  HIPPOCRYPT_TRY_VOID(file.read(document.annotations));
  HIPPOCRYPT_TRY(Marks marks, file.marks());
  HIPPOCRYPT_TRY(const bool is_kept,
                 source.clinical->annotations().convert(document.note, std::move(marks)));
  return is_kept ? source.add_note(std::move(document.note)) : Status{};
}

}  // namespace hippocrypt::notes
