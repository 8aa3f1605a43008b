#include "model/files/pytorch/pickle.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "base/utf8.hpp"

namespace hippocrypt::model {
namespace {

/// The instructions have the names that Python's pickletools gives them.
struct PickleInstructions {
  enum : std::uint8_t {
    mark = '(',
    empty_tuple = ')',
    stop = '.',
    binfloat = 'G',
    binint = 'J',
    binint1 = 'K',
    binint2 = 'M',
    none = 'N',
    binpersid = 'Q',
    reduce = 'R',
    binstring = 'T',
    short_binstring = 'U',
    binunicode = 'X',
    empty_list = ']',
    append = 'a',
    build = 'b',
    global = 'c',
    appends = 'e',
    binget = 'h',
    long_binget = 'j',
    binput = 'q',
    long_binput = 'r',
    setitem = 's',
    tuple = 't',
    setitems = 'u',
    empty_dict = '}',
    proto = 0x80,
    tuple1 = 0x85,
    tuple2 = 0x86,
    tuple3 = 0x87,
    newtrue = 0x88,
    newfalse = 0x89,
    long1 = 0x8A,
    short_binunicode = 0x8C,
    stack_global = 0x93,
    memoize = 0x94,
    frame = 0x95,
  };

  /// Returns the size of the number that follows an instruction.
  static std::size_t operand_bytes(std::uint8_t op) {
    if (op == binfloat || op == frame) return 8;
    if (op == binint || op == binstring || op == binunicode || op == long_binget ||
        op == long_binput)
      return 4;
    if (op == binint2) return 2;
    const bool has_byte = op == binint1 || op == short_binstring || op == short_binunicode ||
                          op == binget || op == binput || op == proto || op == long1;
    return has_byte ? 1 : 0;
  }
};

class PickleReader : PickleInstructions {
 public:
  PickleReader(ByteReader& reader, std::span<const std::string_view> allowed, PickleValues& values)
      : reader_{reader}, allowed_{allowed}, values_{values} {}

  Result<const PickleValue*> read() {
    for (std::size_t count = 0; count < max_pickle_instructions; ++count) {
      HIPPOCRYPT_TRY(const auto op, reader_.read<std::uint8_t>());
      if (op == stop) {
        HIPPOCRYPT_TRY(const Items result, pop(1));
        return result.front();
      }
      HIPPOCRYPT_TRY(const ByteView operand, reader_.take(operand_bytes(op)));
      HIPPOCRYPT_TRY_VOID(read_plain(op, number_in(operand)));
    }
    return Error{Errc::limit_exceeded,
                 fmt::format("its pickle has more than {} instructions", max_pickle_instructions)};
  }

 private:
  using Kind = PickleValue::Kind;
  using Items = std::vector<const PickleValue*>;
  static constexpr std::size_t longest_name = 100;

  static Error inconsistent() { return {Errc::malformed, "its pickle is inconsistent"}; }

  static std::uint64_t number_in(ByteView bytes) {
    std::uint64_t number = 0;
    for (std::size_t i = 0; i < bytes.size(); ++i) number |= std::uint64_t{bytes[i]} << (8 * i);
    return number;
  }

  /// Handles the instructions that have an operand or make a plain value.
  Status read_plain(std::uint8_t op, std::uint64_t operand) {
    switch (op) {
      case proto:
      case frame:
        return {};
      case none:
      case binfloat:
        return push({});
      case newtrue:
      case newfalse:
        return push({Kind::integer, op == newtrue ? 1 : 0});
      case binint:
      case binint1:
      case binint2:
        return push({Kind::integer, static_cast<std::int32_t>(operand)});
      case long1:
        return push_long(operand);
      case binstring:
      case short_binstring:
      case binunicode:
      case short_binunicode:
        return push_text(operand);
      case binput:
      case long_binput:
      case memoize:
        if (stack_.empty()) return inconsistent();
        if (op == memoize) operand = memo_.size();
        memo_[operand] = stack_.back();
        return {};
      case binget:
      case long_binget:
        if (!memo_.contains(operand)) return inconsistent();
        stack_.push_back(memo_.at(operand));
        return {};
      default:
        return read_compound(op);
    }
  }

  Status read_compound(std::uint8_t op) {
    switch (op) {
      case mark:
        marks_.push_back(stack_.size());
        return {};
      case empty_dict:
        return push({Kind::dictionary});
      case empty_list:
      case empty_tuple:
        return push({Kind::sequence});
      case tuple1:
      case tuple2:
      case tuple3:
        return wrap(Kind::sequence, std::size_t{op} - tuple1 + 1);
      case tuple:
        return wrap(Kind::sequence, take_mark());
      case binpersid:
        return wrap(Kind::reference, 1);
      case append:
        return extend(1);
      case setitem:
        return extend(2);
      case appends:
      case setitems:
        return extend(take_mark());
      case global:
        return push_spelled_name();
      case stack_global:
      case reduce:
      case build:
        return combine(op);
      default:
        return Error{
            Errc::unsupported,
            fmt::format("its pickle has the instruction {:#04x}, which tensors do not need", op)};
    }
  }

  Status push(PickleValue value) {
    stack_.push_back(&values_.emplace_back(std::move(value)));
    return {};
  }

  Result<Items> pop(std::size_t count) {
    if (count > stack_.size() - (marks_.empty() ? 0 : marks_.back())) return inconsistent();
    Items items(stack_.end() - static_cast<std::ptrdiff_t>(count), stack_.end());
    stack_.resize(stack_.size() - count);
    return items;
  }

  /// Returns the number of values since the last mark, or one that pop refuses.
  std::size_t take_mark() {
    if (marks_.empty()) return SIZE_MAX;
    const std::size_t count = stack_.size() - marks_.back();
    marks_.pop_back();
    return count;
  }

  Status wrap(Kind kind, std::size_t count) {
    HIPPOCRYPT_TRY(Items items, pop(count));
    return push({.kind = kind, .items = std::move(items)});
  }

  Status extend(std::size_t count) {
    HIPPOCRYPT_TRY(const Items items, pop(count));
    if (stack_.empty()) return inconsistent();
    stack_.back()->items.insert(stack_.back()->items.end(), items.begin(), items.end());
    return {};
  }

  Status combine(std::uint8_t op) {
    // BUILD sets attributes, such as the versions of modules, which say nothing about tensors.
    HIPPOCRYPT_TRY(const Items items, pop(op == build ? 1 : 2));
    if (op == build) return {};
    if (op == stack_global) return push_name(items[0]->text, items[1]->text);
    if (items[0]->kind != Kind::name || items[1]->kind != Kind::sequence) return inconsistent();
    return push({.kind = Kind::call, .text = items[0]->text, .items = {items[1]}});
  }

  Status push_long(std::size_t size) {
    HIPPOCRYPT_TRY(const ByteView bytes, reader_.take(size));
    if (size > 8 || (size > 0 && bytes.back() >= 0x80)) return push({});
    return push({Kind::integer, static_cast<std::int64_t>(number_in(bytes))});
  }

  Status push_text(std::size_t size) {
    HIPPOCRYPT_TRY(const ByteView bytes, reader_.take(size));
    return push({.kind = Kind::text, .text = {reinterpret_cast<const char*>(bytes.data()), size}});
  }

  Result<std::string> read_line() {
    for (std::string line; line.size() <= longest_name;) {
      HIPPOCRYPT_TRY(const char c, reader_.read<char>());
      if (c == '\n') return line;
      line += c;
    }
    return inconsistent();
  }

  Status push_spelled_name() {
    HIPPOCRYPT_TRY(const std::string module, read_line());
    HIPPOCRYPT_TRY(const std::string name, read_line());
    return push_name(module, name);
  }

  Status push_name(std::string_view module, std::string_view name) {
    const std::string whole =
        fmt::format("{}.{}", module.substr(0, longest_name), name.substr(0, longest_name));
    const auto found = std::find(allowed_.begin(), allowed_.end(), whole);
    if (found != allowed_.end()) return push({.kind = Kind::name, .text = *found});
    return Error{Errc::unsupported, "its pickle needs " + shown(whole, longest_name) +
                                        ", but only tensors are read and no code is run"};
  }

  ByteReader& reader_;
  std::span<const std::string_view> allowed_;
  PickleValues& values_;
  std::vector<PickleValue*> stack_;
  std::vector<std::size_t> marks_;
  std::map<std::uint64_t, PickleValue*> memo_;
};

}  // namespace

Result<const PickleValue*> read_pickle(ByteReader& reader,
                                       std::span<const std::string_view> allowed_names,
                                       PickleValues& values) {
  return PickleReader{reader, allowed_names, values}.read();
}

}  // namespace hippocrypt::model
