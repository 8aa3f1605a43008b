// The parts of pages that belong to the task generation: its instruction, one answer, and the scores of many.

import { element, field, hint, percent, table, textBox, warning, whole } from "./elements.js";

export const instructionField = (answers) => field("Instruction (optional)",
  textBox("instruction", { class: "wide", value: answers.instruction ?? "", oninput: (event) => (answers.instruction = event.target.value.trim()) }),
  "Say in one sentence what the model should write. It is public, so it must not mention a patient.");

/** The parts of an answer alternate between ordinary text and a word that the note lacks. */
const withNewWordsMarked = (parts) => parts.map((part, i) => (i % 2 === 1 ? element("mark", { class: "k1" }, part) : part));

export const writtenAnswerView = ({ answer, input_cut: isInputCut, answer_cut: isAnswerCut, loop_cut: isLoopCut, new_numbers: numbers, new_words: words }, parts) => [
  answer ? element("p", { class: "marked user-text" }, withNewWordsMarked(parts)) : hint("It has written nothing."),
  words.length > 0 && hint("The highlighted words are not in the note. Check that the note supports them."),
  isInputCut && warning("The note is too long, so the model has not read its middle."),
  isAnswerCut && warning("The answer was cut at the token limit."),
  isLoopCut && warning("The answer began to repeat itself, so it ends before the repeats."),
  numbers.length > 0 && warning(`These numbers are not in the note: ${numbers.join("; ")}.`)];

const proseScores = {
  label: "ROUGE",
  columns: { rouge1: "ROUGE-1", rouge2: "ROUGE-2", rougeL: "ROUGE-L", content: "Content" },
  meaning: "ROUGE counts the words that two texts share, and the content score weights them by how rare they are. Neither measures whether an answer is true.",
};

const valueScores = {
  label: "Codes, lists or JSON",
  columns: { item_f1: "F1 of items" },
  meaning: "The answers are codes, lists or JSON. An item counts only if all of it is right, but in any order.",
};

export function answerScores({ baselines, models: [base, ...tuned], start, notes, answers }) {
  const shown = base.item_f1 ? valueScores : proseScores;
  const estimate = ({ value, low, high }) => `${percent(value)} (${percent(low)} to ${percent(high)})`;
  const fields = Object.entries(base.answer_fields ?? {});
  const names = [...Object.values(shown.columns), ...fields.map(([name, { measure }]) => `${name} (${measure})`), "Exact matches"];
  const columns = [{ name: "Answers of" }, ...names.map((name) => ({ name, css: "number" }))];
  const rowOf = (one) => [
    one.model,
    ...Object.keys(shown.columns).map((key) => estimate(one[key])),
    ...fields.map(([name]) => estimate(one.answer_fields[name])),
    `${whole(one.exact_matches)} of ${whole(notes)}`];
  const rows = [...baselines, base, ...(start ? [start] : []), ...tuned].map(rowOf);
  return [table(columns, rows, { class: "rows", "aria-label": shown.label }),
    hint(`The brackets hold 95 % intervals. ${shown.meaning}`),
    element("h2", {}, "Answers side by side"),
    table(["Input", "Reference", "Before training", "After training"].map((name) => ({ name, css: "compared" })), answers,
      { class: "rows", "aria-label": "Answers side by side" })];
}
