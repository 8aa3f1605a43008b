#pragma once
// Words that the rules know. The lists are data/deidentify/*.txt, compiled in, so that the program
// finds them from any folder.

#include <algorithm>
#include <array>
#include <cstdint>
#include <iterator>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <vector>

namespace hippocrypt::privacy {

/// What a word is known as; bits, as many words are several of these.
enum WordClass : std::uint32_t {
  word_first_name = 1U << 0,
  word_last_name = 1U << 1,
  word_safe = 1U << 2,    ///< a common or clinical word
  word_eponym = 1U << 3,  ///< stands in the name of a disease, sign, device or operation
  word_drug = 1U << 4,
  word_state = 1U << 5,  ///< a state, country, language or religion
  word_month = 1U << 6,
  word_weekday = 1U << 7,
  word_title = 1U << 8,          ///< Mr, Dr: a name follows
  word_credential = 1U << 9,     ///< MD, RN: a name came before
  word_kin = 1U << 10,           ///< wife, daughter
  word_role = 1U << 11,          ///< surgeon, provider: before a colon, a name follows
  word_particle = 1U << 12,      ///< van, de la: inside a name
  word_city = 1U << 13,          ///< a city of one word
  word_place = 1U << 14,         ///< hospital, clinic, county: the end of a place's name
  word_condition = 1U << 15,     ///< disease, sign, catheter: an eponym came before
  word_unit = 1U << 16,          ///< mg, mL: a quantity came before
  word_english = 1U << 17,       ///< in a dictionary: no name unless something says so
  word_name_too = 1U << 18,      ///< a common word that is also a name: Field, Melody
  word_abbreviation = 1U << 19,  ///< ED, ANA: in capitals no name
  word_act = 1U << 20,           ///< reports, denies: a person came before
};

/// What makes a word known as something else than a name, a word of the dictionary aside.
inline constexpr std::uint32_t known_as_other =
    word_safe | word_eponym | word_drug | word_state | word_month | word_weekday | word_title |
    word_credential | word_kin | word_role | word_place | word_condition | word_unit;

class Lexicon {
 public:
  /// The one of this program.
  static const Lexicon& instance();

  /// The classes of `word` (lower case), 0 when it is unknown. "o'brien-smith" has those of its
  /// parts where the whole is unknown, "dressings" is English as "dress" is.
  std::uint32_t classes(std::string_view word) const;
  /// Whether the words ("new york") are a city; `words` lower case, single blanks.
  bool is_city(const std::string& words) const { return cities_.count(words) > 0; }
  std::size_t longest_city_words() const { return longest_city_words_; }
  bool is_state_abbreviation(std::string_view upper) const;
  const std::vector<std::string>& first_names() const { return first_names_; }
  const std::vector<std::string>& last_names() const { return last_names_; }
  const std::vector<std::string>& city_names() const { return city_names_; }

 private:
  Lexicon();
  /// Names of the census; one that is also a common word gets word_name_too in place of `bits`.
  void add_census(std::string_view words, std::uint32_t bits);
  std::uint32_t find(std::string_view word) const;
  /// "dressings" of "dress": at most `endings` regular endings behind a common word.
  bool is_regular_form(std::string_view word, int endings) const;

  std::unordered_map<std::string_view, std::uint32_t> words_;  ///< of the lists' own text
  std::unordered_set<std::string> cities_;
  std::size_t longest_city_words_ = 1;
  std::vector<std::string> first_names_, last_names_, city_names_;
};

inline constexpr std::array<std::string_view, 12> month_names{
    "January", "February", "March",     "April",   "May",      "June",
    "July",    "August",   "September", "October", "November", "December"};

/// The "st" of the 1st day of a month.
constexpr std::string_view ordinal_suffix(int day) {
  if (day >= 11 && day <= 13) return "th";
  return day % 10 == 1 ? "st" : day % 10 == 2 ? "nd" : day % 10 == 3 ? "rd" : "th";
}

/// For short lists of words.
template <std::size_t size>
bool is_one_of(const std::string_view (&words)[size], std::string_view word) {
  return std::find(std::begin(words), std::end(words), word) != std::end(words);
}

/// Whether the end of `word` (lower case) marks it as a common, medical or pharmaceutical word:
/// "-itis", "-ectomy", "-pril", "-mab".
bool has_clinical_suffix(std::string_view word);
/// The same for plain English: "-ing", "-tion", "-ly".
bool has_common_suffix(std::string_view word);

}  // namespace hippocrypt::privacy
