// These rules hold in any language, so none of them relies on a word or on one country's forms.

#include "clinical/deidentify/lexicon.hpp"
#include "clinical/deidentify/rules.hpp"
#include "clinical/deidentify/validators.hpp"

namespace hippocrypt::privacy {
namespace {

constexpr std::string_view shared_rule_names[] = {
    "web address",     "www",          "bare domain", "IPv6",
    "MAC address",     "UUID",         "image file",  "object identifier",
    "year-first date", "compact date", "IBAN",        "payment card"};

/// Doses and cell counts are round, unlike most identifiers.
bool is_unround_number(std::string_view text) {
  const std::string digits = only_digits(text);
  return digits.size() >= 9 || (digits.size() >= 7 && !digits.ends_with("0000"));
}

constexpr Rule neutral_table[] = {
    // The pairs of bytes are Latin, Greek and Cyrillic letters.
    {Category::email, "e-mail",
     "((?:[A-Za-z0-9._%+'-]|[\\xc3-\\xd4][\\x80-\\xbf]){1,64} ?@ ?"
     "(?:(?:[A-Za-z0-9-]|[\\xc3-\\xd4][\\x80-\\xbf]){1,63}\\.){1,5}"
     "(?:[A-Za-z0-9]|[\\xc3-\\xd4][\\x80-\\xbf]){2,24})",
     0.95},
    {Category::ip, "IPv4", "(?:^|[^0-9.])(\\d{1,3}(?:\\.\\d{1,3}){3})(?:[^0-9.]|\\.[^0-9]|\\.?$)",
     0.8, 0, CueKind::none, 0, nullptr, is_ipv4},
    {Category::date, "numeric date",
     "(?:^|\\D)(\\d{1,2}(?:/\\d{1,2}/|-\\d{1,2}-|\\.\\d{1,2}\\.)(?:1[89]|20)?\\d\\d)(?:\\D|$)", 0.9,
     0, CueKind::none, 0, nullptr, is_numeric_date},
    {Category::date, "numeric date with spaces",
     "\\b([0-3]?\\d ?[-./] ?[0-3]?\\d ?[-./] ?(?:19|20)\\d\\d)\\b", 0.8},
    {Category::date, "range of days",
     "(?:^|[^0-9./-])([0-3]?\\d\\.? ?- ?[0-3]?\\d[./][01]?\\d[./](?:19|20)\\d\\d)\\b", 0.9},
    {Category::date, "numeric month and year", "\\b((?:0[1-9]|1[0-2])/(?:19|20)\\d\\d)\\b", 0.7},
    {Category::date, "year-first date with spaces",
     "\\b((?:19|20)\\d\\d\\. [01]?\\d\\. [0-3]?\\d)\\b", 0.8},
    {Category::date, "Chinese or Japanese date",
     "((?:\\d{2,4} ?年 ?)?\\d{1,2} ?月 ?\\d{1,2} ?日|\\d{4} ?年 ?\\d{1,2} ?月)", 0.9},
    {Category::phone, "phone number with an area code",
     "((?:\\((?:0\\d{1,4}|\\d{2,3})\\)|\\b0\\d{2,4} ?/)(?:[ -]?\\d){5,10})\\b", 0.6},
    {Category::other, "long number with dots", "\\b(\\d{1,4}(?:\\.\\d{2,4}){2,4}(?:-\\w{1,2})?)\\b",
     0.5, 0, CueKind::none, 0, nullptr,
     [](std::string_view text) { return only_digits(text).size() >= 8 && !text.ends_with("000"); }},
    {Category::phone, "international phone number", "(\\+[1-9](?:[ .()-]{0,2}\\d){8,14})\\b", 0.85},
    {Category::other, "long number", "(\\d{7,200})", 0.5, 0, CueKind::none, 0, nullptr,
     is_unround_number},
    {Category::other, "long number in groups", "(?:^|\\D)(\\d{2,8}(?:[ -]\\d{2,8}){2,20})\\b", 0.5,
     0, CueKind::none, 0, nullptr,
     [](std::string_view text) { return only_digits(text).size() >= 9; }},
};

}  // namespace

std::vector<const Rule*> neutral_rules() {
  std::vector<const Rule*> rules = all_rules();
  std::erase_if(rules, [](const Rule* rule) { return !is_one_of(shared_rule_names, rule->name); });
  for (const Rule& rule : neutral_table) rules.push_back(&rule);
  return rules;
}

}  // namespace hippocrypt::privacy
