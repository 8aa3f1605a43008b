#include "privacy/deidentify/driver.hpp"

#include <numeric>
#include <utility>

namespace hippocrypt::privacy {

std::uint64_t IdentifierCounts::sum() const {
  return std::accumulate(categories.begin(), categories.end(), std::uint64_t{0});
}

TextVisitor name_learner(Deidentifier& deidentifier) {
  return [&deidentifier](const std::string& patient_id, std::string& text) -> Result<Finding> {
    HIPPOCRYPT_TRY_VOID(deidentifier.learn(patient_id, text));
    return Finding{};
  };
}

TextVisitor identifier_replacer(Deidentifier& deidentifier, IdentifierCounts& counts) {
  return [&](const std::string& patient_id, std::string& text) -> Result<Finding> {
    HIPPOCRYPT_TRY(Replaced replaced, deidentifier.replace(patient_id, text));
    for (const Span& span : replaced.finding.spans) {
      ++counts.categories[static_cast<std::size_t>(span.category)];
    }
    counts.residuals += replaced.finding.residuals.size();
    text = std::move(replaced.text);
    return std::move(replaced.finding);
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
