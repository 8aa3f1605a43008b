#include "federation/client/training/local_part.hpp"

#include "federation/client/training/gradient_source.hpp"

namespace hippocrypt::federation {

Result<LossSum> LocalPart::stored_loss(LocalModel&, std::span<const TokenSequence>) const {
  return LossSum{};
}

std::unique_ptr<GradientSource> LocalPart::fresh_source(LocalModel& local,
                                                        const Phase& phase) const {
  return source(local, phase);
}

std::unique_ptr<LocalPart> first_local_part(const FederationConfig& config) {
  using Half = std::pair<std::string_view, decltype(&local_lora)>;
  constexpr std::array halves{Half{"LoRA", local_lora}, Half{"head", local_head},
                              Half{"output adapter", local_output}};
  const std::string_view name = Parts{config}.stages().front().name;
  const auto half = std::ranges::find(halves, name, &Half::first);
  HIPPOCRYPT_CHECK(half != halves.end(), "a trainable part has no hospital half");
  return half->second(config);
}

}  // namespace hippocrypt::federation
