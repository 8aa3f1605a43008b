// Notes from PubTator and from BioC in XML or JSON, whose documents are passages at given offsets.

#include <re2/re2.h>

#include "base/characters.hpp"
#include "base/parse.hpp"
#include "base/utf8.hpp"
#include "clinical/annotations/converter.hpp"
#include "clinical/annotations/label_fields.hpp"
#include "clinical/formats/json_cursor.hpp"
#include "task/notes/reading/clinical_readers.hpp"
#include "task/notes/reading/sources.hpp"
#include "task/notes/reading/xml_reader.hpp"

namespace hippocrypt::notes {
namespace {

struct PassageDocument {
  std::multimap<std::size_t, std::string> passages;  // by their offset
  Record record;
};

/// Gives each passage a line, moves the mentions with it, and begins the next document.
Status take_passages(PassageDocument& document, std::size_t line, NoteSource& source) {
  auto [passages, record] = std::exchange(document, {});
  std::string text;
  std::map<std::size_t, std::size_t> moved{{0, 0}};
  std::size_t characters = 0;
  for (const auto& [offset, passage] : passages) {
    moved[offset] = characters;
    text.append(text.empty() ? "" : "\n").append(passage);
    characters += count_characters(passage) + 1;
  }
  for (Mark& mention : record.marks.mentions) {
    for (Stretch& piece : mention.pieces) {
      const auto [from, to] = *std::prev(moved.upper_bound(piece.begin));
      piece = {piece.begin - from + to, piece.end - from + to};
    }
  }
  if (source.options().label == "none") record.marks = {};
  record.names.emplace_back("text");
  record.values.push_back(std::move(text));
  HIPPOCRYPT_TRY(const FieldChoice choice, source.catalogue.choose(record.names));
  return source.take(choice, record, line);
}

Error document_too_long() {
  return {Errc::limit_exceeded, "a document has more than 4 MiB; split it"};
}

/// Reads the elements of BioC. Its JSON has the same ones, with a plural for each list.
class BiocReader final : public XmlHandler {
 public:
  explicit BiocReader(NoteSource& source) : source_{&source} {}
  std::size_t line = 0;

  Status begin(std::string_view name, const XmlAttributes& attributes) override {
    open_.push_back({.name = std::string{name == "infon" ? attributes.get("key") : name},
                     .is_infon = name == "infon"});
    if (name != "location") return {};
    for (const char* key : {"offset", "length"}) open_.back().parts[key] = attributes.get(key);
    return {};
  }
  Status text(std::string_view piece) override {
    open_.back().text += piece;
    return (bytes_ += piece.size()) > max_note_line_bytes ? document_too_long() : Status{};
  }
  Status end(std::string_view /*name*/) override;
  void walk(JsonCursor& json, const std::string& name, bool is_infon = false);

 private:
  struct Element {
    std::string name = {}, text = {};
    bool is_infon = false;
    std::map<std::string, std::string> parts = {}, infons = {};
    std::vector<Stretch> pieces = {};
  };
  Status add_annotation(Element& element);

  NoteSource* source_;
  std::vector<Element> open_;
  PassageDocument document_;
  std::size_t bytes_ = 0;
};

Status BiocReader::add_annotation(Element& element) {
  const char* kind = element.infons.contains("type") ? "type" : "class";
  Mark mention{
      .pieces = element.pieces, .kind = element.infons[kind], .quote = element.parts["text"]};
  if (mention.pieces.size() > 1) mention.value = mention.quote;
  if (mention.pieces.empty()) mention.pieces.emplace_back();  // which is counted as broken
  element.infons.erase(kind);
  for (const auto& [key, value] : element.infons)
    add_span_field(mention, {key, JsonType::string, value},
                   source_->clinical->annotations().meanings());
  return document_.record.marks.add(mention);
}

Status BiocReader::end(std::string_view /*name*/) {
  Element element = std::move(open_.back());
  open_.pop_back();
  if ((bytes_ += element.name.size() + 1) > max_note_line_bytes) return document_too_long();
  const auto number = [&](const char* key) {
    return parse_number<std::size_t>(without_outer_spaces(element.parts[key]));
  };
  const std::string name = element.is_infon ? "" : element.name;
  const auto offset = number("offset"), length = number("length");
  if (name == "annotation") return add_annotation(element);
  if (name == "relation") source_->report.count(unused_relations);
  if (element.parts.contains("passage")) {
    if (!element.parts["id"].empty())
      element.infons.try_emplace("document_id", element.parts["id"]);
    for (const auto& [key, value] : element.infons) {
      if (source_->catalogue.role_of(key) >= FieldRole::text) continue;
      document_.record.names.push_back(key);
      document_.record.values.push_back(value);
    }
    bytes_ = 0;
    return take_passages(document_, line, *source_);
  }
  if (open_.empty()) return {};
  // A passage has either a text or sentences, but some tools write both.
  if ((name == "passage" || name == "sentence") && !element.parts["text"].empty()) {
    if (!offset) return Error{Errc::malformed, "a BioC passage has no offset; export it again"};
    if (!element.parts.contains("sentence"))
      document_.passages.emplace(*offset, element.parts["text"]);
  }
  if (name == "location" && offset && length)
    open_.back().pieces.push_back({*offset, *offset + *length});
  (element.is_infon ? open_.back().infons : open_.back().parts)[element.name] = element.text;
  return {};
}

void BiocReader::walk(JsonCursor& json, const std::string& name, bool is_infon) {
  if (json.peek() == '[') return json.elements([&] { walk(json, name, is_infon); });
  const bool has_infons = json.peek() == '{' && (name == "infon" || is_infon);
  if (has_infons) return json.members([&](auto key) { walk(json, std::string{key}, true); });
  open_.push_back({.name = name, .is_infon = is_infon});
  std::string value = json.peek() == 't' ? "true" : json.peek() == 'f' ? "false" : "";
  if (json.peek() == '{' || !value.empty()) {
    json.members(
        [&](auto key) { walk(json, std::string{key.substr(0, key.find_last_not_of('s') + 1)}); });
  } else {
    json.read(value, max_note_line_bytes + 1);
  }
  line = json.line();
  Status status = text(replace_invalid_utf8(value).text);
  if (status && !json.error()) status = end(name);
  if (!status) json.fail(status.error());
}

/// Reads "12|t|Title", "12|a|Abstract", and "12 START END TEXT KIND" or a relation with tabs.
Status add_pubtator_line(std::string_view line, PassageDocument& document, NoteSource& source) {
  const std::size_t at = line.find_first_of("|\t");
  if (at != line.npos && line[at] == '|' && line.size() > at + 2 && line[at + 2] == '|') {
    const auto last = document.passages.rbegin();
    const std::size_t offset =
        document.passages.empty() ? 0 : last->first + count_characters(last->second) + 1;
    document.passages.emplace(offset, line.substr(at + 3));
    return offset + line.size() > max_note_line_bytes ? document_too_long() : Status{};
  }
  std::array<std::string, 5> cells;
  for (std::string& cell : cells) cell = cut_at(line, '\t');
  const auto begin = parse_number<std::size_t>(cells[1]), end = parse_number<std::size_t>(cells[2]);
  const bool is_relation = is_letter(cells[1][0]) && !is_null_marker(cells[1], ValueKind::id);
  if (document.passages.empty() || !(is_relation || (begin && end))) {
    return Error{Errc::malformed,
                 "a PubTator annotation must follow its text, with the same ID, a start, an end, "
                 "the marked text and a kind between tabs"};
  }
  if (begin && end) {
    Mark mention{.pieces = {{*begin, *end}}, .kind = cells[4], .quote = cells[3]};
    while (!line.empty()) {
      const std::string word{cut_at(line, '\t')};
      if (source.clinical->annotations().meanings().qualifies(word))
        mention.attributes.push_back({word});
    }
    return document.record.marks.add(mention);
  }
  source.report.count(unused_relations);
  return {};
}

}  // namespace

bool begins_pubtator(std::string_view start) {
  static const RE2 title{R"(^[\w.:-]+\|t\|.*\n[\w.:-]+(\|a\||\t))"};
  return RE2::PartialMatch({start.data(), start.size()}, title);
}

bool begins_bioc(std::string_view start) {
  static const RE2 json{R"re((?s)^[\[{].*"passages"\s*:\s*\[\s*\{.*"offset"\s*:)re"};
  if (start.starts_with('<'))
    return xml_root_name(start) == "collection" && start.find("<passage") != start.npos;
  return start.find("\"infons\"") != start.npos &&
         RE2::PartialMatch({start.data(), start.size()}, json);
}

Status read_pubtator_notes(TextFile& file, NoteSource& source) {
  LineReader lines{file};
  PassageDocument document;
  for (std::size_t first = 0;;) {
    const auto is_line = lines.next();
    if (!is_line) return source.at(lines.number(), is_line.error());
    const std::string_view line = *is_line ? lines.line() : "";
    if (*is_line && after_spaces(line).empty()) continue;
    const std::string id{line.substr(0, line.find_first_of("|\t"))};
    if (first == 0 || !*is_line || id != document.record.values[0] ||
        line.substr(id.size(), 3) == "|t|") {
      if (first > 0) HIPPOCRYPT_TRY_VOID(source.at(first, take_passages(document, first, source)));
      document.record = {.names = {"document_id"}, .values = {id}, .turns = {}};
      first = lines.number();
    }
    if (!*is_line) break;
    HIPPOCRYPT_TRY_VOID(source.at(lines.number(), add_pubtator_line(line, document, source)));
  }
  source.report.lines += lines.number();
  return {};
}

Status read_bioc_notes(TextFile& file, NoteSource& source) {
  BiocReader reader{source};
  if (!after_spaces(file.start()).starts_with('<')) {
    JsonCursor json{[&file](std::string& piece) { return file.read_piece(piece); }};
    while (!json.error() && !json.is_at_end()) reader.walk(json, "collection");
    source.report.lines += json.line();
    return json.error() ? source.at(json.line(), *json.error()) : Status{};
  }
  XmlReader xml{reader, file.is_decoded()};
  for (bool is_more = true; is_more;) {
    std::string piece;
    HIPPOCRYPT_TRY(is_more, file.read_piece(piece));
    const Status status = is_more ? xml.add(piece) : xml.finish();
    if (!status) return source.at(xml.line(), status);
  }
  source.report.lines += xml.line();
  return {};
}

}  // namespace hippocrypt::notes
