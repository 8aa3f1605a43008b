#include "model/tokenizer/jinja/render.hpp"

#include <array>
#include <clocale>
#include <ctime>
#include <map>
#include <utility>

#include "base/iso_date.hpp"
#include "base/parse.hpp"
#include "model/tokenizer/jinja/lexer.hpp"
#include "model/tokenizer/jinja/values.hpp"

namespace hippocrypt::model::jinja {
namespace {

/// The values of one rendering may have this many bytes in all, which also limits its time.
constexpr std::size_t max_work_bytes = std::size_t{4} << 20;
/// Each byte of the variables allows so many more, since a template may visit all messages for each
/// one.
constexpr std::size_t work_per_variable_byte = 2048;

struct Raised : Failure {
  using Failure::Failure;
};

std::size_t weight_of(const Json& value, std::size_t depth = 0) {
  if (depth > max_depth) throw Failure{"a value is nested too deeply"};
  std::size_t bytes = 32 + (value.is_string() ? value.get_ref<const std::string&>().size() : 0);
  if (!value.is_structured()) return bytes;
  for (auto item = value.begin(); item != value.end(); ++item) {
    bytes += weight_of(*item, depth + 1) + (value.is_object() ? item.key().size() : 0);
  }
  return bytes;
}

Json loop_variable(const Json& items, std::size_t i) {
  const std::size_t size = items.size();
  Json loop{
      {"index0", i},    {"index", i + 1},       {"first", i == 0},          {"last", i + 1 == size},
      {"length", size}, {"revindex", size - i}, {"revindex0", size - i - 1}};
  if (i > 0) loop["previtem"] = items[i - 1];
  if (i + 1 < size) loop["nextitem"] = items[i + 1];
  return loop;
}

Json whole_number(const std::string& digits) {
  if (const auto number = parse_number<std::int64_t>(digits)) return *number;
  throw Failure{"a number cannot be read"};
}

/// Formats the midnight of `date`, with English names on every machine.
std::string formatted_date(const std::string& date, const std::string& format) {
  static locale_t english = ::newlocale(LC_TIME_MASK, "C", nullptr);
  const auto day = parse_iso_date(date);
  if (!day) throw Failure{"it has no date"};
  const std::time_t seconds = std::chrono::seconds{day->time_since_epoch()}.count();
  std::tm fields{};
  ::gmtime_r(&seconds, &fields);
  std::array<char, 256> text{};
  return {text.data(), ::strftime_l(text.data(), text.size(), format.c_str(), &fields, english)};
}

class Interpreter {
 public:
  explicit Interpreter(const Json& variables)
      : scopes_(1, variables),
        most_work_bytes_{max_work_bytes +
                         work_per_variable_byte * std::min(weight_of(variables), max_value_bytes)} {
    scopes_[0].update(Json{{"true", true},
                           {"false", false},
                           {"none", nullptr},
                           {"True", true},
                           {"False", false},
                           {"None", nullptr}});
  }

  /// Statements give their text.
  Json evaluate(const Node& node) {
    if (++depth_ > max_depth) throw Failure{"it is nested too deeply"};
    Json value = dispatch(node);
    --depth_;
    const std::size_t bytes = weight_of(value);
    if (bytes > max_value_bytes) throw Failure{"a value is too large"};
    charge(bytes + node.text.size());
    return value;
  }

 private:
  void charge(std::size_t bytes) {
    work_bytes_ += bytes;
    if (work_bytes_ > most_work_bytes_) throw Failure{"it computes too much"};
  }

  Json dispatch(const Node& node) {
    const std::vector<Node>& parts = node.children;
    switch (node.kind) {
      case Kind::string:
        return node.text;
      case Kind::number:
        return whole_number(node.text);
      case Kind::name:
        return variable(node.text);
      case Kind::list:
        return list(node);
      case Kind::dict:
        return dict(node);
      case Kind::keyword:
        throw Failure{"the argument " + shortened(node.text) + " is not supported"};
      case Kind::operation:
        return operation(node);
      case Kind::logic: {
        const Json left = evaluate(parts[0]);
        return is_true(left) == (node.text == "or") ? left : evaluate(parts[1]);
      }
      case Kind::choice:
        return evaluate(parts[is_true(evaluate(parts[0])) ? 1 : 2]);
      case Kind::call:
        return call(node);
      case Kind::block:
        return block(node);
      case Kind::loop:
        return loop(node);
      case Kind::jump:
        jump_ = node.text;
        break;
      case Kind::set:
        assign(parts[0], evaluate(parts[1]));
        break;
      case Kind::macro:
        charge(parts[0].text.size());
        macros_[parts[0].text] = &node;
        break;
    }
    return undefined();
  }

  Json variable(const std::string& name) const {
    for (std::size_t i = scopes_.size(); i-- > macro_scope_;) {
      if (scopes_[i].contains(name)) return scopes_[i].at(name);
    }
    return scopes_[0].contains(name) ? scopes_[0].at(name) : undefined();
  }

  Json list(const Node& node) {
    Json values = Json::array();
    for (const Node& child : node.children) values.push_back(evaluate(child));
    return values;
  }

  Json dict(const Node& node) {
    const Json values = list(node);
    Json object = Json::object();
    for (std::size_t i = 0; i < values.size(); i += 2) object[printed(values[i])] = values[i + 1];
    return object;
  }

  /// A namespace is shared by its copies, so its value is only an index, as a binary's subtype.
  Json& namespace_of(const Json& handle) { return namespaces_[handle.get_binary().subtype()]; }

  Json operation(const Node& node) {
    const Json operands = list(node);
    if (operands.empty()) return operate(node.text, operands);
    if (node.text == "[]" && operands[0].is_binary()) {
      const Json& members = namespace_of(operands[0]);
      const auto found = members.find(printed(operands[1]));
      return found == members.end() ? undefined() : *found;
    }
    const std::size_t first = weight_of(operands[0]);
    charge(first * (weight_of(operands) - first) / 256);  // A search may compare all with all.
    return operate(node.text, operands);
  }

  Json block(const Node& node) {
    std::string text;
    for (const Node& child : node.children) {
      if (!jump_.empty()) break;
      text += printed(evaluate(child));
    }
    return text;
  }

  void assign(const Node& target, const Json& value) {
    charge(target.text.size());
    const std::vector<Node>& parts = target.children;
    if (target.kind == Kind::name) {
      scopes_.back()[target.text] = value;
    } else if (target.kind == Kind::list) {
      for (std::size_t i = 0; i < parts.size(); ++i) assign(parts[i], value.at(i));
    } else if (target.kind == Kind::operation && target.text == "[]") {
      const Json place = list(target);
      namespace_of(place[0])[printed(place[1])] = value;
    } else {
      throw Failure{"it assigns to something that is not a variable"};
    }
  }

  Json loop(const Node& node) {
    const Json all = elements(evaluate(node.children[1]));
    scopes_.emplace_back();
    Json items = Json::array();
    for (const Json& item : all) {
      assign(node.children[0], item);
      if (is_true(evaluate(node.children[2]))) items.push_back(item);
    }
    std::string text;
    for (std::size_t i = 0; i < items.size(); ++i) {
      scopes_.back() = Json{{"loop", loop_variable(items, i)}};
      charge(weight_of(scopes_.back()));
      assign(node.children[0], items[i]);
      text += printed(evaluate(node.children[3]));
      if (std::exchange(jump_, {}) == "break") break;
    }
    scopes_.pop_back();
    return text;
  }

  /// Returns the arguments of a call by their names.
  Json arguments(const Node& node, const std::vector<Node>& parameters) {
    Json named = Json::object();
    for (std::size_t i = 0; i < node.children.size(); ++i) {
      const Node& given = node.children[i];
      const bool has_name = given.kind == Kind::keyword;
      if (!has_name && i >= parameters.size()) throw Failure{"a call has too many arguments"};
      named[has_name ? given.text : parameters[i].text] =
          evaluate(has_name ? given.children[0] : given);
    }
    for (const Node& parameter : parameters) {
      charge(32 + parameter.text.size());
      if (named.contains(parameter.text)) continue;
      named[parameter.text] =
          parameter.kind == Kind::keyword ? evaluate(parameter.children[0]) : undefined();
    }
    charge(weight_of(named));
    return named;
  }

  Json call(const Node& node) {
    if (node.text == "raise_exception") {
      throw Raised{"it raises " +
                   json_text(shortened(printed(list(node).at(0))), JsonLayout::compact)};
    }
    if (node.text == "strftime_now")
      return formatted_date(printed(variable(node.text)), printed(list(node).at(0)));
    if (node.text == "namespace") {
      namespaces_.push_back(arguments(node, {}));
      return Json::binary({}, namespaces_.size() - 1);
    }
    const auto found = macros_.find(node.text);
    if (found == macros_.end()) return operation(node);
    const Node& macro = *found->second;
    scopes_.push_back(arguments(node, macro.children[0].children));
    const std::size_t callers = std::exchange(macro_scope_, scopes_.size() - 1);
    Json text = evaluate(macro.children[1]);
    macro_scope_ = callers;
    scopes_.pop_back();
    return text;
  }

  std::vector<Json> scopes_, namespaces_;
  std::map<std::string, const Node*> macros_;
  std::string jump_;             ///< "break" or "continue" until its loop is reached
  std::size_t macro_scope_ = 0;  ///< the scopes below it are hidden, except the first
  std::size_t depth_ = 0, work_bytes_ = 0;
  std::size_t most_work_bytes_;
};

}  // namespace

Result<std::string> render(const Node& parsed, const Json& variables) {
  try {
    return printed(Interpreter{variables}.evaluate(parsed));
  } catch (const Raised& raised) {
    return Error{Errc::mismatch, raised.what()};
  } catch (const Failure& failure) {
    return Error{Errc::unsupported, failure.what()};
  } catch (const Json::exception&) {
    return Error{Errc::unsupported, "a value has an unexpected type"};
  }
}

}  // namespace hippocrypt::model::jinja
