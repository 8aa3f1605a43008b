#include "federation/client/data/id_forms.hpp"

#include <algorithm>
#include <map>
#include <string>

#include "base/text.hpp"
#include "task/notes/reading/patient_id.hpp"

namespace hippocrypt::federation {
namespace {

// A form has the length in its lowest byte, and above it one bit for each class of characters.
constexpr unsigned length_bits = 8;
constexpr std::uint64_t longest_length = (1U << length_bits) - 1;

std::uint64_t form_of_id(std::string_view id) {
  constexpr std::string_view separators = "-_./:";
  const std::string canonical = notes::canonical_id(id, false);
  std::uint64_t classes = 0;
  for (const char c : canonical) {
    std::size_t own = std::min(separators.find(c), separators.size());
    if (is_digit(c)) own = separators.size() + 1;
    if (is_letter(c)) own = separators.size() + 2;
    classes |= std::uint64_t{1} << own;
  }
  return classes << length_bits | std::min<std::uint64_t>(canonical.size(), longest_length);
}

bool is_similar_form(std::uint64_t first, std::uint64_t second) {
  return first >> length_bits == second >> length_bits &&
         std::max(first, second) - std::min(first, second) <= 2;
}

}  // namespace

IdForms usual_id_forms(std::span<const notes::Note> notes) {
  constexpr std::size_t sampled_notes = 20'000;
  std::map<std::string_view, std::uint64_t> form_of_patient;
  for (std::size_t i = 0; i < notes.size(); i += 1 + notes.size() / sampled_notes)
    form_of_patient.try_emplace(notes[i].patient_id, form_of_id(notes[i].patient_id));
  std::map<std::uint64_t, std::size_t> patients;
  for (const auto& [id, form] : form_of_patient) ++patients[form];
  IdForms usual;
  for (const auto& [form, count] : patients) {
    if (count > 1 && 20 * count >= form_of_patient.size()) usual.push_back(form);
  }
  return usual;
}

bool are_new_id_forms(const IdForms& now, const IdForms& known) {
  return !now.empty() && !known.empty() &&
         std::ranges::find_first_of(now, known, is_similar_form) == now.end();
}

}  // namespace hippocrypt::federation
