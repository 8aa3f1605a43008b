#include "model/files/tokenizer_sample.hpp"

#include "base/file.hpp"
#include "base/sha256.hpp"
#include "base/trim.hpp"
#include "model/files/json.hpp"

namespace hippocrypt::model {
namespace {

constexpr std::size_t most_hashed_tokens = std::size_t{1} << 20;
constexpr std::size_t most_sampled_json_bytes = std::size_t{64} << 20;

/// Collects the tokens of a tokenizer.json or of a list, and hashes their final letters.
class TokenEndings : public JsonEvents {
 public:
  void add(std::uint64_t id, std::string_view token) {
    std::size_t begin = token.size();
    while (begin > 0 && (is_lower(token[begin - 1]) || is_upper(token[begin - 1]))) --begin;
    if (begin < token.size() && id < most_hashed_tokens) endings_[id] = token.substr(begin);
  }
  /// Returns those of the normaliser and the pre-tokenizer.
  const std::map<std::string, bool>& flags() const { return flags_; }

  std::string hash() const {
    Sha256 sum;
    for (const auto& [id, ending] : endings_) sum.add_u64(id).add_field(ending);
    return endings_.empty() ? "" : to_hex(sum.finish());
  }

  bool start_object(std::size_t) override {
    keys_.emplace_back();
    return true;
  }
  bool key(string_t& name) override {
    keys_.back() = name;
    return true;
  }
  bool string(string_t& text) override {
    if (is_in_added_token() && keys_.back() == "content") added_text_ = text;
    return true;
  }
  bool boolean(bool value) override {
    if (keys_.size() == 2 && (keys_[0] == "normalizer" || keys_[0] == "pre_tokenizer"))
      flags_[keys_[1]] = value;
    return true;
  }
  bool number_unsigned(number_unsigned_t id) override {
    if (keys_.size() == 3 && keys_[0] == "model" && keys_[1] == "vocab") add(id, keys_[2]);
    if (is_in_added_token() && keys_.back() == "id") added_id_ = id;
    return true;
  }
  bool end_object() override {
    if (is_in_added_token()) add(added_id_, added_text_);
    keys_.pop_back();
    return true;
  }

 private:
  bool is_in_added_token() const { return keys_.size() == 2 && keys_[0] == "added_tokens"; }

  std::map<std::uint64_t, std::string> endings_;
  std::map<std::string, bool> flags_;
  std::vector<std::string> keys_;  // the current key of each open object
  std::string added_text_;
  std::uint64_t added_id_ = 0;
};

/// tokenizer_config.json takes precedence over the `flags` of tokenizer.json.
std::map<std::string, bool> options_of(const std::filesystem::path& folder,
                                       const std::map<std::string, bool>& flags) {
  const auto config = JsonObject::read(folder / "tokenizer_config.json", most_sampled_json_bytes);
  std::map<std::string, bool> options;
  const auto add = [&](const char* name, const char* flag, bool otherwise) {
    const Json* given = config ? config->find(name) : nullptr;
    if (flags.contains(flag)) otherwise = flags.at(flag);
    return options[name] = given != nullptr && given->is_boolean() ? given->get<bool>() : otherwise;
  };
  if (flags.contains("lowercase")) {
    add("strip_accents", "strip_accents", add("do_lower_case", "lowercase", true));
    add("tokenize_chinese_chars", "handle_chinese_chars", true);
  } else if (flags.contains("add_prefix_space") && flags.contains("trim_offsets")) {
    add("add_prefix_space", "add_prefix_space", false);
  }
  return options;
}

}  // namespace

void sample_tokenizer(const std::filesystem::path& folder, bool is_encoder, ModelSample& sample) {
  TokenEndings tokens;
  std::map<std::string, bool> flags;
  if (const auto text = read_text_file(folder / "tokenizer.json", most_sampled_json_bytes)) {
    if (!parse_json_events(*text, "tokenizer.json", tokens)) return;
    flags = tokens.flags();
  } else if (const auto list = read_text_file(folder / "vocab.txt", most_sampled_json_bytes)) {
    std::string_view rest = *list;
    for (std::uint64_t id = 0; !rest.empty(); ++id)
      tokens.add(id, without_outer_spaces(cut_at(rest, '\n')));
    flags = {{"lowercase", true}};
  } else if (is_there(folder / "merges.txt")) {
    flags = {{"add_prefix_space", false}, {"trim_offsets", true}};
  }
  sample.vocabulary = tokens.hash();
  if (is_encoder) sample.tokenizer_options = options_of(folder, flags);
}

std::string vocabulary_hash(std::span<const std::string_view> tokens) {
  TokenEndings endings;
  for (std::size_t id = 0; id < tokens.size(); ++id) endings.add(id, tokens[id]);
  return endings.hash();
}

}  // namespace hippocrypt::model
