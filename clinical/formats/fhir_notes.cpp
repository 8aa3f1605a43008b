// Notes from FHIR's DocumentReference and DiagnosticReport in JSON: one resource after another,
// lists of them, and Bundles.

#include <algorithm>

#include "base/text.hpp"
#include "clinical/formats/fhir_patients.hpp"
#include "clinical/formats/health_export.hpp"
#include "task/notes/note_line.hpp"
#include "task/notes/reading/clinical_readers.hpp"
#include "task/notes/reading/xml_reader.hpp"
#include "task/notes/words.hpp"

namespace hippocrypt::notes {
namespace {

constexpr Finding other_fhir_resources{
    "other_resources", "FHIR resources other than DocumentReference and DiagnosticReport"};

bool is_fhir_xml(std::string_view start) {
  const std::string_view root = xml_root_name(start);
  if (root.empty() || !is_upper(root.front()) || root == "ClinicalDocument") return false;
  return start.find("=\"http://hl7.org/fhir\"") != start.npos ||
         start.find("='http://hl7.org/fhir'") != start.npos;
}

/// Returns the name of the resource of a `type` that a reference means.
DocumentName name_of_reference(const FhirReference& reference, std::string_view type,
                               const FhirPlace& place) {
  std::string_view query = reference.url;
  FhirUrl url = split_fhir_url(cut_at(query, '?'));
  const auto sought = query.empty() ? reference.identifier : identifier_in_search(query);
  if (!query.empty()) url.type = std::exchange(url.id, {});
  if (sought.kind == IdentifierKind::resource) url.id = sought.value;
  if (url.id.empty() && sought.value.empty()) return {};
  if (!url.type.empty()) type = url.type;
  std::string value{type == "DocumentReference" ? "" : type};  // Short names need no allocation.
  if (url.id.empty()) return {value + '?' + sought.authority + '|' + sought.value};
  if (url.id.starts_with("urn:")) url.id.remove_prefix(url.id.rfind(':') + 1);
  if (url.server.empty()) url.server = split_fhir_url(place.full_url).server;
  return {.value = value.append("/").append(url.id), .local = hash_of_name(lower(url.server))};
}

DocumentStage stage_of_resource(const FhirResource& resource, bool has_first_rules) {
  const auto is = [&resource](std::string_view statuses) {
    return has_word(statuses, resource.status) || has_word(statuses, resource.document_status);
  };
  using enum DocumentStage;
  if (is("entered-in-error cancelled") || (!has_first_rules && is("deprecated"))) return withdrawn;
  if (is("preliminary partial") || (!has_first_rules && is("registered"))) return preliminary;
  return is("amended corrected appended") ? corrected : complete;
}

class FhirReader {
 public:
  FhirReader(TextFile& file, NoteSource& source)
      : json_{[&file](std::string& piece) { return file.read_piece(piece); }},
        source_{source},
        held_{HealthExport::begin_file(source)} {}

  Status read() {
    while (!json_.is_at_end()) json_.elements([this] { read_outermost(); });
    if (const auto& error = json_.error()) return source_.at(json_.line(), *error);
    source_.report.lines += last_line_;
    return {};
  }

 private:
  void read_outermost() {
    if (json_.peek() != '{' && !json_.is_at_end()) {
      return json_.fail({Errc::malformed, "not a FHIR resource, which is a JSON object"});
    }
    FhirResource resource = read_resource(0);
    last_line_ = json_.line();
    if (resource.type.empty()) {
      return json_.fail({Errc::malformed,
                         "the object has no resourceType, unlike the FHIR "
                         "resources before it; keep them in separate files"});
    }
    take(resource, {});
  }

  /// Reads a resource. The entries of a Bundle are taken one by one as they end.
  FhirResource read_resource(std::uint32_t scope) {
    FhirResource resource;
    json_.peek();
    resource.line = json_.line();
    std::vector<HealthDocument> deletions;
    std::size_t matches = 0;
    json_.members([&](std::string_view key) {
      if (key != "entry") return read_fhir_member(json_, key, resource);
      const std::uint32_t bundle = add_scope(scope);
      json_.elements([&] { matches += read_entry(bundle, deletions) ? 1U : 0U; });
    });
    if (resource.is_incomplete) source_.report.count(incomplete_export);
    if (resource.type != "Bundle") return resource;
    for (HealthDocument& notice : deletions) {
      if (notice.changed == 0) notice.changed = version_of_time(resource.last_updated);
      if (const Status added = held_.add(std::move(notice)); !added) json_.fail(added.error());
    }
    auto& [total, found] = held_.extent["matches"];
    total = std::max<std::size_t>(total, whole_number(resource.total));
    found += matches;
    for (const auto& [relation, page] : resource.related) {
      if (relation == "self") held_.extent["page " + page.url].second = 1;
      if (relation == "next")
        held_.extent["page " + page.url].first = held_.extent["page"].second = 1;
      if (relation.starts_with("prev")) held_.extent["page"].first = 1;
    }
    return resource;
  }

  /// Returns whether the entry counts towards the total of its Bundle.
  bool read_entry(std::uint32_t scope, std::vector<HealthDocument>& deletions) {
    FhirResource resource;
    std::string full_url, method, url, tag, time, status, mode = "match";
    json_.members([&](std::string_view key) {
      if (key == "resource") resource = read_resource(scope);
      if (key == "fullUrl") json_.read(full_url);
      if (key == "search") json_.read_members({{"mode", &mode}});
      if (key == "request") json_.read_members({{"method", &method}, {"url", &url}});
      if (key == "response")
        json_.read_members({{"etag", &tag}, {"lastModified", &time}, {"status", &status}});
    });
    take(resource, {full_url, scope});
    if ((status.starts_with('4') && !status.starts_with("410")) || status.starts_with('5')) {
      source_.report.count(incomplete_export);
    } else if (method == "DELETE" && !has_first_rules_ && deletions.size() <= max_notes) {
      std::erase_if(tag, [](char c) { return c == 'W' || c == '/' || c == '"'; });
      deletions.push_back({.name = name_of_reference({url}, "", {full_url}),
                           .version = parse_number<std::int64_t>(tag).value_or(0),
                           .changed = version_of_time(time),
                           .stage = DocumentStage::withdrawn});
    }
    return mode == "match";
  }

  void take(FhirResource& resource, const FhirPlace& place) {
    if (json_.error() || resource.type.empty() || resource.type == "Bundle") return;
    ++held_.extent[resource.type].second;
    const bool has_text = resource.is_document() || resource.type == "Binary";
    if (!has_text) source_.report.count(other_fhir_resources);
    if (!has_text && resource.type != "Observation")
      return add_fhir_subject(resource, place, held_.patients);
    if (const Status taken = take_record(resource, place); !taken) json_.fail(taken.error());
  }

  std::uint32_t add_scope(std::uint32_t parent) {
    held_.scopes.push_back(parent);
    return static_cast<std::uint32_t>(held_.scopes.size() - 1);
  }

  Attachment decode(const FhirAttachment& attachment) {
    if (attachment.is_too_large) return {Attachment::Kind::unreadable, "larger than 128 MiB"};
    if (!attachment.has_data && !attachment.url.empty()) {
      return {Attachment::Kind::linked, attachment.url};
    }
    return read_base64_attachment(attachment.media_type, attachment.data, source_);
  }

  void name_record(HealthDocument& record, const FhirResource& resource, const FhirPlace& place) {
    const auto name = [&](const FhirReference& to) {
      return name_of_reference(to, resource.type, place);
    };
    const FhirReference entry{std::string{place.full_url}};
    record.name = name(resource.id.empty() ? entry : FhirReference{resource.id});
    if (place.scope != 0) record.aliases = {record.name.value, name(entry).value};
    for (const PatientIdentifier& identifier : resource.identifiers) {
      if (!has_first_rules_) record.aliases.push_back(name({.identifier = identifier}).value);
    }
    std::erase(record.aliases, "");
    if (record.name.value.empty() && !record.aliases.empty()) record.name = {record.aliases[0]};
    // Without a patient or a server, the id of a result holds only within its Bundle.
    const bool is_local = record.patient == unknown_patient && record.name.local == 0;
    if (record.is_result && is_local && place.scope != 0) record.name = {};
    for (const auto& [code, target] : resource.related) {
      const bool replaces = has_first_rules_ ? code == "replaces" : has_word(code, "replaces");
      if (replaces && !record.is_notice()) record.replaces.push_back(name(target));
    }
  }

  /// Takes a document, an Observation or a Binary.
  Status take_record(FhirResource& resource, const FhirPlace& place) {
    const bool is_report = resource.type == "DiagnosticReport";
    std::string id{resource.id.empty() ? split_fhir_url(place.full_url).id : resource.id};
    if (is_report && !id.empty()) id.insert(0, "DiagnosticReport/");
    HealthDocument record{.id = std::move(id),
                          .version = parse_number<std::int64_t>(resource.version).value_or(0),
                          .changed = version_of_time(resource.last_updated),
                          .line = resource.line,
                          .patient = find_fhir_subject(resource, place, held_.patients),
                          .scope = resource.is_document() ? add_scope(place.scope) : place.scope,
                          .stage = stage_of_resource(resource, has_first_rules_),
                          .may_be_copy = is_report,
                          .is_result = !resource.is_document()};
    name_record(record, resource, place);
    for (FhirResource& inner : resource.contained) {
      if (record.is_result || !has_word("Binary Observation", inner.type)) continue;
      inner.id.insert(0, 1, '#');
      inner.subject = {};
      HIPPOCRYPT_TRY_VOID(take_record(inner, {"", record.scope}));
    }
    if (!record.is_notice()) return take_content(record, resource, place);
    source_.report.count(withdrawn_documents);
    return held_.add(std::move(record));
  }

  Status take_content(HealthDocument& record, FhirResource& resource, const FhirPlace& place) {
    if (resource.type == "Binary") {
      auto [kind, text] = decode(resource.binary);
      std::tie(record.kind, record.text) = std::pair{kind, std::move(text)};
      return held_.add(std::move(record));
    }
    FhirContent content{resource.type + '/' + resource.id, std::move(resource.conclusion)};
    auto& [name, text, attachments, links, results] = content;
    if (!has_first_rules_) append_line(text, resource.result_text());
    for (const FhirAttachment& attachment : resource.attachments) {
      if (attachments.emplace_back(decode(attachment)).kind != Attachment::Kind::linked) continue;
      links.push_back(name_of_reference({attachment.url}, "Binary", place));
    }
    for (const FhirReference& result : resource.results) {
      if (!has_first_rules_) results.push_back(name_of_reference(result, "Observation", place));
    }
    if (!links.empty() || !results.empty()) {
      // Until the links are followed, the first one stands for the text.
      const std::string& first = (links.empty() ? results : links)[0].value;
      record.text = record.is_result ? text : std::to_string(place.scope) + first + text;
      return held_.add(std::move(record), std::move(content));
    }
    if (attachments.empty() && is_blank(text) && !record.is_result) ++source_.report.without_text;
    record.text = choose_rendering(std::move(attachments), name, source_);
    if (record.is_result) append_line(text, record.text);
    if (record.is_result || record.text.empty()) record.text = std::move(text);
    return held_.add(std::move(record));
  }

  JsonCursor json_;
  NoteSource& source_;
  HealthExport& held_;
  bool has_first_rules_ = source_.options().has_first_rules();
  std::size_t last_line_ = 0;
};

}  // namespace

bool begins_fhir(std::string_view start) {
  if (!start.starts_with('{') && !start.starts_with('[')) return is_fhir_xml(start);
  JsonCursor json{[start](std::string& piece) -> Result<bool> {
    piece.append(start);
    return false;
  }};
  // A flattened export may keep resourceType, but FHIR's text is an object and its keys have no _.
  bool has_type = false, is_flat = false, has_content = false;
  json.elements([&] {
    json.members([&](std::string_view key) {
      const char first = json.peek();
      has_type = has_type || (key == "resourceType" && first == '"');
      is_flat = is_flat || (first == '"' && (key == "text" || key.find('_', 1) != key.npos));
      has_content = has_content || (first == '[' &&
                                    (key == "content" || key == "entry" || key == "presentedForm"));
    });
    // The type may follow a value that is longer than the start of the file.
    if (json.error() && !is_flat) {
      const auto has = [start](std::string_view word) { return start.find(word) != start.npos; };
      has_type = has_type || has("\"resourceType\"") || has("\"contentType\"") ||
                 (has_content &&
                  (has("\"attachment\"") || has("\"presentedForm\"") || has("\"resource\"")));
    }
    json.fail({Errc::cancelled, "the first object decides"});
  });
  return has_type && (has_content || !is_flat);
}

Status read_fhir_manifest(const InputFile& input, NoteSource& source) {
  HIPPOCRYPT_TRY(TextFile file, TextFile::open(input, decoding_of(source.options())));
  JsonCursor json{[&file](std::string& piece) { return file.read_piece(piece); }};
  auto& extent = source.clinical->health_export().extent;
  json.members([&](std::string_view key) {
    json.elements([&] {
      std::string type, count, relation;
      json.read_members({{"type", &type}, {"count", &count}, {"relation", &relation}});
      if (relation == "next" || (key == "error" && !type.empty())) extent["manifest"].first = 1;
      if (has_word("output deleted", key) && !type.empty() && count != "0") ++extent["files"].first;
      if (key == "output") extent[type].first += count.empty() ? 1 : whole_number(count);
    });
  });
  return {};
}

Status read_fhir_notes(TextFile& file, NoteSource& source) {
  if (is_fhir_xml(file.start())) {
    return source.at(0, {Errc::unsupported,
                         "this is FHIR in XML; ask the server for JSON (_format=json) or for a "
                         "bulk export"});
  }
  source.name_fields({.text = "attachments", .patient = "subject", .note = "id"});
  return FhirReader{file, source}.read();
}

}  // namespace hippocrypt::notes
