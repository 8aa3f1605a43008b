#include "app/settings/section_reader.hpp"
#include "app/settings/sections.hpp"

namespace hippocrypt::app {

Result<federation::EncryptionConfig> read_encryption(const Document& document) {
  federation::EncryptionConfig config;
  SectionReader{document, "encryption"}.read(settings_of(config));  // what decides other defaults
  if (config.scale == federation::ScaleKind::checked) {
    config.upload_bits = 22;
    config.download_bits = 14;
    config.backward_upload_bits = 20;
    config.backward_download_bits = 11;
  }
  SectionReader reader{document, "encryption"};
  reader.read(settings_of(config));
  if (config.checks_scale() && config.pad_mib > 0) {
    reader.complain("pad_mib", "must be 0 with scale = \"checked\"");
  }
  if (!config.wire().is_known()) {
    reader.complain("upload_bits", "must be at least 4 more than download_bits");
  }
  if (!config.backward_wire().is_known()) {
    reader.complain("backward_upload_bits", "must be at least 4 more than backward_download_bits");
  }
  if (!federation::params_of(config)) {
    reader.complain("params", config.insecure_test ? "must be rlwe2048, rlwe1024 or test512"
                                                   : "must be rlwe2048 or rlwe1024 (test512 needs "
                                                     "insecure_test = true)");
  }
  if (!reader.has("tile_tokens")) config.tile_tokens = federation::most_tile_tokens(config);
  HIPPOCRYPT_TRY_VOID(reader.finish());
  return config;
}

}  // namespace hippocrypt::app
