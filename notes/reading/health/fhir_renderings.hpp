#pragma once
// Makes one text of the renderings of a FHIR document, which may lie in Binary resources.

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "hippocrypt/result.hpp"
#include "notes/reading/health/attachment.hpp"
#include "notes/reading/health/document_versions.hpp"

namespace hippocrypt::notes {

struct FhirRenderings {
  std::string name = {};  ///< "DocumentReference/17"
  std::vector<Attachment> attachments = {};
  std::string conclusion = {};             ///< stands in where no attachment has text
  std::vector<DocumentName> results = {};  ///< do so too
  std::uint32_t scope = 0;                 ///< the Bundle; 0: none
};

/// Takes the text of the best kind of attachment, and reports the others.
std::string choose_rendering(FhirRenderings& renderings, NoteSource& source);

/// The Binary resources of an export.
class FhirBinaries {
 public:
  /// Returns the scope of a new Bundle that lies in the scope `parent`.
  std::uint32_t add_scope(std::uint32_t parent);
  /// Adds a Binary under its full URL and its id, either of which may be empty.
  void add(std::uint32_t scope, std::string_view url, std::string_view id, Attachment content);
  /// Replaces links with the Binary resources of their Bundle, of one around it or of none.
  /// Errors: limit_exceeded (a few resources are referenced so often that they fill the memory).
  Status resolve(FhirRenderings& renderings);

 private:
  const Attachment* find(std::uint32_t scope, std::string_view link) const;

  std::vector<std::uint32_t> parents_{0};
  std::vector<Attachment> contents_;
  std::map<std::pair<std::uint32_t, std::string>, std::size_t> positions_;
  std::size_t stored_bytes_ = 0, copied_bytes_ = 0;
};

}  // namespace hippocrypt::notes
