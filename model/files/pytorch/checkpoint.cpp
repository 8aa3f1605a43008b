#include "model/files/pytorch/checkpoint.hpp"

#include <algorithm>

#include "model/files/mistaken_file.hpp"
#include "model/files/pytorch/pickle.hpp"
#include "model/files/pytorch/state_dict.hpp"
#include "model/files/pytorch/zip_members.hpp"

namespace hippocrypt::model {
namespace {

struct PytorchContainer {
  StateDict tensors;
  NamedBytes storages;  ///< by key
};

Error no_checkpoint() { return {Errc::malformed, "it was not written by torch.save"}; }

Result<PytorchContainer> read_zip_container(ByteView file) {
  HIPPOCRYPT_TRY(const NamedBytes members, find_zip_members(file));
  if (!members.contains("data.pkl")) return no_checkpoint();
  if (members.contains("byteorder") &&
      !std::ranges::equal(members.at("byteorder"), as_bytes("little"))) {
    return Error{Errc::unsupported, "its values are big-endian"};
  }
  PytorchContainer out;
  ByteReader pickle{members.at("data.pkl")};
  HIPPOCRYPT_TRY(out.tensors, read_state_dict(pickle));
  constexpr std::string_view folder = "data/";
  for (const auto& [name, bytes] : members) {
    if (name.starts_with(folder)) out.storages[name.substr(folder.size())] = bytes;
  }
  return out;
}

/// The old container has five pickles: a magic number, a version, facts about the machine, the
/// tensors and the keys of the storages. Each storage follows, after its number of values.
Result<PytorchContainer> read_old_container(ByteView file) {
  constexpr std::int64_t version = 1001;
  ByteReader reader{file};
  PickleValues values;
  for (int i = 0; i < 3; ++i) {
    if (reader.left() == 0) return no_checkpoint();
    HIPPOCRYPT_TRY(const PickleValue* value, read_pickle(reader, {}, values));
    if (i == 1 && value->integer != version) return no_checkpoint();
    values.clear();
  }
  PytorchContainer out;
  HIPPOCRYPT_TRY(out.tensors, read_state_dict(reader));
  std::map<std::string_view, std::size_t> widths;
  for (const auto& [name, tensor] : out.tensors) widths[tensor.storage] = tensor.value_bytes;
  HIPPOCRYPT_TRY(const PickleValue* keys, read_pickle(reader, {}, values));
  for (const PickleValue* key : keys->items) {
    HIPPOCRYPT_TRY(const auto count, reader.read<std::uint64_t>());
    if (!widths.contains(key->text)) return no_checkpoint();
    if (count > reader.left() / widths.at(key->text))
      return Error{Errc::malformed, "it is cut off"};
    HIPPOCRYPT_TRY(out.storages[key->text], reader.take(count * widths.at(key->text)));
  }
  return out;
}

Result<std::map<std::string, TensorInfo>> locate_stored_tensors(ByteView file,
                                                                std::string_view start) {
  const bool is_zip = start.starts_with("PK");
  if (!is_zip && !start.starts_with('\x80')) return no_checkpoint();
  HIPPOCRYPT_TRY(auto container, is_zip ? read_zip_container(file) : read_old_container(file));
  std::map<std::string, TensorInfo> out;
  std::uint64_t bytes = 0;
  for (auto& [name, tensor] : container.tensors) {
    const auto storage = container.storages.find(tensor.storage);
    if (storage == container.storages.end() || tensor.info.end > storage->second.size()) {
      return Error{Errc::malformed, "tensor " + name + " lies outside its storage"};
    }
    const auto place = static_cast<std::uint64_t>(storage->second.data() - file.data());
    tensor.info.begin += place;
    tensor.info.end += place;
    bytes += tensor.count * tensor.value_bytes;
    out.emplace(name, std::move(tensor.info));
  }
  if (bytes <= max_pytorch_expansion * file.size()) return out;
  return Error{Errc::limit_exceeded, "its tensors are more than " +
                                         std::to_string(max_pytorch_expansion) +
                                         " times as large as the file"};
}

}  // namespace

Result<std::map<std::string, TensorInfo>> parse_pytorch_checkpoint(ByteView file,
                                                                   const std::string& source) {
  const std::string_view start{reinterpret_cast<const char*>(file.data()),
                               std::min(file.size(), mistaken_file_bytes)};
  if (!is_pytorch(start)) {
    if (auto mistake = mistaken_content(start, source)) return *std::move(mistake);
  }
  auto tensors = locate_stored_tensors(file, start);
  if (tensors) return tensors;
  const Error& cause = tensors.error();
  return cause.with_detail(source + ": " + cause.detail +
                           (cause.code == Errc::malformed
                                ? "; download it again"
                                : "; ask the model's authors for the weights as safetensors"));
}

}  // namespace hippocrypt::model
