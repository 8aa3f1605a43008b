#pragma once
// Marks by which notes say which models have touched them, and whose account they belong to. Each
// is one word, so that it survives annotation tools, tables and scripts.

#include <optional>
#include <set>
#include <string>
#include <string_view>

namespace hippocrypt::notes {

using OriginMarks = std::set<std::string>;

/// This field or column holds the marks, with spaces between them.
inline constexpr const char* origin_field = "hippocrypt_origin";
/// In a collection of brat, files of this name hold them.
inline constexpr const char* origin_file_name = "origin.hippocrypt";

/// A packed document with the model's history follows this.
inline constexpr std::string_view model_mark_start = "hippocrypt-model:";
/// A hash of the account's name and ledger home follows this.
inline constexpr std::string_view account_mark_start = "hippocrypt-account:";
/// A model's version begins so. It is all that some exports of Label Studio keep.
inline constexpr std::string_view model_version_start = "Hippocrypt 0.1.0 ";
/// Says that an annotation tool has shown predictions.
inline constexpr std::string_view predictions_mark = "hippocrypt-predictions:shown";

/// Adds the marks that stand anywhere in `text`. Beyond 256, one damaged mark stands for the rest.
void find_origin_marks(std::string_view text, OriginMarks& marks);
/// Returns the mark of the account with this digest.
std::string account_mark(std::string_view digest);
bool has_account_mark(const OriginMarks& marks);
std::string joined_marks(const OriginMarks& marks);
/// Adds marks to those in the origin_field of a JSON object.
std::string with_origin_marks(std::string object, const OriginMarks& marks);

std::string pack_model_mark(std::string_view document);
/// Returns nothing if the mark is damaged.
std::optional<std::string> unpack_model_mark(std::string_view mark);

}  // namespace hippocrypt::notes
