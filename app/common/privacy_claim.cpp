#include "app/common/privacy_claim.hpp"

#include <fmt/format.h>

namespace hippocrypt::app {

std::vector<std::string> claim_scope() {
  std::vector<std::string> lines{claim_covers};
  for (const char* line : claim_excepts) lines.push_back(std::string{"not covered: "} + line);
  return lines;
}

std::string unit_text(std::string_view unit) {
  return unit == "note" ? "one note; a patient with several notes is not protected by this figure, "
                          "nor by a multiple of it: use unit = \"patient\" for that"
                        : "one patient with all their notes";
}

std::string claim_line(std::string_view unit) {
  return fmt::format(
      "epsilon bounds the effect of adding or removing one {}, over all runs on\n"
      "the hospital's ledger (`hippocrypt budget RUN --statement` states the guarantee and "
      "assumptions)\n",
      unit == "note" ? "note" : "patient with all their notes");
}

std::string claim_sentence(std::string_view unit) {
  return fmt::format(
      "If one {} is added to or removed from a hospital's data, the probability of any updates "
      "that leave the hospital changes by a factor of at most e^epsilon, except with probability "
      "delta.",
      unit == "note" ? "note" : "patient with all their notes");
}

}  // namespace hippocrypt::app
