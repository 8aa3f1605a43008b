#include "cli/console/privacy_texts.hpp"

#include "federation/common/collusion_fields.hpp"
#include "privacy/statement/figures.hpp"
#include "privacy/statement/wording.hpp"

namespace hippocrypt::cli {

Json with_epsilon_texts(Json value) {
  if (!value.is_structured()) return value;
  Json texts = Json::object();
  for (const auto& item : value.items()) {
    const std::string& key = item.key();
    if (item.value().is_number() && (key == "epsilon" || key.ends_with("_epsilon"))) {
      texts[key + "_text"] = privacy::epsilon_text(item.value().get<double>(), 2);
    }
    item.value() = with_epsilon_texts(std::move(item.value()));
  }
  if (!texts.empty()) value.update(texts);
  return value;
}

std::string planned_claim(const Json& plan, std::string_view unit) {
  const Json stated = field_in(plan, "privacy"), epsilon = field_in(stated, "epsilon");
  if (!epsilon.is_number()) return text_in(stated, "headline");
  return text_in(stated, "headline") + ' ' +
         privacy::odds_sentences({epsilon.get<double>(), stated.value("delta", 0.0),
                                  federation::read_collusion(stated)},
                                 unit);
}

}  // namespace hippocrypt::cli
