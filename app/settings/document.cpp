#include "app/settings/document.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>
#include <sstream>

#include "app/settings/config_text.hpp"
#include "app/settings/factor_file.hpp"
#include "app/settings/suggest.hpp"
#include "base/parse.hpp"
#include "base/utf8.hpp"
#include "model/files/json.hpp"

namespace hippocrypt::app {
namespace {

constexpr std::size_t longest_shown_value = 60;

Error invalid(std::string detail) { return Error{Errc::invalid_config, std::move(detail)}; }

std::vector<std::string> split(std::string_view key) {
  std::vector<std::string> parts;
  std::size_t begin = 0;
  while (true) {
    const std::size_t dot = key.find('.', begin);
    parts.emplace_back(key.substr(begin, dot - begin));
    if (dot == std::string_view::npos) return parts;
    begin = dot + 1;
  }
}

template <class Node>
Node* child_of(Node* node, std::string_view part) {
  if (node == nullptr) return nullptr;
  if (auto* table = node->as_table()) return table->get(part);
  if (auto* array = node->as_array()) {
    const std::optional<std::size_t> index = parse_number<std::size_t>(part);
    return index && *index < array->size() ? array->get(*index) : nullptr;
  }
  return nullptr;
}

bool is_same_or_below(std::string_view key, std::string_view ancestor) {
  if (key.substr(0, ancestor.size()) != ancestor) return false;
  return key.size() == ancestor.size() || key[ancestor.size()] == '.';
}

// The table that holds `text` as the value of "v"; nothing if it is no TOML.
std::optional<toml::table> parse_toml_value(std::string_view text) {
  if (text.find_first_of("\r\n") != std::string_view::npos) return std::nullopt;
  auto parsed = parse_toml(std::string{"v = "}.append(text));
  return parsed ? std::optional{std::move(*parsed)} : std::nullopt;
}

// The shortest text that reads back as the same number: 1e-05, not 1.0000000000000001e-05.
std::string real_text(double value) {
  std::array<char, 32> buffer{};
  const auto result = std::to_chars(buffer.data(), buffer.data() + buffer.size(), value);
  std::string text(buffer.data(), result.ptr);
  if (text.find_first_not_of("-0123456789") == std::string::npos) text.append(".0");
  return text;
}

/// The line of the first string with a control character, which a Windows path such as
/// "C:\\notes" has by mistake; 0: there is none. `prose` may have line breaks.
toml::source_index line_of_escape(const toml::node& node,
                                  std::span<const toml::node* const> prose) {
  toml::source_index line = 0;
  const auto look = [&line, prose](const toml::node& child) {
    if (line == 0 && std::ranges::count(prose, &child) == 0) line = line_of_escape(child, prose);
  };
  if (const toml::table* table = node.as_table()) {
    for (const auto& [key, child] : *table) look(child);
  } else if (const toml::array* array = node.as_array()) {
    for (const toml::node& child : *array) look(child);
  } else if (const auto* text = node.as_string()) {
    const std::string& value = text->get();
    const bool has_control = std::any_of(
        value.begin(), value.end(), [](char c) { return static_cast<unsigned char>(c) < 0x20; });
    if (has_control) return node.source().begin.line;
  }
  return line;
}

bool remove_below(toml::node& node, std::span<const std::string> parts) {
  if (toml::array* array = node.as_array()) {
    bool was_there = false;
    for (toml::node& entry : *array) was_there |= remove_below(entry, parts);
    return was_there;
  }
  toml::table* table = node.as_table();
  if (table == nullptr || !table->contains(parts.front())) return false;
  if (parts.size() > 1) return remove_below(*table->get(parts.front()), parts.subspan(1));
  return table->erase(parts.front()) > 0;
}

}  // namespace

Result<Document> Document::load(const std::filesystem::path& path,
                                std::span<const std::string> overrides) {
  Result<std::string> text = read_config_with_factor(path);
  if (!text.has_value()) {
    if (text.error().code == Errc::not_found)
      return invalid(path.string() +
                     ": no such file; give the path of a configuration (TOML), or the name of an "
                     "example; 'hippocrypt config example' lists them");
    if (text.error().code == Errc::invalid_config) return text.error();
    return invalid("the configuration cannot be read: " + text.error().detail);
  }
  return parse(*text, path, overrides);
}

Result<Document> Document::parse(std::string_view text, const std::filesystem::path& path,
                                 std::span<const std::string> overrides) {
  auto parsed = parse_toml(text, path.string());
  if (!parsed) return invalid(parsed.error().detail);
  Document document{path, std::move(*parsed)};
  const std::array prose{document.find("task.template"), document.find("task.instruction"),
                         document.find("task.input"), document.find("task.example_inputs"),
                         document.find("task.example_answers")};
  if (const auto line = line_of_escape(document.root_, prose); line > 0) {
    return invalid(path.string() + ":" + std::to_string(line) + ": " + backslash_advice);
  }
  toml::table* const encryption = document.root_["encryption"].as_table();
  if (encryption != nullptr && encryption->contains("backend")) {
    if (encryption->contains("oracle")) {
      return document.problem("encryption.backend",
                              "is an alias of encryption.oracle; set only one of them");
    }
    encryption->insert("oracle", std::move(*encryption->get("backend")));
    encryption->erase("backend");
  }
  for (const std::string& override_text : overrides)
    HIPPOCRYPT_TRY_VOID(document.apply(override_text));
  return document;
}

bool Document::remove(std::string_view key) { return remove_below(root_, split(key)); }

const toml::node* Document::find(std::string_view key) const {
  const toml::node* node = &root_;
  for (const std::string& part : split(key)) node = child_of(node, part);
  return node;
}

const Document::Override* Document::override_of(std::string_view key) const {
  // The last one that set the key, or a table that holds it, is the one in force.
  for (auto it = overrides_.rbegin(); it != overrides_.rend(); ++it)
    if (is_same_or_below(key, it->key)) return &*it;
  const toml::node* node = find(key);
  const bool written_in_file = node != nullptr && node->source().begin.line != 0;
  if (written_in_file) return nullptr;
  // A table that only exists because an override named a key inside it.
  for (auto it = overrides_.rbegin(); it != overrides_.rend(); ++it)
    if (node != nullptr && is_same_or_below(it->key, key)) return &*it;
  return nullptr;
}

std::string Document::place(std::string_view key) const {
  if (const Override* found = override_of(key)) return "--set " + found->text;
  // A missing key is looked for in its section: the line of the deepest part that is written down.
  const toml::node* node = &root_;
  toml::source_index line = 0;
  for (const std::string& part : split(key)) {
    node = child_of(node, part);
    if (node == nullptr) break;
    line = node->source().begin.line;
  }
  return line == 0 ? path_.string() : path_.string() + ":" + std::to_string(line);
}

Error Document::problem(std::string_view key, std::string_view sentence) const {
  std::string detail = place(key) + ": ";
  const toml::node* node = find(key);
  const Override* found = override_of(key);
  const bool place_says_it = found != nullptr && found->key == key;
  if (!place_says_it) {
    detail.append(key);
    if (node != nullptr && node->is_value()) detail.append(" = ").append(value_text(*node));
    detail.append(": ");
  }
  return invalid(detail.append(sentence));
}

Error Document::problem_at_first(const std::vector<std::string>& keys,
                                 std::string_view sentence) const {
  // What an override changed is what the user has just touched.
  for (const std::string& key : keys)
    if (find(key) != nullptr && override_of(key) != nullptr) return problem(key, sentence);
  for (const std::string& key : keys)
    if (find(key) != nullptr) return problem(key, sentence);
  return problem(keys.front(), sentence);
}

// The parts of a key, with the name of a hospital or group replaced by its position.
Result<std::vector<std::string>> Document::resolve(const std::string& text,
                                                   std::string_view key) const {
  std::vector<std::string> parts = split(key);
  if (parts.size() > max_toml_depth)
    return invalid("--set " + shown(key) + ": the key has too many parts; write it as section.key");
  if (std::any_of(parts.begin(), parts.end(), [](const std::string& p) { return p.empty(); }))
    return invalid("--set " + text + ": write it as key=value, for example privacy.delta=1e-6");
  if (key == "encryption.backend") parts.back() = "oracle";  // an alias
  const std::string kind = parts.front();
  if ((kind != "hospital" && kind != "group") || parts.size() < 3) return parts;
  // A name may hold dots, so it is all that stands between the first and the last one.
  const std::size_t begin = key.find('.') + 1;
  const std::string selector{key.substr(begin, key.rfind('.') - begin)};
  std::vector<std::string> names;
  std::optional<std::size_t> position;
  if (const toml::array* sections = root_[kind].as_array()) {
    for (std::size_t i = 0; i < sections->size(); ++i) {
      names.push_back(toml::node_view{sections->get(i)}["name"].value_or(std::to_string(i)));
      if (!position && names.back() == selector) position = i;
    }
  }
  if (names.empty())
    return invalid("--set " + text + ": the file has no [[" + kind + "]] section to change");
  if (!position) position = parse_number<std::size_t>(selector);
  if (!position || *position >= names.size())
    return invalid("--set " + text + ": there is no " + kind + " '" + selector +
                   "'; give a position, counted from 0, or a name: " + word_list(names, "or"));
  return std::vector<std::string>{kind, std::to_string(*position), parts.back()};
}

Result<std::string> Document::resolved_key(std::string_view key) const {
  HIPPOCRYPT_TRY(const std::vector<std::string> parts, resolve(std::string{key}, key));
  std::string resolved;
  for (const std::string& part : parts) resolved.append(resolved.empty() ? "" : ".").append(part);
  return resolved;
}

Status Document::apply(const std::string& text) {
  const std::size_t equals = text.find('=');
  if (equals == std::string::npos || equals == 0 || equals + 1 == text.size())
    return invalid("--set " + text + ": write it as key=value, for example privacy.delta=1e-6");
  std::string_view written_key = std::string_view{text}.substr(0, equals);
  while (!written_key.empty() && written_key.back() == ' ') written_key.remove_suffix(1);
  HIPPOCRYPT_TRY(const std::vector<std::string> parts, resolve(text, written_key));
  toml::node* node = &root_;
  std::string key;
  for (std::size_t i = 0; i + 1 < parts.size(); ++i) {
    if (i > 0) key.push_back('.');
    key.append(parts[i]);
    if (toml::table* table = node->as_table())
      table->insert(parts[i], toml::table{});  // if missing
    node = child_of(node, parts[i]);
    if (node == nullptr || (!node->is_table() && !node->is_array()))
      return invalid(std::string{"--set "}.append(text).append(": ").append(key).append(
          " holds no keys of its own"));
  }
  toml::table* table = node->as_table();
  if (table == nullptr)
    return invalid("--set " + text + ": " + key +
                   " is a list; name one entry, for example hospital.0.budget=4");
  if (!key.empty()) key.push_back('.');
  key.append(parts.back());
  // A value that is no TOML is a plain string: a wrong type is reported where the key is read.
  const std::string written = text.substr(equals + 1);
  toml::table value = parse_toml_value(written).value_or(toml::table{{"v", written}});
  table->insert_or_assign(parts.back(), std::move(*value.get("v")));
  overrides_.push_back({text, key});
  return {};
}

bool is_toml_value(std::string_view text) { return parse_toml_value(text).has_value(); }

std::string printed_toml(const toml::node& node) {
  return (std::ostringstream{} << toml::node_view{node}).str();
}

std::string value_text(const toml::node& node) {
  const auto* real = node.as_floating_point();
  return model::shortened(real != nullptr ? real_text(real->get()) : printed_toml(node),
                          longest_shown_value);
}

std::string kind_text(const toml::node& node) {
  if (node.is_table()) return "a section";
  if (node.is_array()) return "a list";
  if (node.is_string()) return "the string " + value_text(node);
  if (node.is_boolean()) return "the word " + value_text(node);
  if (node.is_number()) return "the number " + value_text(node);
  return "the date or time " + value_text(node);
}

}  // namespace hippocrypt::app
