#include "task/notes/origin_marks.hpp"

#include <fmt/ranges.h>
#include <re2/re2.h>

#define ZLIB_CONST
#include <zlib.h>

#include <cstring>
#include <nlohmann/json.hpp>

#include "base/base64.hpp"
#include "base/ordered_json.hpp"
#include "hippocrypt/check.hpp"

namespace hippocrypt::notes {
namespace {

constexpr std::size_t most_origin_marks = 256, most_model_mark_bytes = std::size_t{4} << 20;

}  // namespace

void find_origin_marks(std::string_view text, OriginMarks& marks) {
  constexpr std::string_view in_every_mark = "ippocrypt";
  if (::memmem(text.data(), text.size(), in_every_mark.data(), in_every_mark.size()) == nullptr)
    return;
  static const RE2 pattern{R"((hippocrypt-(?:model|account|predictions):[\w-]*|)"
                           R"(Hippocrypt 0\.1\.0 [0-9a-f]{12}(?:-[0-9a-f]{8})?))",
                           RE2::Latin1};
  re2::StringPiece rest{text.data(), text.size()};
  for (std::string mark; RE2::FindAndConsume(&rest, pattern, &mark);) {
    const bool fits = marks.size() < most_origin_marks || marks.contains(mark);
    marks.insert(fits ? mark : std::string{model_mark_start});
  }
}

std::string account_mark(std::string_view digest) {
  return std::string{account_mark_start}.append(digest);
}

bool has_account_mark(const OriginMarks& marks) {
  return std::ranges::any_of(marks,
                             [](const auto& mark) { return mark.starts_with(account_mark_start); });
}

std::string joined_marks(const OriginMarks& marks) { return fmt::to_string(fmt::join(marks, " ")); }

std::string with_origin_marks(std::string object, const OriginMarks& marks) {
  if (marks.empty()) return object;
  auto value = parse_ordered_json(object);
  OriginMarks all = marks;
  if (value.contains(origin_field)) find_origin_marks(value[origin_field].dump(), all);
  value[origin_field] = joined_marks(all);
  return value.dump();
}

std::string pack_model_mark(std::string_view document) {
  uLongf size = compressBound(document.size());
  std::string packed(size, '\0');
  const int status = compress2(reinterpret_cast<Bytef*>(packed.data()), &size,
                               reinterpret_cast<const Bytef*>(document.data()), document.size(),
                               Z_BEST_COMPRESSION);
  HIPPOCRYPT_CHECK(status == Z_OK);
  packed.resize(size);
  return std::string{model_mark_start} + encode_base64_url(packed);
}

std::optional<std::string> unpack_model_mark(std::string_view mark) {
  const auto packed = decode_base64(mark.substr(model_mark_start.size()));
  if (!packed) return std::nullopt;
  uLongf size = most_model_mark_bytes;
  std::string document(size, '\0');
  const int status = uncompress(reinterpret_cast<Bytef*>(document.data()), &size,
                                reinterpret_cast<const Bytef*>(packed->data()), packed->size());
  if (status != Z_OK) return std::nullopt;
  return document.substr(0, size);
}

}  // namespace hippocrypt::notes
