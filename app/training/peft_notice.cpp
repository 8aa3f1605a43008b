#include "app/training/peft_notice.hpp"

#include "model/files/gguf/gguf_file.hpp"
#include "model/files/hf_model.hpp"
#include "model/files/hospital_part.hpp"
#include "model/files/open_weights.hpp"
#include "model/files/vision_family.hpp"

namespace hippocrypt::app {

std::optional<Notice> peft_notice(const std::string& spec) {
  const auto say = [](const std::string& text) { return Notice::info("peft_usage", text); };
  const auto path = model::locate_model(spec);
  if (!path) return {};
  if (model::vision_family_of(spec) == model::VisionFamily::image_text) {
    return say(
        "to use the adapter in PEFT, open its base model with AutoModelForImageTextToText, as the "
        "adapter's README.md shows");
  }
  const auto config = model::load_folder_config(*path);
  if (config && (*config)->attention == model::Attention::gaussian)
    return say("transformers and PEFT lack Gaussian attention; use the adapter with hippocrypt");
  if (!model::is_gguf_file(*path) && !model::is_hospital_part(*path)) return {};
  return say(
      "the Python library PEFT needs the whole base model in Hugging Face's format, which this run "
      "does not have; to use the trained adapter there, run: "
      "hippocrypt adapter export --model ORG/NAME --adapter ADAPTER --peft FOLDER");
}

}  // namespace hippocrypt::app
