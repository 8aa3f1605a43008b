#include "cli/console/drafts.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>

#include "app/common/shipped_files.hpp"
#include "app/settings/factor_file.hpp"
#include "app/settings/toml_parser.hpp"
#include "base/file.hpp"
#include "base/folder_entries.hpp"

namespace hippocrypt::cli {
namespace {

constexpr std::string_view draft_prefix = ".draft-";
constexpr std::size_t most_drafts = 64;

/// Names a hidden file, and deletes it in the end. It lies in the console's folder, because the
/// paths of a configuration are relative to its own.
class DraftFile {
 public:
  DraftFile() {
    static std::atomic<std::uint64_t> count = 0;
    name_ = fmt::format("{}{}-{}.toml", draft_prefix, ::getpid(), ++count);
  }
  DraftFile(const DraftFile&) = delete;
  DraftFile& operator=(const DraftFile&) = delete;
  ~DraftFile() {
    std::error_code ignored;
    std::filesystem::remove(name_, ignored);
  }

  const std::string& name() const { return name_; }

 private:
  std::string name_;
};

/// Deletes the factor that a configuration names, unless it is among the `earlier` files.
void remove_new_factor(const std::string& text, const std::vector<std::filesystem::path>& earlier) {
  for (const std::filesystem::path& file : folder_entries(".")) {
    std::error_code ignored;
    if (file.extension() == ".factor" && text.contains(file.filename().string()) &&
        !std::ranges::contains(earlier, file))
      std::filesystem::remove(file, ignored);
  }
}

/// The comment at the top of a configuration names its file.
std::string with_file_name(std::string text, const std::string& draft, const std::string& file) {
  const std::size_t at = text.find(draft);
  return at == std::string::npos ? text : text.replace(at, draft.size(), file);
}

}  // namespace

Result<Json> Drafts::add(const std::string& replaced, const UseFile& write) {
  const DraftFile file;
  const std::lock_guard factors{factors_};
  const auto earlier = folder_entries(".");
  Result<Json> answer = write(file.name());
  const auto written = read_text_file(file.name(), app::max_config_bytes);
  const auto whole = app::read_config_with_factor(file.name());
  if (written) remove_new_factor(*written, earlier);
  if (!answer) return answer;
  if (!written || !whole) return written ? whole.error() : written.error();
  (*answer)["file"] = file.name();
  (*answer)["toml"] = with_file_name(*written, file.name(), "FILE");

  const std::lock_guard lock{mutex_};
  std::erase_if(drafts_, [&replaced](const Draft& draft) { return draft.name == replaced; });
  if (drafts_.size() == most_drafts) drafts_.pop_front();
  drafts_.push_back({file.name(), *whole});
  return answer;
}

Result<std::string> Drafts::text_of(const std::string& name) {
  const std::lock_guard lock{mutex_};
  const auto draft = std::ranges::find(drafts_, name, &Draft::name);
  if (draft != drafts_.end()) return draft->text;
  return Error{Errc::not_found, "this draft has expired; reload the page to make it again"};
}

Result<Json> Drafts::with_file(const std::string& config, const UseFile& use) {
  if (!config.starts_with(draft_prefix)) return use(app::own_or_example(config));
  HIPPOCRYPT_TRY(const std::string text, text_of(config));
  const DraftFile file;
  HIPPOCRYPT_TRY_VOID(write_file_atomically(file.name(), as_bytes(text), Readers::owner));
  return use(file.name());
}

Result<std::string> Drafts::save(const std::string& config, const std::string& run) {
  if (!config.starts_with(draft_prefix)) return app::own_or_example(config);
  HIPPOCRYPT_TRY(const std::string text, text_of(config));
  // A study's files have these names.
  const bool is_reserved =
      run == "site" || run == "federation" || run == "server" || run == "aggregator";
  const std::string stem = is_reserved ? run + "-run" : run;
  const std::lock_guard factors{factors_};
  std::string file = stem + ".toml";
  for (int i = 2; is_there(file); ++i) {
    const auto there = app::read_config_with_factor(file);
    if (there && *there == with_file_name(text, config, file)) return file;
    file = fmt::format("{}-{}.toml", stem, i);
  }
  HIPPOCRYPT_TRY_VOID(app::write_config_text(file, with_file_name(text, config, file)));
  return file;
}

}  // namespace hippocrypt::cli
