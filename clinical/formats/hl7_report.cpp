#include "clinical/formats/hl7_report.hpp"

#include "base/base64.hpp"
#include "base/bytes.hpp"
#include "base/replace_all.hpp"
#include "base/text.hpp"
#include "task/notes/note_line.hpp"
#include "task/notes/reading/markup.hpp"
#include "task/notes/reading/sources.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

constexpr Finding withdrawn_observations{
    "withdrawn_observations", "left out, OBX segments that are marked wrong or deleted", true};
constexpr Finding comments_without_report{
    "comments_without_report", "left out, NTE comments on orders and results without a text", true};
constexpr Finding unescaped_delimiters{"unescaped_delimiters",
                                       "unescaped delimiters (~ or |) kept as text"};
constexpr Finding other_observations{
    "other_observations", "left out, OBX segments with addresses, waveforms and the like", true};

/// Returns the media type for the type and the subtype of encapsulated data.
std::string media_type_of_hl7(std::string_view type, std::string_view subtype) {
  std::string main = lower(type), sub = lower(subtype);
  if (sub.find('/') != sub.npos) return sub;
  if (main.find('/') != main.npos) return main;
  if (main == "pdf" || main == "rtf" || main == "html") return "application/" + main;
  if (main.starts_with("im") || main == "si") return "image/" + sub;
  if (main == "text" || main == "tx" || main == "ft" || sub == "plain" || sub == "txt") {
    return "text/" + (sub.empty() ? "plain" : sub);
  }
  return "application/" + (sub.empty() ? "octet-stream" : sub);
}

std::string without_white_space(std::string_view text) {
  std::string rest{text};
  std::erase_if(rest, is_space);
  return rest;
}

/// Takes a text off the fields that begin with it, with the field separators that it did not
/// escape. They show in a status that stands too far right, or without one, in words that follow.
std::string_view cut_hl7_text(std::string_view& fields, const Hl7Syntax& syntax) {
  const std::string_view all = fields;
  std::size_t size = cut_at(fields, syntax.field).size();
  const auto has_status = [&](std::string_view rest) {
    const std::string_view status = hl7_part(rest, syntax.field, 5);
    return status.size() == 1 && is_upper(status[0]);
  };
  std::string_view rest = fields;
  for (std::size_t end = size; !rest.empty();) {
    if (end == size && has_status(fields) && !fields.starts_with(' ')) break;
    const std::string_view next = cut_at(rest, syntax.field);
    const bool are_words =
        end == size && next.find(' ') != next.npos && next.find(syntax.component) == next.npos;
    end += next.size() + 1;
    if (next.empty() && rest.starts_with(syntax.field)) break;
    if (are_words || (has_status(rest) && rest[0] == syntax.field))
      std::tie(size, fields) = std::pair{end, rest};
  }
  return all.starts_with("\"\"") && size == 2 ? "" : all.substr(0, size);
}

/// Returns the words of each repetition of a coded field, or else its code.
std::string hl7_words(std::string_view field, const Hl7Syntax& syntax) {
  std::string text;
  while (!field.empty()) {
    const std::string_view one = cut_at(field, syntax.repetition);
    std::string_view words;
    for (const std::size_t part : {1U, 8U, 4U, 0U, 3U}) {
      if (words.empty()) words = hl7_part(one, syntax.component, part);
    }
    append_line(text, hl7_text(words, syntax), ", ");
  }
  return text;
}

/// Returns the unit and the interpretation in the fields after a value.
std::string hl7_unit_and_flag(std::string_view fields, const Hl7Syntax& syntax) {
  const std::string_view unit = cut_at(fields, syntax.field);
  const bool is_power = unit.find("10^") != unit.npos;  // as in 10^9/L, which few senders escape
  const std::string_view code =
      unit.substr(0, unit.find(syntax.component, is_power ? unit.find('^') + 1 : 0));
  const std::string flag = hl7_words(hl7_part(fields, syntax.field, 1), syntax);
  return (unit.empty() ? ""
                       : ' ' + (code.empty() ? hl7_words(unit, syntax) : hl7_text(code, syntax))) +
         (flag.empty() ? "" : " (" + flag + ')');
}

}  // namespace

std::string_view hl7_status(std::string_view field, bool has_first_rules) {
  static constexpr std::pair<std::string_view, std::string_view> codes[] = {
      {"prelim preliminary", "P"}, {"corrected amended", "C"}, {"canceled cancelled deleted", "X"}};
  if (field.size() < 2 || has_first_rules) return field;
  const std::string_view code = look_up_word<codes>(lower(field.substr(0, field.find(' '))));
  return code.empty() ? field : code;
}

void Hl7ReportText::add_line(std::string_view line) {
  if (lines_++ > 0) text_.push_back('\n');
  if (parts_.empty())
    parts_.push_back({.key = hash_of_name("NTE"), .stage = DocumentStage::addendum});
  if (!std::exchange(parts_.back().is_line, true)) parts_.back().begin = text_.size();
  parts_.back().size = text_.append(line).size() - parts_.back().begin;
}

std::string Hl7ReportText::free_text(std::string_view value, const Hl7Syntax& syntax) {
  std::size_t kept = value.find(syntax.field) == value.npos ? 0 : 1;
  std::string text = hl7_text(value, syntax, has_first_rules_ ? nullptr : &kept);
  source_.report.count(unescaped_delimiters, kept);
  return text;
}

void Hl7ReportText::add_text(std::string_view value, const Hl7Syntax& syntax) {
  // Some systems send RTF without escaping its backslashes.
  is_raw_rtf_ = is_raw_rtf_ || value.starts_with("{\\rtf");
  const std::string line = is_raw_rtf_ ? std::string{value} : free_text(value, syntax);
  has_text_ = has_text_ || !is_blank(line);
  add_line(line);
}

void Hl7ReportText::add_attachment(const Attachment& attachment) {
  report_attachment(attachment, name_, source_);
  has_attachment_ = has_attachment_ || !attachment.has_text();
  if (!attachment.has_text() || is_blank(attachment.text)) return;
  const bool may_repeat = has_text_ && text_.size() < 2 * attachment.text.size();
  if (may_repeat && without_white_space(text_) == without_white_space(attachment.text)) return;
  has_text_ = true;
  add_line(attachment.text);
}

void Hl7ReportText::end_data() {
  if (!std::exchange(has_data_, false)) return;
  std::string data = std::exchange(data_, {});
  if (encoding_ == "base64") {
    return add_attachment(read_base64_attachment(media_type_, data, source_));
  }
  if (encoding_ == "hex") {
    const std::optional<Bytes> bytes = from_hex(data);
    if (!bytes)
      return add_attachment({Attachment::Kind::unreadable, "the data is not hexadecimal"});
    data.assign(bytes->begin(), bytes->end());
  }
  add_attachment(read_attachment(media_type_, data, source_));
}

void Hl7ReportText::add_data(std::string_view value, DocumentPart observation,
                             const Hl7Syntax& syntax) {
  // The components are source, type, subtype, encoding and data, but senders leave some out.
  std::string_view type, subtype, rest = value;
  std::string encoding;
  for (int i = 0; i < 5 && encoding.empty() && rest.find(syntax.component) != rest.npos; ++i) {
    const std::string_view part = cut_at(rest, syntax.component);
    const std::string word = lower(part);
    if (word == "base64" || word == "hex" || (i > 1 && word == "a")) {
      encoding = word;
    } else if (i < 3) {
      type = std::exchange(subtype, part);
    }
  }
  if (lower(rest) == "base64") rest = {};
  const bool is_bare = value.find(syntax.component) == value.npos;
  const std::string data = rest.starts_with("{\\rtf") ? std::string{rest} : hl7_text(rest, syntax);
  if (encoding.empty() && data.find(' ') == data.npos && decode_base64(data)) encoding = "base64";
  const std::string media_type = media_type_of_hl7(type, subtype);
  // A long document is cut into several segments, but short texts are lines.
  constexpr std::size_t shortest_piece = 1000;
  const bool is_whole = data_.ends_with('=') || data.starts_with("JVBERi") ||
                        (media_type == "text/plain" && data_.size() < shortest_piece &&
                         (encoding != "base64" || data_.size() % 4 == 0));
  if (!has_data_ || is_whole ||
      (!is_bare && (media_type != media_type_ || encoding != encoding_))) {
    end_data();
    parts_.push_back(std::move(observation));
    media_type_ = media_type;
    encoding_ = encoding;
  }
  has_data_ = true;
  if (may_hold_text(media_type_)) data_ += data;
}

void Hl7ReportText::add_observation(std::string_view segment, const Hl7Syntax& syntax,
                                    bool is_specimen) {
  const auto next = [&] { return hl7_part(cut_at(segment, syntax.field), syntax.field, 0); };
  next();
  DocumentPart part{.number = whole_number(next())};
  std::string type = upper(next());
  const std::string_view name = next(), code = hl7_part(name, syntax.component, 0);
  part.key = hash_of_name(code.empty() ? name : code) * 31 + hash_of_name(next());
  // These suffixes stand for the sections of a narrative, and are no names.
  const bool is_prose = has_word("GDT MDT IMP REC ADT TCM", hl7_part(code, syntax.subcomponent, 1));
  if (is_prose && type == "ST") type = "TX";
  const bool is_text = type == "TX" || type == "FT" || type == "ST" ||
                       (type.empty() && (has_text_ || !has_first_rules_));
  const std::string_view value =
      is_text && !has_first_rules_ ? cut_hl7_text(segment, syntax) : next();
  const std::string_view status = hl7_status(hl7_part(segment, syntax.field, 5), has_first_rules_);
  const bool is_value = !is_text && type != "ED" && type != "RP";
  skips_comments_ = has_word("W D X", status);
  if (is_value && has_first_rules_) return;
  if (status == "C" || (status == "A" && !has_first_rules_)) part.stage = DocumentStage::corrected;
  if (status.empty() || is_specimen) part.stage = DocumentStage::addendum;  // Its report decides.
  if (has_word("P R S I", status)) part.stage = DocumentStage::preliminary;
  if (skips_comments_) part.stage = DocumentStage::withdrawn;
  const bool has_words = name.find(syntax.component) != name.npos;
  if ((is_value && !is_prose) || type == "ST" || ((is_text || is_value) && has_words))
    part.label = hl7_words(name, syntax);
  part.needs_label = is_value || (type == "ST" && has_words);
  if (type == "ED" && !skips_comments_) return add_data(value, std::move(part), syntax);
  end_data();
  parts_.push_back(std::move(part));
  if (skips_comments_) return source_.report.count(withdrawn_observations);
  if (type == "RP")
    return add_attachment(
        {Attachment::Kind::linked, std::string{hl7_part(value, syntax.component, 0)}});
  if (is_text && (type != "ST" || has_first_rules_ || value.empty()))
    return add_text(value, syntax);
  std::string words{value};
  if (has_word("CE CWE CNE CF ID IS", type)) {
    words = hl7_words(value, syntax);
  } else if (has_word("NM SN NR DT DTM TM TS", type) && !name.empty()) {
    words = replace_all(words, {&syntax.component, 1}, type == "NR" ? " to " : "");
    words = replace_all(words, {&syntax.repetition, 1}, value.starts_with('~') ? "~" : ", ");
  } else if (is_value) {
    parts_.pop_back();
    return source_.report.count(other_observations);
  }
  if (is_text) return add_text(words + hl7_unit_and_flag(segment, syntax), syntax);
  if (!words.empty() || !hl7_part(segment, syntax.field, 2).empty())
    add_line(words + hl7_unit_and_flag(segment, syntax));
  has_text_ = has_text_ || parts_.back().size > 0;
}

void Hl7ReportText::add_comment(std::string_view segment, const Hl7Syntax& syntax) {
  if (skips_comments_) return;
  end_data();
  for (int i = 0; i < 3; ++i) cut_at(segment, syntax.field);
  add_line(free_text(
      has_first_rules_ ? hl7_part(segment, syntax.field, 0) : cut_hl7_text(segment, syntax),
      syntax));
}

void Hl7ReportText::finish(HealthDocument& document) {
  using enum DocumentStage;
  end_data();
  if (!has_text_ && !is_blank(text_)) source_.report.count(comments_without_report);
  const auto has = [this](DocumentStage stage) {
    return std::ranges::count(parts_, stage, &DocumentPart::stage) > 0;
  };
  // A withdrawn observation without an identifier stands for the whole report.
  const bool withdraws_all =
      has(withdrawn) && !has_text_ && !has_attachment_ &&
      (has_first_rules_ || (parts_.back().key == 0 && parts_.back().number <= 1));
  if (document.stage == complete && (has(corrected) || (has(withdrawn) && !has_first_rules_)))
    document.stage = corrected;
  if (document.stage == complete && has(preliminary) && !has(complete) && !has_first_rules_)
    document.stage = preliminary;
  if (withdraws_all) document.stage = withdrawn;
  document.may_be_partial |= !has(complete) && !has(preliminary) && !has(addendum);
  // An unreadable rendering takes the place of a text only as its correction.
  if (!has_text_ && has_attachment_) document.may_be_partial = document.stage != corrected;
  for (DocumentPart& part : parts_) {
    if (!has_text_) part = {.key = part.key, .number = part.number, .stage = part.stage};
    if (document.stage == preliminary && part.stage == addendum) part.stage = preliminary;
  }
  if (has_text_) document.text = std::move(text_);
  document.parts = std::move(parts_);
}

Status join_parts(HealthDocument& document, NoteSource& source) {
  if (document.parts.empty() || document.is_left_out) return {};
  std::vector<DocumentPart> parts = std::move(document.parts);
  std::erase_if(parts, [](const DocumentPart& part) { return !part.is_line; });
  std::string text;
  for (auto first = parts.begin(), end = first; first != parts.end(); first = end) {
    std::string lines;
    if (first == parts.begin()) lines.reserve(document.text.size());
    for (; end != parts.end() && end->label == first->label; ++end) {
      lines.append(end == first ? "" : "\n").append(document.text, end->begin, end->size);
    }
    const bool is_alone = first == parts.begin() && end == parts.end() && !first->needs_label;
    if (!is_alone && source.options().markup != "keep")
      HIPPOCRYPT_TRY_VOID(in_file(source.path, convert_markup(lines, source.report)));
    if (!is_alone && !first->label.empty() && !is_blank(lines))
      lines.insert(0, first->label + ": ");
    if (first == parts.begin()) {
      text = std::move(lines);
    } else {
      text.append("\n").append(lines);
    }
  }
  document.text = std::move(text);
  return {};
}

}  // namespace hippocrypt::notes
