#include "app/hub/download.hpp"

#include <fmt/format.h>

#include <array>
#include <set>

#include "app/hub/blob_download.hpp"
#include "app/hub/checksum.hpp"
#include "base/file.hpp"
#include "base/file_lock.hpp"
#include "model/files/foreign_model.hpp"
#include "model/files/hf_config.hpp"
#include "model/files/hf_shards.hpp"
#include "model/files/hub_cache.hpp"
#include "model/files/json.hpp"

namespace hippocrypt::app {
namespace {

namespace fs = std::filesystem;

constexpr const char* hub_config = "config.json";
constexpr std::size_t max_hub_json_bytes = std::size_t{16} << 20;
/// These are fetched where the model has them.
constexpr std::array optional_hub_files = {"generation_config.json",  "tokenizer_config.json",
                                           "special_tokens_map.json", "added_tokens.json",
                                           "chat_template.jinja",     "chat_template.json",
                                           "base_chat_template.jinja"};

Status create_cache_folder(const fs::path& folder) {
  std::error_code failure;
  fs::create_directories(folder, failure);
  if (!failure) return {};
  return Error{Errc::io, folder.string() + ": cannot create: " + failure.message() +
                             "; set HF_HOME to a folder that you may write to"};
}

class SnapshotDownload {
 public:
  SnapshotDownload(const HubClient& client, HubListing listing, ProgressListener& progress)
      : client_{client},
        listing_{std::move(listing)},
        progress_{progress},
        folder_{model::default_hub_cache() / model::hub_folder_name(client.name())} {
    out_.commit = listing_.commit;
    out_.snapshot = folder_ / "snapshots" / listing_.commit;
  }

  Result<DownloadedModel> run() {
    HIPPOCRYPT_TRY(const std::string weights_or_index, choose_weights());
    if (!has(hub_config)) return lacks(hub_config);
    HIPPOCRYPT_TRY(const auto tokenizer, choose_tokenizer());
    HIPPOCRYPT_TRY_VOID(fetch_config(tokenizer.front().starts_with("vocab.")));
    for (const std::string& name : tokenizer) HIPPOCRYPT_TRY_VOID(fetch(name));
    for (const char* name : optional_hub_files) {
      if (has(name)) HIPPOCRYPT_TRY_VOID(fetch(name));
    }
    HIPPOCRYPT_TRY(const auto weights, weight_files(weights_or_index));
    for (const std::string& name : weights) HIPPOCRYPT_TRY_VOID(fetch(name));
    HIPPOCRYPT_TRY_VOID(create_cache_folder(out_.snapshot));
    for (const HubFile* file : unlinked_) HIPPOCRYPT_TRY_VOID(link(*file));
    HIPPOCRYPT_TRY_VOID(write_file_atomically(folder_ / "refs" / "main", as_bytes(out_.commit)));
    return out_;
  }

 private:
  bool has(const std::string& name) const { return listing_.files.contains(name); }

  Error lacks(const std::string& what) const {
    return {Errc::unsupported, client_.name() + " has no " + what +
                                   "; choose a model with config.json, weights and a "
                                   "tokenizer, or download a GGUF file yourself and give its path"};
  }

  /// Returns the file that holds or names the one copy of the weights that a model is opened with.
  Result<std::string> choose_weights() const {
    for (const char* name : model::weight_file_names) {
      if (has(name)) return std::string{name};
    }
    return lacks("model.safetensors or pytorch_model.bin");
  }

  Result<std::vector<std::string>> choose_tokenizer() const {
    for (const char* name : {"tokenizer.json", "tokenizer.model", "vocab.txt", "spm.model"}) {
      if (has(name)) return std::vector<std::string>{name};
    }
    if (has("sentencepiece.bpe.model")) {
      return Error{Errc::unsupported,
                   client_.name() +
                       " has sentencepiece.bpe.model but no tokenizer.json; save the model and its "
                       "tokenizer with transformers' save_pretrained, and give that folder"};
    }
    if (!has("vocab.json") || !has("merges.txt")) return lacks("tokenizer.json or vocab.txt");
    return std::vector<std::string>{"vocab.json", "merges.txt"};
  }

  /// Refuses a model that cannot be opened before its weights are fetched. Only an encoder's
  /// tokenizer can be made from a bare vocabulary.
  Status fetch_config(bool has_bare_vocabulary) {
    HIPPOCRYPT_TRY(const fs::path path, fetch(hub_config));
    HIPPOCRYPT_TRY(const std::string text, read_text_file(path, max_hub_json_bytes));
    HIPPOCRYPT_TRY(const auto config,
                   model::parse_hf_config(text, client_.name() + "/" + hub_config));
    HIPPOCRYPT_TRY(const auto json, model::JsonObject::parse(text, hub_config));
    if (has_bare_vocabulary && model::is_causal_model(json)) return lacks("tokenizer.json");
    if (config.unsupported.empty()) return {};
    if (model::is_causal_model(json)) return {};  // The PyTorch engine can open it.
    return Error{Errc::unsupported,
                 fmt::format("{} needs what is not supported: {}; choose another model",
                             client_.name(), fmt::join(config.unsupported, ", "))};
  }

  Result<std::set<std::string>> weight_files(const std::string& chosen) {
    if (!chosen.ends_with(".json")) return std::set<std::string>{chosen};
    HIPPOCRYPT_TRY(const fs::path path, fetch(chosen));
    HIPPOCRYPT_TRY(const std::string text, read_text_file(path, max_hub_json_bytes));
    HIPPOCRYPT_TRY(const auto index, model::JsonObject::parse(text, client_.name() + "/" + chosen));
    HIPPOCRYPT_TRY(const auto tensors, index.object("weight_map"));
    std::set<std::string> shards;
    for (const model::Json& shard : tensors.json()) {
      const std::string name = shard.is_string() ? shard.get<std::string>() : "";
      if (!(name.ends_with(".safetensors") || name.ends_with(".bin")) || !has(name)) {
        return lacks("weights file '" + model::shortened(name) + "', which its index names");
      }
      shards.insert(name);
    }
    if (shards.empty()) return lacks("weights in its index");
    return shards;
  }

  /// Takes the lock that huggingface_hub takes for the same file.
  Result<FileLock> lock(const HubFile& file) const {
    const fs::path path =
        folder_.parent_path() / ".locks" / folder_.filename() / (file.hash + ".lock");
    for (bool is_first = true;; is_first = false) {
      auto taken = FileLock::try_take(path);
      if (taken || taken.error().code != Errc::unavailable) return taken;
      if (is_first)
        progress_.note(
            Notice::info("waiting", file.name + ": waiting for another download of this file"));
      HIPPOCRYPT_TRY_VOID(client_.pause(0.1));
    }
  }

  /// Returns where the verified content of a listed file is.
  Result<fs::path> fetch(const std::string& name) {
    const HubFile& file = listing_.files.at(name);
    HIPPOCRYPT_TRY_VOID(check_hub_file(client_, file));
    out_.files.push_back(name);
    out_.bytes += file.bytes;
    HIPPOCRYPT_TRY(const bool is_cached, matches_hub_file(client_, out_.snapshot / name, file));
    if (is_cached) return out_.snapshot / name;
    HIPPOCRYPT_TRY_VOID(create_cache_folder(folder_ / "blobs"));
    HIPPOCRYPT_TRY(const FileLock held, lock(file));
    fs::path blob = folder_ / "blobs" / file.hash;
    unlinked_.push_back(&file);
    HIPPOCRYPT_TRY(const bool has_blob, matches_hub_file(client_, blob, file));
    if (has_blob) return blob;
    const std::string url =
        client_.endpoint() + '/' + client_.name() + "/resolve/" + out_.commit + '/' + name;
    HIPPOCRYPT_TRY(const auto received, download_blob(client_, url, file, blob, progress_));
    out_.received_bytes += received;
    return blob;
  }

  /// Links the snapshot's file to its blob, or copies the blob where symbolic links are not to be
  /// had.
  Status link(const HubFile& file) const {
    HIPPOCRYPT_TRY(const FileLock held, lock(file));
    const fs::path target = out_.snapshot / file.name;
    const fs::path temporary = out_.snapshot / ("." + file.name + ".new");
    std::error_code failure;
    fs::remove(temporary, failure);
    // The blob may itself be a link into the store that huggingface_hub shares between models.
    const fs::path blob = fs::canonical(folder_ / "blobs" / file.hash, failure);
    if (is_hub_switch_on("HF_HUB_DISABLE_SYMLINKS")) {
      fs::create_hard_link(blob, temporary, failure);
    } else {
      fs::create_symlink("../../blobs/" + file.hash, temporary, failure);
    }
    if (failure) fs::copy_file(blob, temporary, failure);
    if (!failure) fs::rename(temporary, target, failure);
    if (!failure) return {};
    return Error{Errc::io, target.string() + ": cannot write: " + failure.message()};
  }

  const HubClient& client_;
  const HubListing listing_;
  ProgressListener& progress_;
  const fs::path folder_;
  std::vector<const HubFile*> unlinked_;
  DownloadedModel out_;
};

}  // namespace

Result<DownloadedModel> download_model(const std::string& name, ProgressListener& progress,
                                       const std::atomic<bool>& stop) {
  HIPPOCRYPT_TRY(const HubClient client, HubClient::create(name, progress, stop));
  HIPPOCRYPT_TRY(HubListing listing, fetch_hub_listing(client));
  auto downloaded = SnapshotDownload{client, std::move(listing), progress}.run();
  if (downloaded || downloaded.error().code != Errc::cancelled) return downloaded;
  return Error{Errc::cancelled, "stopped by the user; the same command resumes the download"};
}

}  // namespace hippocrypt::app
