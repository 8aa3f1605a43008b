#pragma once
// Compares what a FHIR export says about its size with what it holds.

#include <algorithm>
#include <map>
#include <set>
#include <string>

namespace hippocrypt::notes {

struct FhirExtent {
  std::map<std::string, std::int64_t> next_pages;  ///< with the total of their search
  std::set<std::string> pages;
  std::map<std::int64_t, std::int64_t> matches;  ///< by the total of their search
  std::map<std::string, std::int64_t> missing;   ///< by type: listed in a manifest, less those read
  std::size_t listed_files = 0;
  bool has_later_page = false;

  std::size_t count_gaps(std::size_t files) const {
    auto gaps = std::ranges::count_if(missing, [](const auto& type) { return type.second > 0; });
    for (const auto& [url, total] : next_pages) {
      if (!pages.contains(url) && (total == 0 || matches.at(total) < total)) ++gaps;
    }
    std::int64_t unmatched = matches.empty() ? 0 : matches.rbegin()->first;
    for (const auto& [total, count] : matches) unmatched -= count;
    const bool is_short =
        unmatched > 0 || files < listed_files || (has_later_page && next_pages.empty());
    return gaps == 0 && is_short ? 1 : static_cast<std::size_t>(gaps);
  }
};

}  // namespace hippocrypt::notes
