#include "model/files/hf_shards.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/file.hpp"
#include "model/files/json.hpp"
#include "model/files/mistaken_file.hpp"
#include "model/files/model_family.hpp"
#include "model/files/model_place.hpp"
#include "model/files/tensor_names.hpp"
#include "model/files/vision_family.hpp"

namespace hippocrypt::model {
namespace {

constexpr const char* single_name = "model.safetensors";
constexpr const char* index_name = "model.safetensors.index.json";

bool is_plain_file_name(const std::string& name) {
  return !name.empty() && name != "." && name != ".." &&
         name.find_first_of(std::string_view{"/\\\0", 3}) == std::string::npos;
}

/// The name without "model.layers.N.", so that the blocks of a model give one phrase together.
std::string_view without_block(std::string_view name) {
  constexpr std::string_view prefix = "model.layers.";
  if (name.substr(0, prefix.size()) != prefix) return name;
  const std::size_t digits_end = name.find_first_not_of("0123456789", prefix.size());
  if (digits_end == std::string_view::npos || name[digits_end] != '.') return name;
  return name.substr(digits_end + 1);
}

/// Returns the names of a layer's tensors, without "model.layers.N.".
std::set<std::string, std::less<>> layer_tensor_names(const ModelLiteral& literal) {
  // Old checkpoints store the rotary frequencies, which follow from rope_theta.
  std::set<std::string, std::less<>> names{"self_attn.rotary_emb.inv_freq"};
  for (const BlockVector norm : block_vectors) {
    if (has_norm(literal, norm)) names.emplace(norm_name(norm, literal.post_norms));
  }
  const ForeignLayout layout = path_targets_of(literal);
  for (const ForeignLayout::Module& matrix : layout.matrices) {
    names.insert(matrix.name + ".weight");
    if (literal.qkv_bias && matrix.group == LinearGroup::qkv) names.insert(matrix.name + ".bias");
  }
  return names;
}

using Shard = std::vector<NamedTensor>;

std::uint64_t bytes_of(const NamedTensor& tensor, TensorDtype dtype) {
  return tensor.values.size() * value_bytes(dtype);
}

/// In the order given, each with as much as fits.
std::vector<Shard> divide(std::vector<NamedTensor> tensors, const SaveModelOptions& options) {
  std::vector<Shard> shards(1);
  std::uint64_t held = 0;
  for (NamedTensor& tensor : tensors) {
    const std::uint64_t bytes = bytes_of(tensor, options.dtype);
    if (!shards.back().empty() && held + bytes > options.shard_bytes) {
      shards.emplace_back();
      held = 0;
    }
    held += bytes;
    shards.back().push_back(std::move(tensor));
  }
  return shards;
}

}  // namespace

Status HfShards::add_shard(const std::filesystem::path& path, std::uint64_t limit_bytes) {
  HIPPOCRYPT_TRY(SafetensorsFile file, path.extension() == ".bin"
                                           ? SafetensorsFile::open_pytorch(path, limit_bytes)
                                           : SafetensorsFile::open(path, limit_bytes));
  for (const auto& [name, info] : file.tensors()) {
    if (!file_of_tensor_.emplace(name, files_.size()).second) {
      return Error{Errc::malformed, path.string() + ": tensor " + name + " is in two files"};
    }
    const std::string own = language_tensor_name(name);
    if (!own.empty() && !stored_names_.emplace(own, name).second) {
      return Error{Errc::malformed, path.string() + ": tensor " + shortened(own) +
                                        " is stored under two names; save the model again"};
    }
  }
  files_.push_back(std::move(file));
  return {};
}

Status HfShards::read_index(const std::filesystem::path& folder, const char* index_file,
                            std::uint64_t limit_bytes) {
  const auto path = folder / index_file;
  HIPPOCRYPT_TRY(const JsonObject index, JsonObject::read(path, max_index_json_bytes));
  HIPPOCRYPT_TRY(const JsonObject map, index.object("weight_map"));
  std::set<std::string> names;
  for (const auto& [tensor, file] : map.json().items()) {
    if (!file.is_string() || !is_plain_file_name(file.get<std::string>())) {
      return map.wrong(tensor, "the name of a file in the same folder");
    }
    names.insert(file.get<std::string>());
  }
  if (names.size() > max_shards) {
    return Error{Errc::limit_exceeded,
                 path.string() + ": names more than " + std::to_string(max_shards) + " files"};
  }
  for (const std::string& name : names) {
    if (auto link = broken_link(folder / name)) return *std::move(link);
    const Status added = add_shard(folder / name, limit_bytes);
    if (!added && added.error().code == Errc::not_found) {
      return Error{
          Errc::not_found,
          added.error().detail + ", but is a part of the model's weights; download it again"};
    }
    HIPPOCRYPT_TRY_VOID(added);
  }
  for (const auto& [tensor, file] : map.json().items()) {
    const auto found = file_of_tensor_.find(tensor);
    const auto& named = file.get_ref<const std::string&>();
    if (found == file_of_tensor_.end() || files_[found->second].source() != folder / named) {
      return Error{Errc::malformed, path.string() + ": tensor " + shortened(tensor) +
                                        " is not in " + shortened(named)};
    }
  }
  return {};
}

Result<HfShards> HfShards::open(const std::filesystem::path& folder,
                                std::uint64_t shard_limit_bytes) {
  HfShards out;
  out.folder_ = folder.string();
  for (const char* name : weight_file_names) {
    if (!is_there(folder / name)) continue;
    HIPPOCRYPT_TRY_VOID(std::string_view{name}.ends_with(".json")
                            ? out.read_index(folder, name, shard_limit_bytes)
                            : out.add_shard(folder / name, shard_limit_bytes));
    return out;
  }
  for (const char* name : weight_file_names) {
    if (auto link = broken_link(folder / name)) return *std::move(link);
  }
  return missing_weights(folder);
}

Status HfShards::expect(const std::string& name, std::span<const std::uint64_t> shape) const {
  const auto found = stored_names_.find(name);
  if (found == stored_names_.end()) {
    return Error{Errc::not_found,
                 folder_ + ": there is no tensor " + name + ", which config.json requires"};
  }
  const SafetensorsFile& file = files_[file_of_tensor_.at(found->second)];
  const auto& stored = file.tensors().at(found->second).shape;
  if (name == embedding_name && stored.size() == 2 && shape.size() == 2 && stored[0] != shape[0] &&
      stored[1] == shape[1]) {
    return Error{Errc::mismatch,
                 fmt::format("{0}: config.json has vocab_size {1}, but the weights ({2}) have a "
                             "vocabulary of {3} tokens; set vocab_size to {3}, or use the "
                             "config.json that was saved with these weights",
                             folder_, shape[0], name, stored[0])};
  }
  return file.expect(found->second, shape);
}

Status HfShards::read_into(const std::string& name, std::span<float> out) {
  const auto found = stored_names_.find(name);
  if (found == stored_names_.end()) {
    return Error{Errc::not_found, folder_ + ": there is no tensor " + name};
  }
  return files_[file_of_tensor_.at(found->second)].read_into(found->second, out);
}

std::vector<std::string> HfShards::unsupported_tensors(const ModelLiteral& literal) const {
  const auto of_layer = layer_tensor_names(literal);
  std::set<std::string> kinds;
  std::vector<std::string> phrases;
  for (const auto& [name, stored] : stored_names_) {
    if (name == embedding_name || name == final_norm_name || name == head_name) continue;
    const std::string_view rest = without_block(name);
    if (rest.size() == name.size() || !of_layer.contains(rest)) {
      kinds.emplace(rest);
    } else if (phrases.empty() &&
               is_past_last_layer(name.substr(plain_layers.size() + 1), literal)) {
      phrases.push_back(fmt::format("more layers than num_hidden_layers says (tensor {})", name));
    }
  }
  for (const std::string& kind : kinds) {
    const bool bias = kind.ends_with(".bias") && kind != ".bias";
    phrases.push_back((bias ? "biases (tensor " : "tensors of another architecture (") + kind +
                      ")");
    // A foreign file may have a thousand kinds; a few say enough.
    if (phrases.size() == 8) break;
  }
  return phrases;
}

Status write_shards(const std::filesystem::path& folder, std::vector<NamedTensor> tensors,
                    const SaveModelOptions& options) {
  std::vector<Shard> shards = divide(std::move(tensors), options);
  if (shards.size() == 1) {
    HIPPOCRYPT_TRY_VOID(
        write_safetensors(folder / single_name, std::move(shards.front()), options.dtype));
    return remove_file(folder / index_name);
  }
  Json map = Json::object();
  std::uint64_t total = 0;
  for (std::size_t i = 0; i < shards.size(); ++i) {
    const std::string name = fmt::format("model-{:05}-of-{:05}.safetensors", i + 1, shards.size());
    for (const NamedTensor& tensor : shards[i]) {
      map[tensor.name] = name;
      total += bytes_of(tensor, options.dtype);
    }
    HIPPOCRYPT_TRY_VOID(write_safetensors(folder / name, std::move(shards[i]), options.dtype));
  }
  const Json index = {{"metadata", {{"total_size", total}}}, {"weight_map", map}};
  HIPPOCRYPT_TRY_VOID(write_file_atomically(folder / index_name, as_bytes(json_text(index))));
  return remove_file(folder / single_name);
}

}  // namespace hippocrypt::model
