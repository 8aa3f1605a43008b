#pragma once
// Every setting of a federation's file and of a party's own, for people: what `hippocrypt config`
// explains and what docs/reference/configuration.md lists.

#include <string>
#include <vector>

#include "federation/common/settings/tables.hpp"

namespace hippocrypt::app {

struct SectionReference {
  std::string name;   ///< "privacy.dp_forward"
  bool is_list;       ///< [[hospital]], not [hospital]
  const char* about;  ///< Markdown, may be empty
  federation::SettingRows rows;
  bool is_of_site = false;  ///< in a party's own file

  /// "[privacy]" or "[[hospital]]".
  std::string heading() const { return is_list ? "[[" + name + "]]" : '[' + name + ']'; }
  /// Returns whether `row` is one of the few settings that most training runs choose.
  bool is_basic(const federation::settings::Row& row) const;
};

/// All sections, with every setting at its default.
class Reference {
 public:
  Reference();
  Reference(const Reference&) = delete;  // rows point into the defaults
  Reference& operator=(const Reference&) = delete;

  const std::vector<SectionReference>& federation_file() const { return federation_file_; }
  const std::vector<SectionReference>& site_file() const { return site_file_; }

 private:
  federation::FederationConfig config_;
  federation::GroupConfig group_;
  federation::SiteFile site_;
  std::vector<SectionReference> federation_file_, site_file_;
};

/// What a setting may be ("1 to 1024") and its default ("8"), as Markdown.
std::string allowed_text(const federation::settings::Field& field);
std::string default_text(const federation::settings::Row& row);
/// Markdown without links and code marks, for a terminal.
std::string plain_text(const std::string& markdown);

/// A heading and a table for each section; `level` is the headings' "##".
std::string markdown_of(const std::vector<SectionReference>& sections, const std::string& level);

}  // namespace hippocrypt::app
