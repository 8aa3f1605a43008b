#include "notes/reading/json_record.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/utf8.hpp"
#include "notes/reading/patient_id.hpp"

namespace hippocrypt::notes {
namespace {

struct Speaker {
  std::string_view name;
  Role role;
};
constexpr Speaker speakers[] = {{"system", Role::system},       {"developer", Role::system},
                                {"user", Role::user},           {"human", Role::user},
                                {"assistant", Role::assistant}, {"gpt", Role::assistant},
                                {"model", Role::assistant},     {"chatgpt", Role::assistant}};

/// What the parser finds, event by event; the names are the library's. The depth is 1 between the
/// fields of the record, 2 between messages and 3 between the fields of a message.
class RecordSax final : public nlohmann::json_sax<nlohmann::json> {
 public:
  RecordSax(FieldCatalogue& catalogue, JsonRecord& out) : catalogue_{catalogue}, out_{out} {}

  std::string failure;

  bool null() override {
    out_.is_text_missing |= depth_ == 1 && !is_passing() && role_ >= FieldRole::text;
    return depth_ == 1 || scalar({}, "null");
  }
  bool boolean(bool) override { return scalar({}, "a boolean"); }
  bool number_integer(number_integer_t value) override { return number(std::to_string(value)); }
  bool number_unsigned(number_unsigned_t value) override { return number(std::to_string(value)); }
  bool number_float(number_float_t, const string_t& text) override { return number(text); }
  bool string(string_t& value) override { return scalar(&value, "a string"); }
  bool binary(binary_t&) override { return fail("not a JSON object"); }
  bool start_object(std::size_t) override { return open("an object", depth_ != 1); }
  bool start_array(std::size_t) override {
    return open("an array", depth_ == 1 && role_ == FieldRole::messages);
  }
  bool end_object() override {
    if (depth_ == 3 && !is_passing()) add_turn();
    return close();
  }
  bool end_array() override { return close(); }
  bool key(string_t& name) override;
  bool parse_error(std::size_t position, const std::string&,
                   const nlohmann::json::exception&) override {
    return fail(fmt::format("not a JSON object (near character {})", position));
  }

 private:
  bool is_passing() const { return passed_from_ > 0; }
  bool fail(std::string what) {
    if (failure.empty()) failure = std::move(what);
    return false;
  }
  void note_problem(std::string what) {
    if (out_.problem.empty()) out_.problem = std::move(what);
  }
  /// The messages cannot be used; the rest of them is passed over.
  void drop_messages(std::string what);
  bool open(const char* type, bool is_expected);
  bool close();
  bool number(const std::string& text);
  bool scalar(std::string* text, const char* type);
  void message_scalar(std::string* text, const char* type);
  void add_field(std::string value) {
    out_.record.names.push_back(name_);
    out_.record.values.push_back(std::move(value));
  }
  void add_turn();

  static constexpr std::size_t deepest = 64;
  FieldCatalogue& catalogue_;
  JsonRecord& out_;
  std::size_t depth_ = 0;
  std::size_t passed_from_ = 0;  // everything deeper than this is passed over; 0: nothing is
  std::string name_;             // of the field under way
  FieldRole role_ = FieldRole::other;
  enum class Part { other, speaker, words } part_ = Part::other;  // of the message
  std::optional<Role> speaker_;
  std::optional<std::string> words_;
};

void RecordSax::drop_messages(std::string what) {
  note_problem(std::move(what));
  out_.record.turns.clear();
  out_.record.names.pop_back();
  out_.record.values.pop_back();
  passed_from_ = 1;
}

bool RecordSax::open(const char* type, bool is_expected) {
  ++depth_;
  if (depth_ > deepest) return fail(fmt::format("nested more than {} deep", deepest));
  if (is_passing()) return true;
  if (depth_ == 1) return is_expected || fail(fmt::format("{}, not a JSON object", type));
  if (depth_ == 2) {
    if (is_expected) {
      add_field({});  // whose turns follow
      return true;
    }
    if (role_ != FieldRole::other) {
      note_problem(
          fmt::format("field '{}' is {}; it must be {}, and a list of notes the whole file",
                      shown(name_), type, role_ == FieldRole::messages ? "a list" : "a string"));
    }
    passed_from_ = 1;
  } else if (depth_ == 3) {
    speaker_.reset();
    words_.reset();
    if (!is_expected) drop_messages("an entry of the messages is an array; it must be an object");
  } else if (part_ == Part::other) {
    passed_from_ = depth_ - 1;
  } else {
    drop_messages(fmt::format("the text of a message is {}; it must be a string", type));
  }
  return true;
}

bool RecordSax::close() {
  --depth_;
  if (passed_from_ >= depth_) passed_from_ = 0;
  return true;
}

bool RecordSax::key(string_t& name) {
  if (is_passing()) return true;
  if (depth_ == 3) {
    part_ = name == "role" || name == "from"       ? Part::speaker
            : name == "content" || name == "value" ? Part::words
                                                   : Part::other;
    return true;
  }
  role_ = catalogue_.role_of(name);
  if (role_ == FieldRole::other) return true;
  constexpr std::size_t most_fields = 64;
  const auto& names = out_.record.names;
  if (names.size() == most_fields) return fail("too many fields that could be the text");
  if (std::find(names.begin(), names.end(), name) != names.end()) {
    return fail(fmt::format("field '{}' is given twice", shown(name)));
  }
  name_ = std::move(name);
  return true;
}

bool RecordSax::number(const std::string& text) {
  const bool may_be_number = role_ != FieldRole::other && role_ < FieldRole::text;
  if (is_passing() || depth_ != 1 || !may_be_number) return scalar({}, "a number");
  out_.has_number_as_patient |= role_ == FieldRole::patient;
  add_field(plain_id(text));
  return true;
}

bool RecordSax::scalar(std::string* text, const char* type) {
  if (is_passing()) return true;
  if (depth_ == 0) return fail(fmt::format("{}, not a JSON object", type));
  if (depth_ == 2) {
    drop_messages(fmt::format("an entry of the messages is {}; it must be an object", type));
  } else if (depth_ == 3) {
    message_scalar(text, type);
  } else if (role_ != FieldRole::other) {
    if (text != nullptr && role_ != FieldRole::messages) {
      add_field(std::move(*text));
    } else {
      note_problem(fmt::format("field '{}' is {}; it must be {}", shown(name_), type,
                               role_ == FieldRole::messages ? "a list" : "a string"));
    }
  }
  return true;
}

void RecordSax::message_scalar(std::string* text, const char* type) {
  if (part_ == Part::other) return;
  if (text == nullptr) {
    drop_messages(fmt::format("the {} of a message is {}; it must be a string",
                              part_ == Part::speaker ? "role" : "text", type));
    return;
  }
  if (part_ == Part::words) {
    words_ = std::move(*text);
    return;
  }
  const auto found = std::find_if(std::begin(speakers), std::end(speakers),
                                  [text](const Speaker& speaker) { return speaker.name == *text; });
  if (found == std::end(speakers)) {
    drop_messages("the role of a message must be system, user or assistant");
    return;
  }
  speaker_ = found->role;
}

void RecordSax::add_turn() {
  if (speaker_ && words_) {
    out_.record.turns.push_back({*speaker_, std::move(*words_)});
    return;
  }
  drop_messages(fmt::format("a message has no '{}'; it needs role and content, or from and value",
                            speaker_ ? "content" : "role"));
}

}  // namespace

Result<JsonRecord> parse_record(std::string_view json, FieldCatalogue& catalogue) {
  JsonRecord out;
  RecordSax sax{catalogue, out};
  if (!nlohmann::json::sax_parse(json.begin(), json.end(), &sax)) {
    return Error{Errc::malformed, std::move(sax.failure)};
  }
  return out;
}

}  // namespace hippocrypt::notes
