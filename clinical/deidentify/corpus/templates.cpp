#include "clinical/deidentify/corpus/templates.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text.hpp"
#include "clinical/deidentify/embedded.hpp"
#include "hippocrypt/check.hpp"

namespace hippocrypt::privacy {
namespace {

/// Where the lines of a section go.
struct Section {
  std::vector<std::string>* entries = nullptr;
  bool is_list = false;  ///< words; otherwise one entry a line, or one whole text
  bool is_text = false;
};

Result<Section> open_section(PhiTemplates& templates, std::string_view title) {
  if (title == "note" || title == "adversarial") {
    auto& texts = title == "note" ? templates.notes : templates.adversarial;
    texts.emplace_back();
    return Section{&texts, false, true};
  }
  if (title.starts_with("list ")) {
    return Section{&templates.lists[std::string{title.substr(5)}], true, false};
  }
  if (title.starts_with("shape ")) {
    return Section{&templates.shapes[std::string{title.substr(6)}], false, false};
  }
  return Error{Errc::malformed,
               fmt::format("section '{}' is unknown; sections are list NAME, shape CATEGORY, note "
                           "and adversarial",
                           title)};
}

void add_line(const Section& section, std::string_view line) {
  if (section.is_text) {
    section.entries->back() += std::string{line} + "\n";
  } else if (section.is_list) {
    for_each_word(line, [&section](std::string_view word) {
      std::string entry{word};
      std::replace(entry.begin(), entry.end(), '_', ' ');
      section.entries->push_back(std::move(entry));
    });
  } else if (!line.empty()) {
    section.entries->emplace_back(line);
  }
}

}  // namespace

Result<PhiTemplates> PhiTemplates::parse(std::string_view text) {
  PhiTemplates templates;
  Section section;
  while (!text.empty()) {
    const std::string_view line = cut_at(text, '\n');
    if (line.starts_with("== ")) {
      HIPPOCRYPT_TRY(section, open_section(templates, line.substr(3)));
    } else if (section.entries != nullptr) {
      add_line(section, line);
    } else if (!line.empty() && line.front() != '#') {
      return Error{Errc::malformed, "text before the first section; start one with '== '"};
    }
  }
  return templates;
}

std::string_view to_string(PhiPart part) {
  return part == PhiPart::heldout ? "heldout" : "development";
}

const PhiTemplates& shipped_templates(PhiPart part) {
  const auto load = [](PhiPart which) {
    auto templates = PhiTemplates::parse(embedded_file(to_string(which)));
    HIPPOCRYPT_CHECK(templates.has_value());
    return std::move(templates).value();
  };
  static const PhiTemplates development = load(PhiPart::development);
  static const PhiTemplates heldout = load(PhiPart::heldout);
  return part == PhiPart::heldout ? heldout : development;
}

}  // namespace hippocrypt::privacy
