#include "app/common/shipped_files.hpp"

#include <algorithm>
#include <string_view>

#include "base/file.hpp"
#include "base/replace_all.hpp"
#include "base/text.hpp"

namespace hippocrypt::app {
namespace fs = std::filesystem;
namespace {

constexpr std::size_t most_bytes = std::size_t{1} << 20;
constexpr std::string_view ending = ".toml";

fs::path example_path(const std::string& name) {
  return shipped_folder() / "configs" / (name + std::string{ending});
}

/// Up to the first full stop of the comment at the top.
std::string first_sentence(std::string_view text) {
  std::string sentence;
  while (!text.empty() && text.front() == '#') {
    sentence += cut_at(text, '\n').substr(1);
  }
  sentence = sentence.substr(0, sentence.find('.'));
  return sentence.empty() ? sentence : sentence.substr(1);
}

Error no_examples() {
  return {Errc::not_found, "the examples that ship with the program should be in " +
                               (shipped_folder() / "configs").string() +
                               ", but are not; install the program again"};
}

}  // namespace

std::string own_or_shipped(const std::string& name) {
  const bool can_ship = name.rfind("data/", 0) == 0 || name.rfind("configs/", 0) == 0;
  if (!can_ship || is_there(name)) return name;
  const fs::path shipped = shipped_folder() / name;
  return is_there(shipped) ? shipped.string() : name;
}

std::string own_or_example(const std::string& name) {
  const bool is_bare = !name.empty() && name.find_first_of("/.") == std::string::npos;
  std::error_code error;
  if (!is_bare || fs::is_regular_file(name, error)) return own_or_shipped(name);
  const fs::path example = example_path(name);
  return is_there(example) ? example.string() : name;
}

Result<std::vector<Example>> list_examples() {
  std::vector<Example> examples;
  std::error_code error;
  for (const auto& entry : fs::directory_iterator{shipped_folder() / "configs", error}) {
    if (entry.path().extension() != ending) continue;
    HIPPOCRYPT_TRY(const std::string text, read_text_file(entry.path(), most_bytes));
    examples.push_back({entry.path().stem().string(), first_sentence(text)});
  }
  if (examples.empty()) return no_examples();
  std::ranges::sort(examples, {}, &Example::name);
  return examples;
}

Result<std::string> text_of_example(const std::string& name) {
  if (!is_there(example_path(name))) {
    return Error{Errc::invalid_config,
                 "no example is called '" + name + "'; 'hippocrypt config example' lists them"};
  }
  HIPPOCRYPT_TRY(std::string text, read_text_file(example_path(name), most_bytes));
  return replace_all(text, "\"../", '"' + shipped_folder().string() + '/');
}

}  // namespace hippocrypt::app
