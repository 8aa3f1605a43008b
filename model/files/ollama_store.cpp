#include "model/files/ollama_store.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <vector>

#include "base/file.hpp"
#include "base/folder_entries.hpp"
#include "base/text.hpp"
#include "base/trim.hpp"
#include "model/files/json.hpp"

namespace hippocrypt::model {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view scheme = "ollama:";
/// The registry that Ollama means where a name has no host.
constexpr std::string_view ollama_registry = "registry.ollama.ai";
constexpr std::size_t max_part_bytes = 128;
constexpr std::size_t max_manifest_bytes = std::size_t{1} << 20;
constexpr std::size_t max_text_layer_bytes = std::size_t{1} << 20;
constexpr std::size_t max_listed = 20;
constexpr std::string_view layer_prefix = "application/vnd.ollama.image.";

/// Whether Ollama takes both for the same: it ignores the case of letters.
bool same_ollama_part(std::string_view a, std::string_view b) { return lower(a) == lower(b); }

/// Addresses of pages that people copy, and the registries that have their models.
std::string registry_of(std::string_view host) {
  if (same_ollama_part(host, "huggingface.co")) return "hf.co";
  if (same_ollama_part(host, "ollama.com")) return std::string{ollama_registry};
  return std::string{host};
}

/// Whether `text` can be a folder of the store, and never a way out of one. Letters, digits, '.',
/// '_' and '-', the first a letter or digit.
bool is_ollama_part(std::string_view text) {
  const auto is_alphanumeric = [](char c) { return is_lower(to_lower(c)) || is_digit(c); };
  return !text.empty() && text.size() <= max_part_bytes && is_alphanumeric(text.front()) &&
         std::all_of(text.begin(), text.end(), [&](char c) {
           return is_alphanumeric(c) || c == '.' || c == '_' || c == '-';
         });
}

/// The same, with or without a port.
bool is_ollama_host(std::string_view text) {
  const std::size_t colon = text.find(':');
  if (colon == text.npos) return is_ollama_part(text);
  const std::string_view port = text.substr(colon + 1);
  return is_ollama_part(text.substr(0, colon)) && !port.empty() && port.size() <= 5 &&
         std::all_of(port.begin(), port.end(), is_digit);
}

struct OllamaName {
  std::string host;  ///< with its port; empty: any
  std::string space, model, tag;
};

/// Names as Ollama's own client takes them: [SCHEME://][HOST[:PORT]/][NAMESPACE/]MODEL[:TAG];
/// without a tag "latest", without a namespace "library". Errors: malformed.
Result<OllamaName> parse_ollama_name(std::string_view text) {
  OllamaName name{"", "library", "", "latest"};
  std::string_view path = text;
  if (const std::size_t scheme = path.find("://"); scheme != path.npos) {
    path.remove_prefix(scheme + 3);
  }
  const std::size_t last_slash = path.rfind('/');
  const std::size_t colon = path.find(':', last_slash == path.npos ? 0 : last_slash + 1);
  if (colon != path.npos) {
    name.tag = path.substr(colon + 1);
    path = path.substr(0, colon);
  }
  std::vector<std::string_view> parts;
  for (std::size_t slash = path.find('/'); slash != path.npos; slash = path.find('/')) {
    parts.push_back(path.substr(0, slash));
    path.remove_prefix(slash + 1);
  }
  name.model = path;
  if (!parts.empty()) name.space = parts.back();
  if (parts.size() == 2) name.host = registry_of(parts.front());
  const bool is_good = parts.size() <= 2 && is_ollama_part(name.model) &&
                       is_ollama_part(name.tag) && is_ollama_part(name.space) &&
                       (parts.size() < 2 || is_ollama_host(name.host));
  if (is_good) return name;
  return Error{Errc::malformed,
               "an Ollama model is named MODEL, MODEL:TAG, NAMESPACE/MODEL:TAG or "
               "HOST/NAMESPACE/MODEL:TAG, with letters, digits, '.', '_' and '-'"};
}

/// Whether this user may not read `path`, because of its own permissions or those above it.
bool is_forbidden(const fs::path& path) {
  return ::access(path.c_str(), R_OK) != 0 && errno == EACCES;
}

/// The sentence for that, with the outermost folder that is closed, or the file.
Error forbidden(const fs::path& store, const fs::path& path) {
  fs::path closed = path;
  for (fs::path above = path.parent_path(); !above.empty() && above != above.root_path();
       above = above.parent_path()) {
    if (::access(above.c_str(), X_OK) != 0 && errno == EACCES) closed = above;
  }
  // A folder above the store, such as a home, has other things in it that stay closed.
  const bool is_above = !closed.string().starts_with(store.string());
  const std::string way_out = is_above ? "a+x " + closed.string() : "-R a+rX " + store.string();
  return Error{Errc::io, store.string() + ": this user may not read the Ollama store, because " +
                             closed.string() +
                             " is closed to it; run the program as the user of Ollama, or let "
                             "others in with `sudo chmod " +
                             way_out + "`"};
}

/// Names of what is right in `folder`, in order; none when it cannot be read.
std::vector<std::string> names_in(const fs::path& folder) {
  std::vector<std::string> out;
  for (const fs::path& entry : folder_entries(folder)) {
    if (is_ollama_host(entry.filename().string())) out.push_back(entry.filename().string());
  }
  return out;
}

/// "a:latest", "b:7b"; at most `limit`.
std::vector<std::string> names_of_models(const fs::path& manifests, std::size_t limit) {
  std::vector<std::string> out;
  for (const auto& host : names_in(manifests)) {
    for (const auto& space : names_in(manifests / host)) {
      for (const auto& model : names_in(manifests / host / space)) {
        for (const auto& tag : names_in(manifests / host / space / model)) {
          if (out.size() == limit) return out;
          std::string& name = out.emplace_back(space == "library" ? "" : space + "/");
          name.append(model).append(":").append(tag);
        }
      }
    }
  }
  return out;
}

/// All of them for a sentence; only some of very many.
std::string list_models(const fs::path& manifests) {
  auto names = names_of_models(manifests, max_listed + 1);
  if (names.size() > max_listed) names.back() = "...";
  return names.empty() ? "no model" : fmt::format("{}", fmt::join(names, ", "));
}

struct Blob {
  std::string file;  ///< name in blobs/
  std::uint64_t size_bytes = 0;
};

/// "sha256-<hex>" of the digest "sha256:<hex>". Errors: malformed.
Result<std::string> blob_name(const JsonObject& layer) {
  HIPPOCRYPT_TRY(const std::string digest, layer.text("digest"));
  constexpr std::string_view kind = "sha256:";
  const std::string_view hex =
      std::string_view{digest}.substr(std::min(kind.size(), digest.size()));
  const bool is_good = digest.compare(0, kind.size(), kind) == 0 && hex.size() == 64 &&
                       hex.find_first_not_of("0123456789abcdef") == std::string_view::npos;
  if (!is_good) return layer.wrong("digest", "sha256: and 64 hexadecimal digits");
  return "sha256-" + std::string{hex};
}

/// What a manifest lists of a model; what it lacks has no file.
struct Manifest {
  Blob weights, chat_template, parameters;
};

Status read_layer(const Json& item, const std::string& source, Manifest& out) {
  HIPPOCRYPT_TRY(const JsonObject layer, JsonObject::of(item, source + ": a layer"));
  HIPPOCRYPT_TRY(const std::string type, layer.text("mediaType"));
  const bool is_image = type.compare(0, layer_prefix.size(), layer_prefix) == 0;
  const std::string kind = is_image ? type.substr(layer_prefix.size()) : "";
  if (kind == "adapter" || kind == "projector") {
    return Error{Errc::unsupported, source + ": the model has a layer of kind " + kind +
                                        ", which is not supported; use a model without one"};
  }
  if (kind != "model" && kind != "template" && kind != "params") return {};
  Blob& blob = kind == "model"      ? out.weights
               : kind == "template" ? out.chat_template
                                    : out.parameters;
  if (kind == "model" && !blob.file.empty()) {
    return Error{Errc::unsupported, source + ": models of several files are not supported"};
  }
  HIPPOCRYPT_TRY(blob.file, blob_name(layer));
  HIPPOCRYPT_TRY(blob.size_bytes, layer.unsigned_value("size"));
  return {};
}

Result<Manifest> read_manifest(const fs::path& path) {
  HIPPOCRYPT_TRY(const JsonObject manifest, JsonObject::read(path, max_manifest_bytes));
  HIPPOCRYPT_TRY(const Json* layers, manifest.require("layers"));
  if (!layers->is_array()) return manifest.wrong("layers", "a list");
  Manifest out;
  for (const Json& item : *layers) HIPPOCRYPT_TRY_VOID(read_layer(item, path.string(), out));
  if (!out.weights.file.empty()) return out;
  return Error{Errc::malformed, path.string() + ": lists no layer that holds a model"};
}

/// The entries of `folder` that Ollama takes for `name`: that of the same letters, or else those
/// that differ in their case.
std::vector<fs::path> entries_named(const fs::path& folder, const std::string& name) {
  if (is_there(folder / name) || is_forbidden(folder / name)) return {folder / name};
  std::vector<fs::path> out;
  for (const auto& entry : names_in(folder)) {
    if (same_ollama_part(entry, name)) out.push_back(folder / entry);
  }
  return out;
}

/// Manifests of `name`, one for every host that has it; that of Ollama's own registry alone where
/// the name has no host.
std::vector<fs::path> manifests_of(const OllamaName& name, const fs::path& manifests) {
  std::vector<fs::path> found;
  if (name.host.empty()) {
    for (const auto& host : names_in(manifests)) found.push_back(manifests / host);
  } else {
    found = entries_named(manifests, name.host);
  }
  for (const std::string* part : {&name.space, &name.model, &name.tag}) {
    std::vector<fs::path> deeper;
    for (const fs::path& folder : found) {
      for (fs::path& entry : entries_named(folder, *part)) deeper.push_back(std::move(entry));
    }
    found = std::move(deeper);
  }
  if (!name.host.empty()) return found;
  const std::string own = (manifests / ollama_registry / "").string();
  const auto preferred = std::find_if(found.begin(), found.end(), [&own](const fs::path& path) {
    return path.string().starts_with(own);
  });
  return preferred == found.end() ? found : std::vector<fs::path>{*preferred};
}

/// The manifest that `name` means. Errors: those of find_ollama_model.
Result<Manifest> find_manifest(std::string_view name, const fs::path& store) {
  HIPPOCRYPT_TRY(const OllamaName wanted, parse_ollama_name(name));
  const fs::path manifests = store / "manifests";
  if (is_forbidden(manifests)) return forbidden(store, manifests);
  std::error_code ignored;
  if (!fs::is_directory(manifests, ignored)) {
    return Error{
        Errc::not_found,
        store.string() +
            ": is not an Ollama store, because it has no folder manifests; set OLLAMA_MODELS"};
  }
  const auto found = manifests_of(wanted, manifests);
  if (found.empty()) {
    return Error{Errc::not_found, store.string() + ": there is no model " + std::string{name} +
                                      "; the store has " + list_models(manifests)};
  }
  for (const fs::path& path : found) {
    if (is_forbidden(path)) return forbidden(store, path);
  }
  HIPPOCRYPT_TRY(Manifest manifest, read_manifest(found.front()));
  for (std::size_t i = 1; i < found.size(); ++i) {
    HIPPOCRYPT_TRY(const Manifest other, read_manifest(found[i]));
    if (other.weights.file == manifest.weights.file) continue;
    return Error{Errc::mismatch, store.string() + ": two hosts have different models named " +
                                     std::string{name} + "; give HOST/NAMESPACE/MODEL:TAG"};
  }
  return manifest;
}

Result<fs::path> check_blob(const Blob& blob, const fs::path& store) {
  fs::path path = store / "blobs" / blob.file;
  if (is_forbidden(path)) return forbidden(store, path);
  std::error_code failure;
  if (!fs::is_regular_file(path, failure)) {
    return Error{Errc::not_found,
                 path.string() + ": the model's file is not in the store; pull the model again"};
  }
  const std::uint64_t size = fs::file_size(path, failure);
  if (failure) return Error{Errc::io, path.string() + ": " + failure.message()};
  if (size == blob.size_bytes) return path;
  return Error{Errc::mismatch, path.string() + ": has " + std::to_string(size) +
                                   " bytes, but the manifest says " +
                                   std::to_string(blob.size_bytes) + "; pull the model again"};
}

/// Without the spaces and quotes that Ollama ignores round the value of a variable.
std::string_view unquoted(std::string_view value) {
  return without_outer_spaces(value, " \t\r\n\"'");
}

/// The text of one layer; empty where the model has none.
Result<std::string> read_text_layer(const Blob& blob, const fs::path& store) {
  if (blob.file.empty()) return std::string{};
  HIPPOCRYPT_TRY(const fs::path path, check_blob(blob, store));
  return read_text_file(path, max_text_layer_bytes);
}

bool is_store(const fs::path& folder) {
  return is_there(folder / "manifests") || is_forbidden(folder / "manifests");
}

}  // namespace

std::vector<std::string> list_ollama_models(const fs::path& store) {
  constexpr std::size_t most = 1000;
  return names_of_models(store / "manifests", most);
}

fs::path default_ollama_store() {
  if (const char* set = std::getenv("OLLAMA_MODELS"); set != nullptr && !unquoted(set).empty()) {
    return unquoted(set);
  }
  const fs::path service = "/usr/share/ollama/.ollama/models";
  const char* home = std::getenv("HOME");
  if (home == nullptr || *home == '\0') return service;
  fs::path own = fs::path{home} / ".ollama" / "models";
  return !is_store(own) && is_store(service) ? service : own;
}

std::optional<std::string_view> ollama_name(std::string_view spec) {
  if (spec.substr(0, scheme.size()) != scheme) return {};
  return spec.substr(scheme.size());
}

Result<fs::path> find_ollama_model(std::string_view name, const fs::path& store) {
  HIPPOCRYPT_TRY(const Manifest manifest, find_manifest(name, store));
  return check_blob(manifest.weights, store);
}

Result<std::string> read_ollama_template(std::string_view name, const fs::path& store) {
  HIPPOCRYPT_TRY(const Manifest manifest, find_manifest(name, store));
  return read_text_layer(manifest.chat_template, store);
}

Result<std::string> read_ollama_parameters(std::string_view name, const fs::path& store) {
  HIPPOCRYPT_TRY(const Manifest manifest, find_manifest(name, store));
  return read_text_layer(manifest.parameters, store);
}

}  // namespace hippocrypt::model
