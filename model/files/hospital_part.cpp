#include "model/files/hospital_part.hpp"

#include <array>

#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "base/format_version.hpp"
#include "base/parse.hpp"
#include "model/files/hf_config.hpp"
#include "model/files/hf_shards.hpp"
#include "model/files/json.hpp"
#include "model/files/safetensors.hpp"
#include "model/files/tensor_values.hpp"

namespace hippocrypt::model {
namespace {

constexpr const char* facts_name = "hospital_part.json";
constexpr const char* tensors_name = "hospital_part.safetensors";
constexpr std::size_t max_facts_bytes = std::size_t{64} << 10;

std::string block_name(std::size_t block, const std::string& what) {
  return "blocks." + std::to_string(block) + '.' + what;
}

std::string residual_name(std::size_t block, LinearGroup group, const char* what) {
  return block_name(block, std::string{to_string(group)} + '.' + what);
}

/// Calls `visit` with name, values and shape of every tensor of a hospital's in turn.
template <class Client, class Visit>
Status for_each_client_tensor(const ModelConfig& config, Client& client, const Visit& visit) {
  using Shape = std::vector<std::uint64_t>;
  const Shape vocab_shape{config->vocab, config->hidden};
  HIPPOCRYPT_TRY_VOID(visit("embedding", client.embedding.values(), vocab_shape));
  for (std::size_t block = 0; block < config->blocks; ++block) {
    for (const BlockVector vector : block_vectors) {
      const std::uint64_t size = size_of(vector, config);
      if (size == 0) continue;
      HIPPOCRYPT_TRY_VOID(visit(block_name(block, to_string(vector)),
                                std::span{client.of(vector).at(block)}, Shape{size}));
    }
  }
  for (const ModelVector vector : model_vectors) {
    const std::uint64_t size = size_of(vector, config);
    if (size > 0)
      HIPPOCRYPT_TRY_VOID(visit(to_string(vector), std::span{client.of(vector)}, Shape{size}));
  }
  if (config->tied_head) return Ok{};
  return visit("head", client.head.values(), vocab_shape);
}

Result<Hash256> hash_value(const JsonObject& facts, const char* key) {
  HIPPOCRYPT_TRY(const std::string text, facts.text(key));
  if (const auto hash = exact_bytes<Hash256>(from_hex(text))) return *hash;
  return facts.wrong(key, "64 hexadecimal digits");
}

/// All but the residuals.
Result<HospitalPart> read_facts(const std::filesystem::path& path) {
  HIPPOCRYPT_TRY(const JsonObject facts, JsonObject::read(path, max_facts_bytes));
  HIPPOCRYPT_TRY(const std::uint64_t version, facts.unsigned_value("version"));
  HIPPOCRYPT_TRY_VOID(check_version(path.string(), version, hospital_part_version));
  HospitalPart part;
  HIPPOCRYPT_TRY(part.exact_channels, facts.unsigned_value("exact_channels"));
  HIPPOCRYPT_TRY(part.weights, hash_value(facts, "weights"));
  HIPPOCRYPT_TRY(part.weights_with_head, hash_value(facts, "weights_with_head"));
  return part;
}

/// Ascending channels of `inputs`, as numbers of a file.
Result<std::vector<std::uint32_t>> channels_of(const Matrix& values, std::size_t inputs,
                                               const std::string& name) {
  std::vector<std::uint32_t> channels;
  for (const float value : values.values()) {
    const bool fits = value >= 0 && value < static_cast<float>(inputs);
    const auto channel = fits ? static_cast<std::uint32_t>(value) : 0;
    if (!fits || static_cast<float>(channel) != value ||
        (!channels.empty() && channel <= channels.back())) {
      return Error{
          Errc::malformed,
          name +
              " holds values that are not channels of this model; write the hospital's part again"};
    }
    channels.push_back(channel);
  }
  return channels;
}

Result<ChannelResidual> read_residual(SafetensorsFile& file, const ModelConfig& config,
                                      std::size_t block, LinearGroup group) {
  const std::size_t outputs = config.out_features(group), inputs = config.in_features(group);
  const std::string channels = residual_name(block, group, "channels"),
                    values = residual_name(block, group, "residual");
  ChannelResidual residual{{}, Matrix{outputs, 0}};
  if (!file.contains(channels)) return residual;  // a matrix of few inputs has none
  HIPPOCRYPT_TRY(const Matrix numbers, file.read_matrix(channels));
  HIPPOCRYPT_TRY(residual.channels, channels_of(numbers, inputs, channels));
  const std::array<std::uint64_t, 2> shape{outputs, residual.channels.size()};
  HIPPOCRYPT_TRY_VOID(file.expect(values, shape));
  HIPPOCRYPT_TRY(residual.values, file.read_matrix(values));
  return residual;
}

/// Each table is checked through a mapping of its own, so that its pages do not stay resident.
Status check_mapped_table(const SafetensorsFile& file, const std::filesystem::path& path,
                          const std::string& name) {
  HIPPOCRYPT_TRY(const SharedBytes bytes, map_file(path, default_safetensors_limit_bytes));
  HIPPOCRYPT_TRY(const ConstMatrixView table, file.view_matrix(name, *bytes));
  return check_finite({file.source(), name}, {table.data(), table.rows() * table.cols()});
}

/// Reads the vectors and maps the two large tables.
Result<ClientWeights> read_part_client(SafetensorsFile& file, const ModelConfig& config,
                                       const std::filesystem::path& path) {
  ClientWeights client;
  for (const BlockVector vector : block_vectors) {
    const std::size_t size = size_of(vector, config);
    if (size > 0) client.of(vector).assign(config->blocks, std::vector<float>(size));
  }
  for (const ModelVector vector : model_vectors) client.of(vector).resize(size_of(vector, config));
  HIPPOCRYPT_TRY_VOID(for_each_client_tensor(
      config, client, [&](const std::string& name, std::span<float> out, const auto&) -> Status {
        return out.empty() ? check_mapped_table(file, path, name) : file.read_into(name, out);
      }));
  HIPPOCRYPT_TRY(const SharedBytes bytes, map_file(path, default_safetensors_limit_bytes));
  HIPPOCRYPT_TRY(const auto embedding, file.view_matrix("embedding", *bytes));
  HIPPOCRYPT_TRY(const auto head,
                 file.view_matrix(config->tied_head ? "embedding" : "head", *bytes));
  client.mapped = ClientWeights::MappedTables{bytes, embedding, head};
  return client;
}

}  // namespace

bool is_hospital_part(const std::filesystem::path& folder) { return has_file(folder, facts_name); }

Status save_hospital_part(const ModelConfig& config, const ClientWeights& client,
                          const HospitalPart& part, const SpecialTokenIds& tokens,
                          const std::filesystem::path& folder) {
  if (config->rope_scaling.kind == RopeScalingKind::factors) {
    return Error{Errc::unsupported,
                 "this model's rope divisors cannot be written exactly in a config.json; write the "
                 "model as a folder (hippocrypt model convert), serve that, and make "
                 "the hospital's part from it"};
  }
  for (const char* weights : weight_file_names) {
    if (!is_there(folder / weights)) continue;
    return Error{Errc::invalid_config, folder.string() +
                                           ": holds a whole model; write to another "
                                           "folder"};
  }
  std::vector<NamedTensor> tensors;
  HIPPOCRYPT_TRY_VOID(for_each_client_tensor(
      config, client,
      [&](std::string name, std::span<const float> values, const auto& shape) -> Status {
        if (shape.size() == 2) {  // The tables may be mapped.
          values = {(name == "head" ? client.head_table() : client.embedding_table()).data(),
                    shape[0] * shape[1]};
        }
        tensors.push_back({std::move(name), shape, values});
        return Ok{};
      }));
  std::vector<std::vector<float>> numbers;
  numbers.reserve(part.residuals.size() * linear_group_count);  // tensors look into them
  for (const auto [block, group] : linear_sites(0, part.residuals.size())) {
    const ChannelResidual& residual = part.residuals[block][static_cast<std::size_t>(group)];
    const std::uint64_t count = residual.channels.size();
    if (count == 0) continue;
    numbers.emplace_back(residual.channels.begin(), residual.channels.end());
    tensors.push_back({residual_name(block, group, "channels"), {1, count}, numbers.back()});
    tensors.push_back({residual_name(block, group, "residual"),
                       {residual.values.rows(), count},
                       residual.values.values()});
  }
  HIPPOCRYPT_TRY_VOID(write_safetensors(folder / tensors_name, std::move(tensors)));
  if (!config->is_encoder()) {
    const std::string text = render_hf_config(config, tokens, TensorDtype::f32);
    HIPPOCRYPT_TRY_VOID(write_file_atomically(folder / "config.json", as_bytes(text)));
  }
  const std::string facts = json_text({{"version", hospital_part_version},
                                       {"exact_channels", part.exact_channels},
                                       {"weights", to_hex(part.weights)},
                                       {"weights_with_head", to_hex(part.weights_with_head)}});
  return write_file_atomically(folder / facts_name, as_bytes(facts));
}

Result<HospitalModel> load_hospital_part(const std::filesystem::path& folder) {
  HIPPOCRYPT_TRY(HospitalPart part, read_facts(folder / facts_name));
  HIPPOCRYPT_TRY(const ModelConfig config, load_folder_config(folder));
  HIPPOCRYPT_TRY(auto file, SafetensorsFile::open(folder / tensors_name));
  // Names and shapes first: a config.json may claim any size.
  ClientWeights none;
  for (const BlockVector vector : block_vectors) none.of(vector).resize(config->blocks);
  HIPPOCRYPT_TRY_VOID(for_each_client_tensor(
      config, none, [&](const std::string& name, std::span<float>, const auto& shape) -> Status {
        return file.expect(name, shape);
      }));
  HIPPOCRYPT_TRY(ClientWeights client, read_part_client(file, config, folder / tensors_name));
  if (part.exact_channels > 0) {
    part.residuals.resize(config->blocks);
    for (const auto [block, group] : linear_sites(0, config->blocks)) {
      HIPPOCRYPT_TRY(part.residuals[block][static_cast<std::size_t>(group)],
                     read_residual(file, config, block, group));
    }
  }
  return HospitalModel{{config, {}, std::move(client)}, std::move(part)};
}

}  // namespace hippocrypt::model
