#include "clinical/deidentify/driver.hpp"

#include <numeric>
#include <utility>

namespace hippocrypt::privacy {

std::uint64_t IdentifierCounts::sum() const {
  return std::accumulate(categories.begin(), categories.end(), std::uint64_t{0});
}

TextVisitor name_learner(Deidentifier& deidentifier) {
  return [&deidentifier](const std::string& patient_id, std::span<NoteText> texts) -> Status {
    for (const NoteText& one : texts) {
      if (one.is_searched && !one.is_quotation)
        HIPPOCRYPT_TRY_VOID(deidentifier.learn(patient_id, one.text));
    }
    return {};
  };
}

TextVisitor identifier_replacer(Deidentifier& deidentifier, IdentifierCounts& counts) {
  return [&](const std::string& patient_id, std::span<NoteText> texts) -> Status {
    const auto longest = std::ranges::max_element(
        texts, {}, [](const NoteText& one) { return one.is_searched ? one.text.size() : 0; });
    if (longest != texts.end()) counts.languages.add(longest->text);
    HIPPOCRYPT_TRY_VOID(deidentifier.replace_note(patient_id, texts));
    for (const NoteText& one : texts) {
      for (const Span& span : one.finding.spans) {
        ++counts.categories[static_cast<std::size_t>(span.category)];
      }
      counts.residuals += one.finding.residuals.size();
    }
    return {};
  };
}

Result<IdentifierCounts> deidentify_texts(ReplaceOptions options, const TextTraversal& learn,
                                          const TextTraversal& replace) {
  Deidentifier deidentifier{std::move(options)};
  if (learn) HIPPOCRYPT_TRY_VOID(learn(name_learner(deidentifier)));
  IdentifierCounts counts;
  HIPPOCRYPT_TRY_VOID(replace(identifier_replacer(deidentifier, counts)));
  return counts;
}

}  // namespace hippocrypt::privacy
