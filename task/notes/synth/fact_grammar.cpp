#include "task/notes/synth/fact_grammar.hpp"

#include "base/replace_all.hpp"

namespace hippocrypt::notes {
namespace {

constexpr std::string_view relatives = "{His} mother; {His} father; {His} brother; {His} sister";

/// What the parts of every form are about.
constexpr std::string_view complaint = "<finding:{complaint}>";
constexpr std::string_view sign = "<finding:{finding}>";
constexpr std::string_view no_symptom = "<absent_finding:{negative}>";
constexpr std::string_view diagnosis = "<diagnosis:{diagnosis}>";
constexpr std::string_view past = "<past_diagnosis:{past}>";
constexpr std::string_view no_disease = "<absent_diagnosis:{past}>";
constexpr std::string_view drug = "<drug:{drug}>";
constexpr std::string_view procedure = "<procedure:{procedure}>";

/// `fact` is "<drug:{drug}>": its kind and the list that it is from.
FactPart part(std::size_t percent, std::string_view fact, std::string_view frames,
              std::string_view cues) {
  FactPart out{percent, {}, {}};
  const std::vector<std::string> all_cues = split_entries(cues), all_frames = split_entries(frames);
  for (std::size_t c = 0; c < all_cues.size(); ++c) {
    for (std::size_t f = 0; f < all_frames.size(); ++f) {
      auto& wordings = (c + f) % 4 == 3 ? out.heldout : out.training;
      wordings.push_back(replace_all(replace_all(all_frames[f], "%", fact), "@", all_cues[c]));
    }
  }
  return out;
}

/// Without a fact: what is planned, or true of somebody else.
FactPart other(std::size_t percent, std::string_view texts) {
  return {percent, split_entries(texts), split_entries(texts)};
}

/// Whole sentences, as to a colleague.
FactForm letter() {
  constexpr std::string_view list = "@ %.; @ % and %.; @ % as well as %.; @ %, % and %.";
  constexpr std::string_view one = "@ %.; @ % now.; @ %, I believe.; @ % again.";
  return {"letter",
          " ",
          {part(100, complaint, list, R"(
             This {age} year old {man} came with; I saw this {age} year old {man} because of;
             Thank you for referring this {age} year old {man} with;
             This {age} year old {man} reports; You asked me to see this {age} year old {man} for;
             Today I saw a {age} year old {man} with; This {man} of {age} years complains of)"),
           part(45, past, list, R"(
             {He} has a history of; {He} had; In the past {he} had; {He} was once treated for;
             The history includes; Years ago there was; Previously {he} had; {He} is known for;
             Earlier illnesses are)"),
           part(30, no_disease, list, R"(
             There is no history of; {He} never had; {He} does not have; We ruled out;
             {He} has never suffered from; Tests excluded; There was never any)"),
           part(45, no_symptom, list, R"(
             {He} denies; There was no; {He} has not noticed; {He} does not report;
             {He} is free of; {He} is not troubled by; {He} has no; Absent were)"),
           other(25, "{relative} had {past}.; {relative} died of {past}.; {relative} has {past}."),
           part(50, sign, list, R"(
             On examination there was; Examination showed; I found; One could see; I noted;
             The examination revealed; There was also; Signs are; Visible was)"),
           part(80, diagnosis, one, R"(
             I think {he} has; The diagnosis is; This is; We diagnosed; My diagnosis is;
             Findings fit; The cause is; This must be; Everything points to; {He} suffers from)"),
           part(75, drug, list, R"(
             I have started {him} on; {He} takes; {He} was given; I prescribed; {He} is now on;
             Treatment is with; Please continue; We added; {He} receives; Current medication is)"),
           part(40, procedure, one, R"(
             {He} underwent; We performed; {He} was treated by; Last week we did; {He} has had;
             The operation was)"),
           other(35, "We plan to {plan}.; Next: {plan}.; Plan: {plan}.; I suggest to {plan}.")}};
}

/// A line for each question, written out.
FactForm record() {
  constexpr std::string_view list = "@: %; @: %, %; @ %; @ %, %";
  constexpr std::string_view one = "@: %; @ %; @ - %; @ = %";
  return {
      "record",
      "\n",
      {other(100, "Patient: {man}, {age} years; Age {age}, {man}; {man} of {age}"),
       part(95, complaint, list, R"(
             Reason for visit; Symptoms; Main complaint; Complaints; Came because of; Problem;
             Presenting with; Patient reports)"),
       part(45, no_symptom, list, R"(
             Absent symptoms; No sign of; Symptoms denied; Without; Not present; Denies; No)"),
       part(45, past, list, R"(
             Earlier diagnoses; Medical history; Known from before; History; Past illnesses;
             Previous diseases; Background)"),
       part(30, no_disease, list, R"(
             Excluded diagnoses; Diseases ruled out; Never had; No history of; Ruled out)"),
       other(25, "Family: {relative} with {past}; In the family: {past}; Family history {past}"),
       part(45, sign, list, R"(
             Examination; Signs; Findings; On examination; Examined, found; Status)"),
       part(80, diagnosis, one, R"(
             Diagnosis; Conclusion; Working diagnosis; Current diagnosis; Assessment; Impression;
             Main diagnosis)"),
       part(75, drug, list, R"(
             Medication; Treatment; Drugs; Current drugs; Prescribed; Started; Takes; Medicines)"),
       part(40, procedure, one, R"(
             Procedure; Operation; Procedures done; Surgery; Intervention; Performed)"),
       other(35, "Plan: {plan}; Next step: {plan}; To do: {plan}")}};
}

/// Half sentences with full stops.
FactForm brief() {
  constexpr std::string_view list = "@ %.; @ %, %.; @ % and %.; @ % + %.";
  constexpr std::string_view one = "@ %.; @: %.; @ %?; @ % (new).";
  return {"brief",
          " ",
          {part(100, complaint, list, R"(
             {age} year old {man}, reports; {man}, {age}, has; {man} aged {age} with; {age} {sex},
             came with; {sex} {age}, complains of)"),
           part(45, past, list, "Known; Had; Before; History of; Previous; Earlier; Old"),
           part(30, no_disease, list, "Never; No known; Not known for; Excluded; No previous"),
           part(45, no_symptom, list, "No; Denies; Without; Not; Negative for; Free of; Absent"),
           other(25, "Mother {past}.; Father {past}.; Family {past}."),
           part(50, sign, list, "Found; Shows; Seen; Examined, has; Also; Visible; Noted"),
           part(80, diagnosis, one, R"(
             Diagnosis; Probably; Has; Likely; Suspect; Confirmed; Now diagnosed with; Fits)"),
           part(75, drug, list, "Given; Takes; Started; Continues; On; Gets; Prescribed; Added"),
           part(40, procedure, one, "Done; After; Had; Operated with; Performed"),
           other(35, "Will {plan}.; To {plan}.; Next {plan}.")}};
}

/// Lines under the abbreviations that British hospitals use.
FactForm headings() {
  constexpr std::string_view frames = "@: %; @: % + %; @ %; @ % + %";
  return {"headings",
          "\n",
          {other(100, "{age}{sex}; {sex}, {age} yrs; {age} y/o {sex}"),
           part(95, complaint, frames, "C/O; Complaints"),
           part(35, no_symptom, frames, "ROS neg; Without"), part(35, past, frames, "PMH; History"),
           part(25, no_disease, frames, "R/O; Never had"), other(15, "FHx: {past}; FHx {past}"),
           part(35, sign, frames, "O/E; Signs"),
           part(80, diagnosis, "@: %; @ %; @: ?%; @ ?%", "Dx; Diagnosis"),
           part(70, drug, frames, "Rx; Drugs"),
           part(25, procedure, "@: %; @ %; @: recent %; @ recent %", "Op; Operation"),
           other(20, "P: {plan}; P {plan}")}};
}

/// One breathless line, as on a ward round.
FactForm shorthand() {
  constexpr std::string_view frames = "@ %; @ % & %; @: %; @: % & %";
  return {"shorthand",
          ", ",
          {part(100, complaint, frames, "{age}{sex} a/w; {age}{sex} has"),
           part(35, past, frames, "b/g; known"), part(25, no_disease, frames, "nil h/o; never"),
           part(35, no_symptom, frames, "w/o; denies"), other(15, "f/h of {past}; f/h {past}"),
           part(35, sign, frames, "o/e; found"),
           part(80, diagnosis, "@ %; @: %; @ ?%; @: ?%", "imp; likely"),
           part(70, drug, frames, "cmnc; given"),
           part(25, procedure, "@ %; @: %; @ recent %; @: recent %", "s/p; after"),
           other(20, "p/ {plan}; t/f {plan}")}};
}

/// Spoken to a machine, punctuation and all.
FactForm dictation() {
  constexpr std::string_view frames = "@ %.; @ %, next, %.; @, %.; @, %, next, %.";
  return {"dictation",
          " ",
          {other(100, "Next patient, {man}, {age} years.; New letter, {man}, {age} years."),
           part(95, complaint, frames, "Attends for; Complains of"),
           part(35, past, frames, "Formerly; Known for"),
           part(25, no_disease, frames, "Nothing to suggest; Never had"),
           part(35, no_symptom, frames, "Asked about and negative; Denies"),
           other(15, "Runs in the family, {past}."),
           part(35, sign, frames, "Of note today; Examination showed"),
           part(80, diagnosis, "@ %.; @, %.; @ probably %.; @, probably %.",
                "In summary; The diagnosis is"),
           part(70, drug, frames, "Script for; Takes"),
           part(25, procedure, "@ %.; @, %.; @ a recent %.; @, a recent %.",
                "Recovering from; Operation"),
           other(20, "Secretary, please {plan}.")}};
}

}  // namespace

const std::vector<FactForm>& fact_forms() {
  static const std::vector<FactForm> forms{brief(),  dictation(), headings(),
                                           letter(), record(),    shorthand()};
  return forms;
}

const FactForm* find_fact_form(std::string_view name) {
  for (const FactForm& form : fact_forms()) {
    if (form.name == name) return &form;
  }
  return nullptr;
}

const Lists& fact_lists() {
  static const Lists lists{{"relative", split_entries(relatives)}, {"past", split_entries(R"(
         hypertension; type 2 diabetes; asthma; hypothyroidism; osteoarthritis; gout; COPD;
         gastro-oesophageal reflux; chronic kidney disease; depression; migraine; anaemia;
         psoriasis; osteoporosis; glaucoma; rheumatoid arthritis; diverticular disease;
         pulmonary embolism; a gastric ulcer; gallstones; kidney stones; hepatitis B;
         tuberculosis; pneumonia; deep vein thrombosis; sleep apnoea; coeliac disease;
         sarcoidosis; an ankle fracture; shingles)")}};
  return lists;
}

const Lists& invented_terms() {
  static const Lists lists{
      {"relative", split_entries(relatives)},
      {"syllable", split_entries(R"(
         ab; al; an; ar; bel; bri; car; cel; cli; cor; dan; del; dor; dru; el; en; fal; fen; fli;
         gal; gen; gor; gra; hal; hem; il; in; jan; kel; kor; lam; len; lor; lu; mar; mel; mo;
         nal; nev; nor; ol; or; pal; pel; plo; pra; qua; ral; ren; ro; sal; sen; sta; sul; tal;
         tem; tor; tri; ul; ur; val; ven; vor; wel; xan; yl; zan; zel; zo)")},
      {"word", split_entries("{syllable}{syllable}; {syllable}{syllable}{syllable}")},
      {"organ", split_entries("{word}[us|um|a|on|ix]; {word}")},
      {"disease", split_entries(R"(
         {word}[itis|osis|oma|aemia]; [acute|chronic|severe|left|right] {word}[itis|osis|opathy];
         {word} [disease|syndrome|infarct|cancer]; {word}[ic|al] {word}[itis|osis|oma];
         {word}[itis|oma] of the {organ})")},
      {"diagnosis", split_entries("{disease}")},
      {"past", split_entries("{disease}")},
      {"complaint", split_entries(R"(
         {word}[ia|ing|ness]; [pain|swelling|itching] of the {organ};
         {word}[ic|ous] {organ} [pain|];
         [worsening|sudden|{#2:9} weeks of] {word}[ia|ness]; {word}ia and {word}ness)")},
      {"negative",
       split_entries("{word}[ia|ing|ness]; {organ} [pain|swelling]; {word}[ic|al] {word}ia")},
      {"finding", split_entries(R"(
         a {word}[ic|ous|ed] {organ}; {word}[ia|ness] of the {organ}; a {#2:90} mm {word}[oma|us];
         [left|right|bilateral] {word}[ia|ation])")},
      {"drug", split_entries(R"(
         {word}[pril|olol|statin|mab|tinib|azole|cillin|ide] {#5:500:5} mg [once|twice] daily;
         {word}[ine|one|ate|ium] {#1:90} [mg|micrograms|units] [at night|weekly|as required|daily];
         {word}[in|ol|ex] {#0.5:9:0.5} [g|ml|mg/kg] every {#2:12} [hours|weeks])")},
      {"procedure", split_entries(R"(
         {word}[ectomy|oscopy|plasty|otomy]; {word}[ic|al] {word}[ectomy|ation|graphy];
         {organ} [repair|biopsy|transplant]; {word}[ation|plasty] of the {organ})")},
      {"plan", split_entries(R"(
         [start|stop|review] {word}[pril|olol|ine]; refer for {word}[ectomy|oscopy];
         repeat the {word} test in {#2:12} weeks)")}};
  return lists;
}

}  // namespace hippocrypt::notes
