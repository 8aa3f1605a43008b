#include "base/ordered_json.hpp"

#include <map>
#include <string>
#include <utility>
#include <vector>

namespace hippocrypt {
namespace {

using nlohmann::ordered_json;

/// Builds a value from the parser's events. A repeated key keeps its first place and gets its last
/// value, as it does with ordered_json::parse.
class OrderedJsonBuilder final : public nlohmann::json_sax<ordered_json> {
 public:
  explicit OrderedJsonBuilder(std::size_t max_depth) : max_depth_{max_depth} {}

  ordered_json take() { return std::move(whole_); }

  bool null() override { return add(nullptr); }
  bool boolean(bool value) override { return add(value); }
  bool number_integer(number_integer_t value) override { return add(value); }
  bool number_unsigned(number_unsigned_t value) override { return add(value); }
  bool number_float(number_float_t value, const string_t& /*text*/) override { return add(value); }
  bool string(string_t& value) override { return add(std::move(value)); }
  bool binary(binary_t& /*value*/) override { return false; }
  bool start_object(std::size_t /*size*/) override { return open(); }
  bool start_array(std::size_t /*size*/) override { return open(); }

  bool key(string_t& name) override {
    Container& object = open_.back();
    const auto [entry, is_new] = object.places.emplace(name, object.values.size());
    if (is_new) object.keys.push_back(name);
    object.next = entry->second;
    return true;
  }

  bool end_object() override {
    Container object = close();
    ordered_json::object_t members;
    members.reserve(object.keys.size());
    for (std::size_t i = 0; i < object.keys.size(); ++i)
      members.emplace_back(std::move(object.keys[i]), std::move(object.values[i]));
    return add(std::move(members));
  }

  bool end_array() override { return add(close().values); }

  bool parse_error(std::size_t /*position*/, const std::string& /*token*/,
                   const ordered_json::exception& /*error*/) override {
    return false;
  }

 private:
  struct Container {
    std::vector<ordered_json> values;
    std::vector<std::string> keys;              ///< is empty for a list
    std::map<std::string, std::size_t> places;  ///< of each key
    std::size_t next = 0;                       ///< the place of the next value
  };

  bool open() {
    open_.emplace_back();
    return open_.size() <= max_depth_;
  }

  Container close() {
    Container last = std::move(open_.back());
    open_.pop_back();
    return last;
  }

  bool add(ordered_json value) {
    if (open_.empty()) {
      whole_ = std::move(value);
      return true;
    }
    Container& parent = open_.back();
    if (parent.next == parent.values.size()) parent.values.emplace_back();
    parent.values[parent.next++] = std::move(value);
    return true;
  }

  std::size_t max_depth_;
  std::vector<Container> open_;
  ordered_json whole_;
};

}  // namespace

ordered_json parse_ordered_json(std::string_view text, std::size_t max_depth) {
  OrderedJsonBuilder builder{max_depth};
  if (ordered_json::sax_parse(text.begin(), text.end(), &builder)) return builder.take();
  return ordered_json::value_t::discarded;
}

}  // namespace hippocrypt
