// Notes from FHIR's DocumentReference and DiagnosticReport in JSON: one resource after another,
// lists of them, and Bundles.

#include <algorithm>

#include "base/parse.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"
#include "notes/reading/charset.hpp"
#include "notes/reading/health/fhir_patients.hpp"
#include "notes/reading/health/health_export.hpp"
#include "notes/reading/readers.hpp"
#include "notes/reading/xml_reader.hpp"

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

std::int64_t fhir_number(std::string_view text) {
  return std::max<std::int64_t>(parse_number<std::int64_t>(text).value_or(0), 0);
}

/// Returns the name of the resource of a `type` that a reference means.
DocumentName name_of_reference(const FhirReference& reference, std::string_view type,
                               const FhirPlace& place) {
  std::string_view query = reference.url;
  FhirUrl url = split_fhir_url(cut_at(query, '?'));
  const PatientIdentifier sought =
      query.empty() ? reference.identifier : identifier_in_search(query);
  if (!query.empty())
    url = {.type = url.id,
           .id = sought.kind == IdentifierKind::resource ? std::string_view{sought.value} : ""};
  std::string value{url.type.empty() ? type : url.type};
  if (value == "DocumentReference") value.clear();  // Short names need no allocation.
  if (url.id.empty())
    return {sought.value.empty() ? "" : value + '?' + sought.authority + '|' + sought.value};
  if (url.id.starts_with("urn:"))
    return {value.append("/").append(url.id.substr(url.id.rfind(':') + 1))};
  if (url.server.empty()) url.server = split_fhir_url(place.full_url).server;
  return {.value = value.append("/").append(url.id), .local = hash_of_name(lower(url.server))};
}

DocumentStage stage_of_resource(const FhirResource& resource, bool has_first_rules) {
  const auto is = [&resource](std::string_view status) {
    return resource.status == status || resource.document_status == status;
  };
  if (is("entered-in-error") || is("cancelled")) return DocumentStage::withdrawn;
  if (!has_first_rules && is("deprecated")) return DocumentStage::withdrawn;
  if (!has_first_rules && (is("registered") || is("superseded"))) return DocumentStage::preliminary;
  if (is("preliminary") || is("partial")) return DocumentStage::preliminary;
  if (is("amended") || is("corrected") || is("appended")) return DocumentStage::corrected;
  return DocumentStage::complete;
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
    std::int64_t matches = 0;
    json_.members([&](std::string_view key) {
      if (key != "entry") return read_fhir_member(json_, key, resource);
      const std::uint32_t bundle = held_.binaries.add_scope(scope);
      json_.elements([&] { matches += read_entry(bundle, deletions) ? 1 : 0; });
    });
    if (resource.is_incomplete) source_.report.count(incomplete_export);
    if (resource.type != "Bundle") return resource;
    for (HealthDocument& notice : deletions) {
      if (notice.changed == 0) notice.changed = version_of_time(resource.last_updated);
      if (const Status added = held_.add(std::move(notice)); !added) json_.fail(added.error());
    }
    held_.extent.matches[fhir_number(resource.total)] += matches;
    for (const auto& [relation, page] : resource.related) {
      if (relation == "self") held_.extent.pages.insert(page.url);
      if (relation == "next") held_.extent.next_pages[page.url] = fhir_number(resource.total);
      if (relation.starts_with("prev")) held_.extent.has_later_page = true;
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
      deletions.push_back(
          {.name = name_of_reference({url.empty() ? full_url : url}, "", {full_url}),
           .version = fhir_number(tag),
           .changed = version_of_time(time),
           .stage = DocumentStage::withdrawn});
      const FhirUrl gone = split_fhir_url(url);
      if (gone.type == "Binary")
        held_.binaries.add(0, full_url, gone.id, {Attachment::Kind::linked, url});
    }
    return mode == "match";
  }

  void take(FhirResource& resource, const FhirPlace& place) {
    if (json_.error() || resource.type.empty() || resource.type == "Bundle") return;
    --held_.extent.missing[resource.type];
    if (resource.is_document() || (resource.type == "Observation" && !has_first_rules_)) {
      if (!resource.is_document()) source_.report.count(other_fhir_resources);
      const Status status = take_document(resource, place, held_.size());
      if (!status) json_.fail(status.error());
    } else if (resource.type == "Binary") {
      held_.binaries.add(place.scope, place.full_url, resource.id, decode(resource.binary));
    } else {
      source_.report.count(other_fhir_resources);
      add_fhir_subject(resource, place, held_.patients);
    }
  }

  Attachment decode(const FhirAttachment& attachment) {
    if (attachment.is_too_large) return {Attachment::Kind::unreadable, "larger than 128 MiB"};
    if (!attachment.has_data && !attachment.url.empty()) {
      return {Attachment::Kind::linked, attachment.url};
    }
    return read_base64_attachment(attachment.media_type, attachment.data, source_);
  }

  Result<FhirRenderings> renderings_of(FhirResource& resource, const FhirPlace& place) {
    if (!has_first_rules_)
      append_line(resource.conclusion,
                  resource.is_document() ? resource.details : resource.result_text());
    FhirRenderings renderings{.name = resource.type + '/' + resource.id,
                              .conclusion = std::move(resource.conclusion),
                              .scope = place.scope};
    if (valid_utf8_prefix(renderings.conclusion) < renderings.conclusion.size()) {
      HIPPOCRYPT_TRY(renderings.conclusion, to_utf8(renderings.conclusion, ""));
    }
    for (const FhirAttachment& attachment : resource.attachments) {
      renderings.attachments.push_back(decode(attachment));
    }
    for (const FhirResource& inner : resource.contained) {
      const std::string link = '#' + inner.id;
      const auto is_link = [&link](const Attachment& a) { return !a.has_text() && a.text == link; };
      const auto first = std::ranges::find_if(renderings.attachments, is_link);
      if (first != renderings.attachments.end()) *first = decode(inner.binary);
    }
    return renderings;
  }

  void name_document(HealthDocument& document, const FhirResource& resource,
                     const FhirPlace& place) const {
    const auto add_name = [&](const FhirReference& reference) {
      DocumentName name = name_of_reference(reference, resource.type, place);
      if (document.name.value.empty()) std::swap(document.name, name);
      if (!name.value.empty() && !has_first_rules_)
        document.aliases.push_back(std::move(name.value));
    };
    add_name({resource.id.empty() ? std::string{place.full_url} : resource.id});
    if (place.full_url.starts_with("urn:")) add_name({std::string{place.full_url}});
    for (const PatientIdentifier& identifier : resource.identifiers) {
      if (!has_first_rules_) add_name({.identifier = identifier});
    }
    for (const auto& [code, target] : resource.related) {
      const bool replaces =
          code == "replaces" || (!has_first_rules_ && code.find("|replaces|") != code.npos);
      if (replaces && !document.is_notice())
        document.replaces.push_back(name_of_reference(target, resource.type, place));
    }
  }

  /// Takes a document or an Observation. `container` makes the ids of contained ones unique.
  Status take_document(FhirResource& resource, const FhirPlace& place, std::size_t container) {
    const bool is_report = resource.type == "DiagnosticReport";
    std::string id =
        resource.id.empty() ? std::string{split_fhir_url(place.full_url).id} : resource.id;
    if (is_report && !id.empty()) id.insert(0, "DiagnosticReport/");
    HealthDocument document{.id = std::move(id),
                            .version = fhir_number(resource.version),
                            .changed = version_of_time(resource.last_updated),
                            .line = resource.line,
                            .patient = find_fhir_subject(resource, place, held_.patients),
                            .stage = stage_of_resource(resource, has_first_rules_),
                            .may_be_copy = is_report,
                            .is_result = !resource.is_document()};
    name_document(document, resource, place);
    if (document.is_notice()) {
      source_.report.count(withdrawn_documents);
      return held_.add(std::move(document));
    }
    HIPPOCRYPT_TRY(FhirRenderings renderings, renderings_of(resource, place));
    for (FhirResource& inner : resource.contained) {
      if (inner.type != "Observation" || has_first_rules_) continue;
      inner.id.insert(0, std::to_string(container) + '#');
      if (inner.subject.url.starts_with('#')) inner.subject = {};
      HIPPOCRYPT_TRY_VOID(take_document(inner, place, container));
    }
    for (FhirReference& result : resource.results) {
      if (result.url.starts_with('#')) result.url.insert(0, std::to_string(container));
      if (!has_first_rules_)
        renderings.results.push_back(name_of_reference(result, "Observation", place));
    }
    if (!renderings.results.empty() ||
        std::ranges::count(renderings.attachments, Attachment::Kind::linked, &Attachment::kind) >
            0) {
      return held_.add(std::move(document), std::move(renderings));
    }
    document.text = choose_rendering(renderings, source_);
    return held_.add(std::move(document));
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
  HIPPOCRYPT_TRY(TextFile file, TextFile::open(input));
  JsonCursor json{[&file](std::string& piece) { return file.read_piece(piece); }};
  FhirExtent& extent = source.held_notes->extent;
  json.members([&](std::string_view key) {
    json.elements([&] {
      std::string type, count, relation;
      json.read_members({{"type", &type}, {"count", &count}, {"relation", &relation}});
      if ((key == "error" && !type.empty()) || relation == "next")
        source.report.count(incomplete_export);
      if ((key == "output" || key == "deleted") && !type.empty() && count != "0")
        ++extent.listed_files;
      if (key == "output") extent.missing[type] += parse_number<std::uint32_t>(count).value_or(1);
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
