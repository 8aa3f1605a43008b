#include "task/config/exported_decoding.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/text_table.hpp"

namespace hippocrypt::task {

ExportedDecoding export_decoding(const Decoding& decoding, OtherSoftware software) {
  using Keys = std::set<std::string>;
  const bool is_llama = software == OtherSoftware::llama_cpp;
  const Keys of_sampling{"temperature", "top_k", "top_p", "min_p"};
  Keys lacking =
      is_llama ? Keys{"num_beams", "length_penalty", "no_repeat_ngram_size", "guidance_scale",
                      "loop_guard"}
               : Keys{"presence_penalty", "frequency_penalty", "guidance_scale", "loop_guard"};
  if (software == OtherSoftware::activated_peft) lacking.insert({"num_beams", "length_penalty"});
  ExportedDecoding exported;
  if (!is_llama) exported.settings.emplace_back("do_sample", fmt::to_string(decoding.samples()));
  if (is_llama && !decoding.samples()) exported.settings.emplace_back("temperature", "0");
  for (const DecodingSetting& setting : decoding_settings()) {
    const std::string key = setting.key;
    bool is_needed =
        key == "repetition_penalty" || setting.value_in(decoding) != setting.value_in({});
    if (of_sampling.contains(key)) is_needed = decoding.samples();
    if (key == "length_penalty") is_needed &= decoding.num_beams > 1;
    // The model card has passages of its own about the selector and the lists.
    if (key == "quote_threshold" || key == "mention_bonus") continue;
    if (!is_needed) continue;
    if (lacking.contains(key)) {
      exported.missing.push_back(key);
    } else if (is_llama && key == "repetition_penalty") {
      exported.settings.emplace_back("repeat_penalty", fmt::to_string(decoding.repetition_penalty));
    } else {
      exported.settings.emplace_back(key, setting.text_in(decoding));
    }
  }
  const bool has_penalty = decoding.repetition_penalty != 1 || decoding.presence_penalty != 0 ||
                           decoding.frequency_penalty != 0;
  if (is_llama && has_penalty)
    exported.settings.emplace_back("repeat_last_n", std::to_string(llama_penalty_window));
  return exported;
}

std::string missing_decoding_remark(const Decoding& decoding, OtherSoftware software) {
  const std::vector<std::string> missing = export_decoding(decoding, software).missing;
  if (missing.empty()) return {};
  return fmt::format(" This software lacks the adapter's {}, so its answers may differ.",
                     word_list(missing, "and"));
}

}  // namespace hippocrypt::task
