#include "clinical/terms/abbreviations.hpp"

#include "task/notes/words.hpp"

namespace hippocrypt::task {
namespace {

constexpr std::size_t longest_abbreviation = 10;

bool is_abbreviation_byte(char c) { return is_alnum(c) || c == '-'; }

// The mention may be only the end of the long form, so the words before it supply letters too.
// Their order is free, as in "myotonic dystrophy (DM)".
bool abbreviates(std::string_view letters, std::string_view mention, std::string_view long_form) {
  if (letters.size() > longest_abbreviation || letters.size() >= mention.size() ||
      std::ranges::count_if(letters, is_upper) < 2 ||
      notes::has_word("PO IV IM SC PR PRN OD BID TID QID II III NOS", letters))
    return false;
  const std::string own = lower(letters), words = ' ' + lower(long_form);
  const auto begins_word = [&](char c) {
    return words.find({' ', c}) != words.npos || words.find({'-', c}) != words.npos;
  };
  const auto is_there = [&](char c) { return !is_letter(c) || words.find(c) != words.npos; };
  return begins_word(own[0]) && own.find(to_lower(mention[0])) != own.npos &&
         std::ranges::all_of(own, is_there);
}

std::string initials_of(std::string_view words) {
  std::string initials;
  for (std::size_t at = 0; at < words.size(); ++at) {
    if (is_letter(words[at]) && (at == 0 || is_space(words[at - 1]) || words[at - 1] == '-'))
      initials += to_lower(words[at]);
  }
  return initials;
}

}  // namespace

std::string_view defined_abbreviation(std::string_view text, notes::TextPlace mention) {
  const std::string_view value = text_at(text, mention);
  std::string_view before = text.substr(0, mention.begin);
  std::string_view after = after_spaces(text.substr(mention.end, 4 * longest_abbreviation));
  if (after.starts_with('(')) {
    after = after_spaces(after.substr(1));
    const std::string_view letters{after.begin(),
                                   std::ranges::find_if_not(after, is_abbreviation_byte)};
    after = after_spaces(after.substr(letters.size()));
    const std::size_t reach = std::min(mention.begin, 8 * letters.size());
    const bool is_closed = after.find_first_of(");,") == 0;
    const std::string long_form =
        notes::single_spaced(notes::text_at(text, {mention.begin - reach, mention.end}));
    return is_closed && abbreviates(letters, value, long_form) ? letters : std::string_view{};
  }
  if (!after.starts_with(')') || !before.ends_with(" (")) return {};
  before.remove_suffix(2);
  const auto start = std::find_if_not(before.rbegin(), before.rend(), is_abbreviation_byte).base();
  const std::string_view letters{start, before.end()};
  return abbreviates(letters, value, value) ? letters : std::string_view{};
}

std::string_view sure_abbreviation(std::string_view text, notes::TextPlace mention) {
  constexpr std::string_view tests =
      "ABG ANA ANCA BAL BMI BMP BNP BP CBC CEA CMP CRP CSF CT CTA CXR DEXA DXA ECG ECHO EEG EGD "
      "EKG ELISA EMG ER ERCP ESR EUS FISH FNA HR ICU IHC INR LP MR MRA MRCP MRI MRT NGS PCR PET "
      "PFT PSA SPECT TAC TC TEE TSH TST TTE UA US WBC XR";
  const std::string_view letters = defined_abbreviation(text, mention);
  if (letters.empty()) return {};
  if (std::ranges::is_permutation(initials_of(text_at(text, mention)), lower(letters)))
    return letters;
  const std::string_view after = after_spaces({letters.end(), text.end()});
  return notes::has_word(tests, letters) || after.starts_with(',') ? std::string_view{} : letters;
}

}  // namespace hippocrypt::task
