// Adapter folders of PEFT, as its users have them.

#include <fmt/format.h>
#include <re2/re2.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <map>
#include <optional>
#include <utility>

#include "base/file.hpp"
#include "model/files/adapter_config.hpp"
#include "model/files/adapter_file.hpp"
#include "model/files/adapter_names.hpp"
#include "model/files/json.hpp"
#include "model/files/model_place.hpp"
#include "model/files/selector_file.hpp"
#include "model/files/tensor_names.hpp"

namespace hippocrypt::model {
namespace {

constexpr std::string_view head_path = output_module;

/// An adapted module: a projection of a block, or the output head.
struct AdaptedPlace {
  std::size_t block = 0;
  std::string module;  ///< "q_proj"; "lm_head" has block 0
  friend auto operator<=>(const AdaptedPlace&, const AdaptedPlace&) = default;
};

std::string path_of(const AdaptedPlace& place) {
  return place.module == head_path ? place.module : module_path(place.block, place.module);
}

/// The place if `path` is exactly that of a projection, or of the output head.
std::optional<AdaptedPlace> place_of(std::string_view path) {
  if (path == head_path) return AdaptedPlace{0, std::string{path}};
  constexpr std::string_view prefix = "model.layers.";
  if (path.substr(0, prefix.size()) != prefix) return {};
  AdaptedPlace place;
  const char* digits = path.data() + prefix.size();
  const auto [end, failure] = std::from_chars(digits, path.data() + path.size(), place.block);
  if (failure != std::errc{}) return {};
  place.module = path.substr(path.rfind('.') + 1);
  if (parent_of_module(place.module).empty() || path_of(place) != path) return {};
  return place;
}

/// The file's names of what belongs to one module; empty where it is not there.
struct ModuleTensors {
  std::string a, b, magnitude;
};

struct FileContents {
  std::map<AdaptedPlace, ModuleTensors> adapted;
  std::map<std::string, std::string> whole;  ///< names in models and in the file
};

/// Where the name of a tensor belongs; null for a tensor that is not known.
std::string* entry_for(const std::string& name, FileContents& contents) {
  const auto parsed = parse_adapter_name(name);
  if (!parsed) return nullptr;
  if (parsed->part == AdapterPart::whole) return &contents.whole[parsed->path];
  const auto place = place_of(parsed->path);
  if (!place) return nullptr;
  ModuleTensors& module = contents.adapted[*place];
  if (parsed->part == AdapterPart::magnitude) return &module.magnitude;
  return parsed->part == AdapterPart::lora_a ? &module.a : &module.b;
}

Result<FileContents> list_contents(const SafetensorsFile& file) {
  FileContents out;
  for (const auto& [name, info] : file.tensors()) {
    std::string* const entry = entry_for(name, out);
    if (entry == nullptr) {
      return Error{Errc::unsupported, file.source() + ": tensor " + name +
                                          " is not a LoRA matrix of a projection; " +
                                          std::string{merge_with_peft}};
    }
    if (!entry->empty()) {
      return Error{Errc::malformed, file.source() + ": " + *entry + " and " + name +
                                        " are for the same place; save a single adapter"};
    }
    *entry = name;
  }
  if (file.tensors().empty()) return Error{Errc::malformed, file.source() + ": has no tensors"};
  return out;
}

Result<std::vector<float>> read_values(SafetensorsFile& file, const std::string& name) {
  std::uint64_t count = 1;
  for (const std::uint64_t extent : file.tensors().at(name).shape) count *= extent;
  std::vector<float> values(static_cast<std::size_t>(count));  // the header was checked
  HIPPOCRYPT_TRY_VOID(file.read_into(name, values));
  return values;
}

/// "q_proj.lora_B.weight" for "q_proj.lora_A.weight", and the reverse.
std::string other_half(std::string name) {
  const std::size_t letter = name.rfind("lora_") + 5;
  name[letter] = name[letter] == 'A' ? 'B' : 'A';
  return name;
}

/// Errors: malformed (a half is missing), mismatch, not_finite, …
Result<AdapterTensor> read_module(SafetensorsFile& file, const AdaptedPlace& place,
                                  const ModuleTensors& names, std::size_t rank) {
  const auto refuse = [&file](Errc code, const std::string& sentence) {
    return Error{code, file.source() + ": " + sentence};
  };
  if (names.a.empty() && names.b.empty()) {
    return refuse(Errc::malformed, names.magnitude + " has no LoRA matrices beside it");
  }
  if (names.a.empty() || names.b.empty()) {
    return refuse(Errc::malformed, other_half(names.a.empty() ? names.b : names.a) +
                                       " is missing, but its other half is there");
  }
  AdapterTensor out{place.block, place.module, {}, {}};
  HIPPOCRYPT_TRY(out.a, file.read_matrix(names.a));
  HIPPOCRYPT_TRY(out.b, file.read_matrix(names.b));
  for (const auto& [name, found] : {std::pair{names.a, out.a.rows()}, {names.b, out.b.cols()}}) {
    if (found == rank) continue;
    return refuse(Errc::mismatch, name + " is " + shape_text(file.tensors().at(name).shape) +
                                      ", which does not have rank " + std::to_string(rank));
  }
  if (names.magnitude.empty()) return out;
  HIPPOCRYPT_TRY(out.magnitude, read_values(file, names.magnitude));
  if (out.magnitude.size() == out.b.rows()) return out;
  return refuse(Errc::mismatch, names.magnitude + " has " + std::to_string(out.magnitude.size()) +
                                    " values for " + std::to_string(out.b.rows()) + " rows");
}

/// PEFT's rank_pattern or alpha_pattern for each path: the value of the first pattern which matches
/// the path or its end from a dot on, or `otherwise`. Errors: unsupported (a pattern that RE2 does
/// not take).
Result<std::vector<double>> values_by_pattern(const std::map<std::string, double>& patterns,
                                              const std::vector<std::string>& paths,
                                              double otherwise, const std::string& source) {
  std::vector<double> values(paths.size(), otherwise);
  std::vector<bool> is_set(paths.size(), false);
  re2::RE2::Options options;
  options.set_log_errors(false);
  options.set_max_mem(std::int64_t{1} << 20);
  for (const auto& [pattern, value] : patterns) {
    const re2::RE2 expression{"(.*\\.)?(" + pattern + ")", options};
    if (!expression.ok()) {
      return Error{Errc::unsupported,
                   source + ": the pattern " + shortened(pattern) +
                       " is no regular expression that can be read here; name the modules as "
                       "model.layers.0.self_attn.q_proj"};
    }
    for (std::size_t i = 0; i < paths.size(); ++i) {
      if (is_set[i] || !re2::RE2::FullMatch(paths[i], expression)) continue;
      values[i] = value;
      is_set[i] = true;
    }
  }
  return values;
}

/// What B·A is multiplied by: alpha / r, or with rsLoRA (Kalajdzievski 2023) alpha / sqrt(r).
double scale_of(const AdapterFileConfig& config, double alpha, double rank) {
  return (config.root_scale ? alpha * std::sqrt(rank) : alpha) / rank;
}

/// Reads what is adapted; where a module has a rank or an alpha of its own, the scale that it has
/// beyond the others goes into its B.
Status read_adapted(SafetensorsFile& file, const FileContents& contents, AdapterFolder& out) {
  const AdapterFileConfig& config = out.config;
  std::vector<std::string> paths;
  for (const auto& [place, names] : contents.adapted) paths.push_back(path_of(place));
  const auto usual_rank = static_cast<double>(config.rank);
  HIPPOCRYPT_TRY(const auto ranks,
                 values_by_pattern(config.rank_pattern, paths, usual_rank, file.source()));
  HIPPOCRYPT_TRY(const auto alphas,
                 values_by_pattern(config.alpha_pattern, paths, config.alpha, file.source()));
  const double usual = scale_of(config, config.alpha, usual_rank);
  std::size_t i = 0;
  for (const auto& [place, names] : contents.adapted) {
    const double own = scale_of(config, alphas[i], ranks[i]);
    const auto rank = static_cast<std::size_t>(ranks[i++]);
    if (place.module == head_path && !names.a.empty() && !names.b.empty() &&
        !config.has_magnitudes) {
      HIPPOCRYPT_TRY(out.output, read_output_adapter(file, names.a, names.b, own));
      if (out.output && out.output->rows.tokens.size() == rank) continue;
    }
    HIPPOCRYPT_TRY(AdapterTensor tensor, read_module(file, place, names, rank));
    if (config.has_magnitudes && tensor.magnitude.empty()) {
      return Error{Errc::malformed, file.source() + ": use_dora is set, but " + path_of(place) +
                                        " has no lora_magnitude_vector"};
    }
    for (float& value : own == usual ? std::span<float>{} : tensor.b.values()) {
      value = static_cast<float>(static_cast<double>(value) * (own / usual));
    }
    if (place.module == head_path) {
      out.head = std::move(tensor);
    } else {
      out.tensors.push_back(std::move(tensor));
    }
  }
  return {};
}

/// Says the scale of every tensor as alpha / rank with the largest rank that there is.
void settle_scale(AdapterFolder& adapter) {
  AdapterFileConfig& config = adapter.config;
  const auto usual_rank = static_cast<double>(config.rank);
  std::size_t widest = adapter.head ? adapter.head->a.rows() : 0;
  for (const AdapterTensor& tensor : adapter.tensors) widest = std::max(widest, tensor.a.rows());
  if (config.root_scale) config.alpha *= std::sqrt(usual_rank);
  if (widest > 0 && widest != config.rank) {
    config.alpha *= static_cast<double>(widest) / usual_rank;
    config.rank = widest;
  }
  config.root_scale = false;
  config.rank_pattern.clear();
  config.alpha_pattern.clear();
}

/// PEFT makes matrices for every module that a target matches, and passes over targets that match
/// none; so the matrices say what is adapted, and none may be there that is not targeted.
Status settle_targets(AdapterFolder& adapter, const std::string& source) {
  AdapterFileConfig& config = adapter.config;
  const std::vector<std::string> listed = std::exchange(config.target_modules, {});
  for (const AdapterTensor& tensor : adapter.tensors) {
    const auto& module = tensor.module;
    if (!config.targets_follow_tensors && !std::binary_search(listed.begin(), listed.end(), module))
      return Error{
          Errc::malformed,
          fmt::format("{}: there are tensors for {}, which adapter_config.json does not target",
                      source, module)};
    const auto& only = config.only_blocks;
    if (!only.empty() && !std::binary_search(only.begin(), only.end(), tensor.block)) {
      return Error{Errc::malformed, source + ": there are tensors for layer " +
                                        std::to_string(tensor.block) +
                                        ", which layers_to_transform leaves out"};
    }
    config.target_modules.push_back(module);
  }
  std::sort(config.target_modules.begin(), config.target_modules.end());
  const auto end = std::unique(config.target_modules.begin(), config.target_modules.end());
  config.target_modules.erase(end, config.target_modules.end());
  return {};
}

/// Opens adapter_model.safetensors, or says what is there instead.
Result<SafetensorsFile> open_tensors(const std::filesystem::path& folder,
                                     std::uint64_t limit_bytes) {
  const auto path = folder / "adapter_model.safetensors";
  const auto pickle = folder / "adapter_model.bin";
  if (!is_there(path) && is_there(pickle)) {
    return Error{Errc::unsupported,
                 pickle.string() +
                     ": is a pickle, which is not read because it may hold a program; open the "
                     "adapter with PEFT and save it again, which writes adapter_model.safetensors"};
  }
  return SafetensorsFile::open(path, limit_bytes);
}

}  // namespace

Result<AdapterFolder> read_adapter_folder(const std::filesystem::path& folder,
                                          std::uint64_t limit_bytes) {
  HIPPOCRYPT_TRY_VOID(check_adapter_place(folder));
  const auto config_path = folder / "adapter_config.json";
  HIPPOCRYPT_TRY(const std::string text, read_text_file(config_path, max_adapter_config_bytes));
  AdapterFolder adapter;
  HIPPOCRYPT_TRY(adapter.config, parse_adapter_config(text, config_path.string()));
  HIPPOCRYPT_TRY(SafetensorsFile file, open_tensors(folder, limit_bytes));
  HIPPOCRYPT_TRY(const FileContents contents, list_contents(file));
  HIPPOCRYPT_TRY_VOID(read_adapted(file, contents, adapter));
  for (const auto& [name, name_in_file] : contents.whole) {
    HIPPOCRYPT_TRY(auto values, read_values(file, name_in_file));
    adapter.whole.push_back({name, file.tensors().at(name_in_file).shape, std::move(values)});
  }
  HIPPOCRYPT_TRY(adapter.selector, read_selector(file));
  settle_scale(adapter);
  HIPPOCRYPT_TRY_VOID(settle_targets(adapter, folder.string()));
  return adapter;
}

}  // namespace hippocrypt::model
