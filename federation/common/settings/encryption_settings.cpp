// [encryption], [server].

#include "federation/common/settings/tables.hpp"

namespace hippocrypt::federation {
namespace {

using namespace settings;

constexpr std::array scales{ScaleKind::guaranteed, ScaleKind::checked};
constexpr std::array devices{ServerDevice::cpu, ServerDevice::gpu, ServerDevice::automatic};
constexpr IntegerRule tiles{1, 1024};
constexpr IntegerRule bits_up{18, 24}, bits_down{8, 16};
/// The scalar scheme's answers take 4 KB a value.
constexpr std::uint32_t most_lwe_tokens = 64;

}  // namespace

std::uint32_t most_tile_tokens(const EncryptionConfig& config) {
  if (config.oracle == OracleKind::encrypted_lwe) return most_lwe_tokens;
  const Result<crypto::Params> params = params_of(config);
  return params ? static_cast<std::uint32_t>(params->ring_dim()) : EncryptionConfig{}.tile_tokens;
}

SettingRows settings_of(EncryptionConfig& config) {
  return {
      {"oracle", choice(config.oracle, oracle_kinds), Use::result,
       "compute backend for the frozen base model (alias: `backend`). `plain-int8` and "
       "`plain-fp32` run locally, `encrypted` on the blind server, and `auto` [measures and "
       "chooses](how-to/compute-backend.md). `encrypted-lwe` is a scalar scheme for comparison, "
       "thousands of times slower, with tiles of at most 64 tokens"},
      {"server_blocks", whole(config.server_blocks, {0, 4096}), Use::other,
       "`auto` only: number of bottom layers that the blind server computes; the others run "
       "locally",
       "(measured)"},
      {"local_layers", whole(config.local_layers, {0, 4096}), Use::other,
       "`encrypted` only: number of a decoder's last layers that the hospital [computes "
       "itself](how-to/compute-backend.md#adapters-on-the-last-layers); the blind server keeps at "
       "least one"},
      {"params", Text{&config.params, {"rlwe2048", "rlwe1024", "test512"}}, Use::other,
       "parameter set of the encryption. `rlwe1024` has a smaller security margin, warns on every "
       "run, and halves the hints (data that a hospital downloads once to decrypt products) "
       "([parameters](explanation/encryption.md#parameters))"},
      {"scale", choice(config.scale, scales), Use::other,
       "how activations are scaled before encryption. `checked` needs [less "
       "traffic](how-to/compute-backend.md#less-traffic), but verifies the server's answers less "
       "strictly. It changes the defaults of the next four settings to 22, 14, 20 and 11"},
      {"upload_bits", whole(config.upload_bits, bits_up), Use::other,
       "bits per ciphertext value sent to the server ([noise](explanation/encryption.md#noise))"},
      {"download_bits", whole(config.download_bits, bits_down), Use::other,
       "bits per ciphertext value of the server's answer; at least 4 fewer than `upload_bits`"},
      {"backward_upload_bits", whole(config.backward_upload_bits, bits_up), Use::other,
       "`upload_bits` during backpropagation", "`upload_bits`"},
      {"backward_download_bits", whole(config.backward_download_bits, bits_down), Use::other,
       "`download_bits` during backpropagation", "`download_bits`"},
      {"train_tiles", whole(config.train_tiles, tiles), Use::result,
       "tiles (groups of tokens that are encrypted together) per micro-batch in training. "
       "`train_tiles` × `tile_tokens` must be at least `max_patient_tokens`"},
      {"eval_tiles", whole(config.eval_tiles, tiles), Use::result,
       "tiles per micro-batch in evaluation"},
      {"tile_tokens", whole(config.tile_tokens, {1, most_tile_tokens(config)}), Use::result,
       "tokens per tile; at most the ring dimension N of `params`, 2048 or 1024", "N of `params`"},
      {"tiles_in_flight", whole(config.tiles_in_flight, {1, 16}), Use::other,
       "maximum number of a hospital's concurrent requests to the blind server"},
      {"exact_channels", whole(config.exact_channels, {0, 4096}), Use::result,
       "number of input channels per matrix, at most a sixteenth of them, whose int8 quantization "
       "error the hospital corrects ([why](decisions/009-exact-channels.md)); 0 turns it off. A "
       "[packed model](reference/glossary.md) does not use it"},
      {"pad_mib", whole(config.pad_mib, {0, 1 << 20}), Use::other,
       "MiB of encryption pads that a hospital precomputes on a separate thread; useful if cores "
       "are idle. They are dropped at every reconnect, but a machine that is restored from a "
       "memory snapshot uses some of them again first, which can reveal text: leave it at 0 there"},
      {"two_trips", flag(config.two_trips), Use::other,
       "let the blind server offer fused matrices, so that `generate --site` needs only [two "
       "requests per layer](explanation/research.md#two-trips)"},
      {"insecure_test", flag(config.insecure_test), Use::other,
       "allow `params = \"test512\"`, which protects nothing, with a warning on every run"},
  };
}

SettingRows settings_of(ServerConfig& config) {
  return {
      {"device", choice(config.device, devices), Use::other,
       "device that computes the blind server's products: the CPU, a "
       "[GPU](how-to/operations.md#a-gpu-at-the-server), or (`auto`) whichever measures faster at "
       "start-up"},
      {"threads", whole(config.threads, {0, 4096}), Use::other,
       "number of threads of the blind server; 0 uses all cores"},
      {"hint_cache", path(config.hint_cache), Use::other,
       "folder that keeps the server's weights, hints and masks between runs. Without it, those of "
       "a model that is large enough to be [packed](reference/glossary.md) "
       "are kept in the user's cache",
       "(the cache)"},
      {"site", path(config.site), Use::other,
       "`train` only: site file that names a [remote blind server](how-to/remote-server.md), to "
       "which the other keys of this section do not apply. `init --server` sets it",
       "(a server in this process)"},
  };
}

}  // namespace hippocrypt::federation
