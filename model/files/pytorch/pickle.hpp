#pragma once
// Reads a Python pickle (protocols 2 to 5) as plain data. Nothing is imported or called: a call
// becomes a value that holds the name and the arguments.

#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "base/byte_reader.hpp"

namespace hippocrypt::model {

/// A tensor takes about 40 instructions, and an instruction at most 128 bytes of memory.
inline constexpr std::size_t max_pickle_instructions = std::size_t{1} << 19;

struct PickleValue {
  enum class Kind { other, integer, text, sequence, dictionary, name, call, reference };
  Kind kind = Kind::other;  ///< other: None, a float or a huge integer
  std::int64_t integer = 0;
  std::string_view text{};  ///< also "module.name" of a name or a call
  /// A call has the sequence of its arguments, and a reference its persistent id. Keys and values
  /// that were set follow in turn. Values may contain themselves.
  std::vector<const PickleValue*> items{};
};

/// Owns the values, and keeps them in place as it grows.
using PickleValues = std::deque<PickleValue>;

/// Reads up to the pickle's end, and returns its result. Texts refer to the reader's bytes and to
/// `allowed_names`. Errors: unsupported (another name or instruction, which it names), malformed,
/// limit_exceeded.
Result<const PickleValue*> read_pickle(ByteReader& reader,
                                       std::span<const std::string_view> allowed_names,
                                       PickleValues& values);

}  // namespace hippocrypt::model
