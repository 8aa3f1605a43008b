// Reads a cancer registry's NAACCR XML as a label file with a row for each tumour. It keeps only
// one patient's items at a time.

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "base/trim.hpp"
#include "task/notes/origin_marks.hpp"
#include "task/notes/reading/clinical_readers.hpp"
#include "task/notes/reading/sources.hpp"
#include "task/notes/reading/xml_reader.hpp"

namespace hippocrypt::notes {
namespace {

using NaaccrItems = std::map<std::string, std::string>;

/// A file leaves blank items out. These may join, so every row has them, and no single patient's
/// items decide how the others are joined.
const NaaccrItems joining_items{{"dateOfDiagnosis", ""},
                                {"medicalRecordNumber", ""},
                                {"patientIdNumber", ""},
                                {"tumorRecordNumber", ""}};

class NaaccrHandler : public XmlHandler {
 public:
  explicit NaaccrHandler(NoteSource& source) : source_{source} {}

  /// The parser must not see white space before the XML declaration, but its lines count.
  void skip_leading_space(std::string& bytes) {
    const std::string rest{after_spaces(bytes)};
    const std::string_view space{bytes.data(), bytes.size() - rest.size()};
    skipped_lines_ = static_cast<std::size_t>(std::ranges::count(space, '\n'));
    bytes = rest;
  }
  std::size_t line() const { return skipped_lines_ + reader.line(); }

  Status begin(std::string_view name, const XmlAttributes& attributes) override {
    // The elements of an extension are skipped, whatever they are called.
    if (++depth_ != levels_.size() + 1) return {};
    constexpr std::string_view level_names[] = {"NaaccrData", "Patient", "Tumor"};
    if (levels_.size() < std::size(level_names) && name == level_names[levels_.size()]) {
      levels_.push_back(levels_.empty() ? joining_items : levels_.back());
      tumours_ = name == "Tumor" ? tumours_ + 1 : 0;
      line_ = line();
    } else if (const std::string id{attributes.get("naaccrId")};
               name == "Item" && !id.empty() && !levels_.empty()) {
      value_ = &(levels_.back()[id] = {});
      return count_bytes(id.size());
    }
    return {};
  }

  Status text(std::string_view piece) override {
    if (value_ == nullptr) return {};
    value_->append(piece);
    return count_bytes(piece.size());
  }

  Status end(std::string_view name) override {
    if (depth_ == levels_.size() + 1) value_ = nullptr;
    if (depth_-- != levels_.size()) return {};
    NaaccrItems items = std::move(levels_.back());
    levels_.pop_back();
    bytes_ = 0;
    return name == "Tumor" ? add_tumour(items) : Status{};
  }

  XmlReader reader{*this, true};

 private:
  Status count_bytes(std::size_t bytes) {
    bytes_ += bytes;
    if (bytes_ <= max_note_line_bytes && levels_.back().size() <= max_columns) return {};
    return Error{Errc::limit_exceeded,
                 fmt::format("a tumour has more than {} items or {} bytes; export fewer items",
                             max_columns, max_note_line_bytes)};
  }

  Status add_tumour(NaaccrItems& items) {
    std::string& number = items.at("tumorRecordNumber");
    if (without_outer_spaces(number).empty()) number = fmt::format("{:02}", tumours_);
    std::vector<std::string> names, values;
    for (auto& [name, value] : items) {
      find_origin_marks(value, source_.report.origins);
      names.push_back(name);
      values.push_back(std::move(value));
    }
    return source_.clinical->add_label_row(names, values, line_);
  }

  NoteSource& source_;
  std::vector<NaaccrItems> levels_;  // Each has the items of those above it too.
  std::string* value_ = nullptr;     // of the item that is being read
  std::size_t depth_ = 0, tumours_ = 0, line_ = 0, skipped_lines_ = 0, bytes_ = 0;
};

}  // namespace

bool begins_naaccr(std::string_view start) { return xml_root_name(start) == "NaaccrData"; }

Status read_naaccr_rows(TextFile& file, NoteSource& source) {
  if (source.label_rows == nullptr) {
    return source.at(0, {Errc::unsupported,
                         "this is a cancer registry's NAACCR XML, which holds labels; give it as "
                         "--label-file beside the notes"});
  }
  NaaccrHandler handler{source};
  for (bool is_more = true, is_first = true; is_more; is_first = false) {
    std::string piece;
    HIPPOCRYPT_TRY(is_more, file.read_piece(piece));
    if (is_first) handler.skip_leading_space(piece);
    const Status added = handler.reader.add(piece);
    HIPPOCRYPT_TRY_VOID(source.at(handler.line(), added));
  }
  const Status finished = handler.reader.finish();
  return source.at(handler.line(), finished);
}

}  // namespace hippocrypt::notes
