#pragma once
// Joins the OBX and NTE segments of one HL7 v2 report into its text.

#include <string>
#include <string_view>

#include "clinical/formats/document_versions.hpp"
#include "clinical/formats/hl7_segments.hpp"
#include "task/notes/reading/sources.hpp"

namespace hippocrypt::notes {

/// Returns the code for OBR-25 or OBX-11, which some systems spell out.
std::string_view hl7_status(std::string_view field, bool has_first_rules);

class Hl7ReportText {
 public:
  /// `name` names the report in remarks about its attachments.
  Hl7ReportText(std::string name, NoteSource& source) : name_{std::move(name)}, source_{source} {}

  void add_observation(std::string_view segment, const Hl7Syntax& syntax, bool is_specimen = false);
  void add_comment(std::string_view segment, const Hl7Syntax& syntax);
  /// Sets the text and its parts, and what their statuses say about the stage. Comments alone make
  /// no text.
  void finish(HealthDocument& document);

  bool has_attachment() const { return has_attachment_; }  ///< that is left out

 private:
  std::string free_text(std::string_view value, const Hl7Syntax& syntax);
  void add_line(std::string_view line);
  void add_text(std::string_view value, const Hl7Syntax& syntax);
  void add_data(std::string_view value, DocumentPart observation, const Hl7Syntax& syntax);
  void add_attachment(const Attachment& attachment);
  void end_data();

  std::string name_;
  NoteSource& source_;
  std::string text_;
  std::vector<DocumentPart> parts_;
  std::string media_type_, encoding_, data_;  // of encapsulated data that the next OBX may continue
  std::size_t lines_ = 0;
  bool has_data_ = false, has_text_ = false, is_raw_rtf_ = false, skips_comments_ = false;
  bool has_attachment_ = false, has_first_rules_ = source_.options().has_first_rules();
};

/// Makes the text of a document of its parts and their labels. Errors: those of convert_markup.
Status join_parts(HealthDocument& document, NoteSource& source);

}  // namespace hippocrypt::notes
