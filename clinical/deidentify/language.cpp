#include "clinical/deidentify/language.hpp"

#include <fmt/format.h>

#include "base/text.hpp"
#include "clinical/deidentify/lexicon.hpp"
#include "clinical/deidentify/words.hpp"

namespace hippocrypt::privacy {
namespace {

constexpr std::size_t language_sample_bytes = 2000, fewest_judged_words = 8;

constexpr Language language_table[] = {
    {" the and of with was for on ", month_names},
    {" el la de y con en los del por ",
     {"enero", "febrero", "marzo", "abril", "mayo", "junio", "julio", "agosto", "septiembre",
      "octubre", "noviembre", "diciembre"}},
    {" de e com em do da não por uma ",
     {"janeiro", "fevereiro", "março", "abril", "maio", "junho", "julho", "agosto", "setembro",
      "outubro", "novembro", "dezembro"}},
    {" le la de et avec en les du une ",
     {"janvier", "février", "mars", "avril", "mai", "juin", "juillet", "août", "septembre",
      "octobre", "novembre", "décembre"}},
    {" il la di e con che del della ",
     {"gennaio", "febbraio", "marzo", "aprile", "maggio", "giugno", "luglio", "agosto", "settembre",
      "ottobre", "novembre", "dicembre"}},
    {" der die und mit von bei im wurde ",
     {"januar", "februar", "märz", "april", "mai", "juni", "juli", "august", "september", "oktober",
      "november", "dezember"}},
    {" de het en een van bij werd ",
     {"januari", "februari", "maart", "april", "mei", "juni", "juli", "augustus", "september",
      "oktober", "november", "december"}}};

/// Counts the frequent words of each language.
auto language_votes(std::span<const std::string_view> words) {
  std::array<std::size_t, std::size(language_table)> votes{};
  for (const std::string_view word : words) {
    const std::string key = fmt::format(" {} ", lower(word));
    for (std::size_t i = 0; i < votes.size(); ++i)
      votes[i] += language_table[i].frequent_words.find(key) != std::string_view::npos ? 1U : 0U;
  }
  return votes;
}

/// Returns nothing if too few of the words tell. They point into `note`.
std::optional<bool> lacks_english_words(std::string_view note,
                                        std::span<const std::string_view> words) {
  std::size_t judged = 0, english = 0;
  for (const std::string_view word : words) {
    if (word.size() < 3 || std::ranges::any_of(word, is_digit)) continue;
    // Codes and keys in HL7 or JSON follow a mark, and belong to no language.
    const char before = word.data() == note.data() ? ' ' : *(word.data() - 1);
    if (!is_space(before) && !is_letter(before)) continue;
    const std::string key = lower(word);
    const std::uint32_t classes = Lexicon::instance().classes(key);
    const bool is_english =
        (classes & (word_english | known_as_other)) != 0 || has_clinical_suffix(key);
    const bool may_be_name = is_upper(word[0]) && (classes != 0 || is_lower(word[1]));
    if (!is_english && may_be_name) continue;
    ++judged;
    english += is_english ? 1U : 0U;
  }
  if (judged < fewest_judged_words) return std::nullopt;
  return 5 * english < 2 * judged;
}

}  // namespace

std::span<const Language> date_languages() { return language_table; }

const Language& date_language_of(std::string_view text) {
  const auto votes = language_votes(plain_words(text.substr(0, language_sample_bytes)));
  return language_table[std::ranges::max_element(votes) - votes.begin()];
}

bool shows_other_language(std::string_view text) {
  text = text.substr(0, language_sample_bytes);
  const std::vector<std::string_view> words = plain_words(text);
  if (!lacks_english_words(text, words).value_or(false)) return false;
  const auto votes = language_votes(words);
  const auto accented = std::ranges::count_if(text, [](unsigned char c) { return c >= 0x80; });
  return 20 * *std::max_element(votes.begin() + 1, votes.end()) >= words.size() + 20 ||
         25 * accented >= std::ssize(text);
}

void LanguageCounts::add(std::string_view note) {
  const auto is_foreign =
      lacks_english_words(note, plain_words(note.substr(0, language_sample_bytes)));
  if (!is_foreign) return;
  ++judged;
  foreign += *is_foreign ? 1U : 0U;
}

std::optional<Notice> LanguageCounts::warning() const {
  if (!has_foreign()) return {};
  return Notice::warning(
      "not_english",
      fmt::format("{} not seem to be in English, but the de-identification rules are English, so "
                  "they miss identifiers and mask ordinary words; mask such notes with a trained "
                  "model (`hippocrypt deidentify --run NAME`)",
                  foreign == 1 ? "1 note does" : fmt::format("{} notes do", foreign)));
}

}  // namespace hippocrypt::privacy
