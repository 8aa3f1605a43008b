#include "task/notes/synth/assertion_notes.hpp"

#include <array>

#include "base/text.hpp"
#include "task/notes/synth/expander.hpp"

namespace hippocrypt::notes {
namespace {

// <ASSERTION:FORM> stands for mentions: one, a few, a list, or two lines. An empty assertion means
// that they are present.
constexpr std::array assertion_templates{
    "{denies} <absent:list>.",
    "{system}{denies} <absent:list>.",
    "{system}[|normal; ]negative for <absent:list>.",
    "{reports} <:list>.",
    "{system}[{reports} |]<:list>.",
    "{denies} <absent:one>[, but|,|;] [reports|has|admits to|complains of|endorses] <:few>.",
    "{denies} <absent:few>[, but|; however,| but|;|,] [reports|has|admits to|does have|complains "
    "of|positive for] <:list>.",
    "{reports} <:few>[, but| but|;|,| and] [no|denies|without|not] <absent:list>.",
    "[Denies|The patient denies|Negative for|Pertinent negatives|Absent|Not present|No history "
    "of|Ruled out|Denied]:\n<absent:lines>",
    "[Reports|Complaints|Positive for|Symptoms|Problems|Past medical history|Diagnoses|Assessment|"
    "Review of systems|Findings]:\n<:lines>",
    "[Review of systems|Symptoms|Findings|Examination]:\nno <absent:one>",
    "<absent:one>[:|:| -|] [no|no|none|negative|denied|absent|not present]",
    "<:one>[:|:| -|] [yes|yes|present|positive|mild|since Monday|for two days|severe|stable]",
    "<absent:one>: no, <:one>: yes, <absent:one>: no",
    "<:one>: yes, <absent:one>: no, <:one>: yes",
    "<absent:few> [was|were|has been|is] [ruled out|ruled out|excluded|not seen|not found|denied|"
    "absent].",
    "<:few> [was|were|has been|is] [confirmed|seen|found|treated|diagnosed|noted|present].",
    "<:one>[,|;] [no|without] <absent:one>",
    "<:one> [did not improve|has not changed|is not controlled|without complications].",
    "<possible:one> [cannot be ruled out|cannot be excluded|is suspected|is possible|is likely].",
    "[possible|suspected|probable|rule out|concern for] <possible:one>.",
    "[Family history|Family medical history]:\n<family:lines>",
    "[[her|his|the patient's] |]{relative} [has|had|died of|with] <family:few>.",
    "family history [of|is positive for|is significant for] <family:list>."};

constexpr std::array contrast_templates{
    "[has <:one>|<:one>|<:one> is present] but [no <absent:one>|<absent:one> is absent].",
    "{denies} <absent:few>[ but|, but|, although|, however] [|has |a |mild |severe |some |there is "
    "]<:one>.",
    "[{denies} <absent:one>|no complaints|no symptoms|negative] [except|except for|other "
    "than|apart from] <:few>."};

const Facts no_facts;

const Lists& assertion_words() {
  static const Lists lists{
      {"finding",
       {"[fever|chills|cough|headache|nausea|vomiting|diarrhea|constipation|chest pain|shortness "
        "of breath|palpitations|dizziness|syncope|fatigue|weight loss|night sweats|rash|itching|"
        "joint pain|back pain|abdominal pain|heartburn|dysuria|hematuria|edema|wheezing|numbness|"
        "weakness|blurred vision|hearing loss|sore throat|tenderness|anxiety|insomnia|loss of "
        "appetite|bleeding|swelling of the legs|seizures|tobacco use|alcohol]"}},
      {"disease",
       {"[diabetes|hypertension|asthma|pneumonia|stroke|breast cancer|colon cancer|heart failure|"
        "coronary artery disease|myocardial infarction|pulmonary embolism|COPD|epilepsy|depression|"
        "hepatitis|kidney disease|tuberculosis|anemia|sepsis|appendicitis|fracture|pleural "
        "effusion|lymphoma|migraine|glaucoma|thrombosis]"}},
      {"before", {"[|||||recent |chronic |history of |severe |changes in |problems with ]"}},
      {"behind", {"[|||||| in the past| at rest| in her legs| with his urine| at night]"}},
      {"system", {"[Cardiac: |GI: |Neurologic: |Skin: |Review of systems: |Respiratory: |]"}},
      {"who", {"[She |He |The patient |Patient |Pt |||||]"}},
      {"relative", {"[mother|father|sister|brother|aunt|grandfather|son|daughter]"}},
      {"denies",
       {"[{who}[denies|denied|denies any]|{who}[denies|has no|reports no|does not have|has not had|"
        "is negative for]|no|no history of|no [signs|evidence] of|negative for|there is "
        "no|without]"}},
      {"reports",
       {"[{who}[reports|has|complains of|admits to|presents with|notes|endorses|was treated for]|"
        "positive for|history of|significant for|there is]"}}};
  return lists;
}

class AssertionNoteWriter {
 public:
  AssertionNoteWriter(std::size_t index, std::string_view kind)
      : random_{index, "assertion note"}, kind_{kind} {}

  Note write(std::string_view form) {
    const std::string text = expander_.expand(form);
    for (std::string_view rest = text; !rest.empty();) {
      note_.text += cut_at(rest, '<');
      if (rest.empty()) break;
      const std::string_view assertion = cut_at(rest, ':');
      add_mentions(assertion, cut_at(rest, '>'));
    }
    note_.text.front() = to_upper(note_.text.front());
    for (Mention& mention : known_.mentions) mention.value = text_at(note_.text, mention.span());
    known_.set_facts(known_.mentions);
    note_.annotate(std::move(known_));
    return std::move(note_);
  }

 private:
  std::size_t count_of(std::string_view form) {
    constexpr std::array<std::size_t, 4> list_lengths{1, 3, 5, 9};
    if (form == "list") return list_lengths.at(random_.below(list_lengths.size()));
    if (form == "few") return 1 + random_.below(2);
    return form == "lines" ? 2 : 1;
  }

  void add_mentions(std::string_view assertion, std::string_view form) {
    const bool is_disease = assertion == "family" || assertion == "possible";
    const std::string name = is_disease ? "{disease}" : "[{finding}|{finding}|{disease}]";
    const std::string prefix = assertion.empty() ? "" : std::string{assertion} + '_';
    for (std::size_t i = 0, count = count_of(form); i < count; ++i) {
      const char* comma = i + 1 == count ? "[ or |, or | and |, ]" : ", ";
      if (i > 0) note_.text += expander_.expand(form == "lines" ? "\n" : comma);
      const std::size_t begin = note_.text.size();
      note_.text += expander_.expand(form == "list" ? "{before}" + name + "{behind}" : name);
      known_.mentions.push_back({prefix + kind_, {}, TextPlace{begin, note_.text.size()}});
    }
  }

  SeededSequence random_;
  Expander expander_{random_, no_facts, {}, assertion_words()};
  std::string kind_;
  Note note_;
  Annotations known_;
};

}  // namespace

Note assertion_note(std::size_t index, std::string_view kind, StructureRules rules) {
  const std::size_t usual = assertion_templates.size();
  const std::size_t form =
      index % (usual + (rules == StructureRules::first ? 0 : contrast_templates.size()));
  Note note = AssertionNoteWriter{index, kind}.write(
      form < usual ? assertion_templates.at(form) : contrast_templates.at(form - usual));
  note.patient_id = std::to_string(index);
  return note;
}

}  // namespace hippocrypt::notes
