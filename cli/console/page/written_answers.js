// The parts of pages that belong to the task generation: its instruction, one answer, and the scores of many.

import { element, field, hint, percent, table, textBox, warning } from "./elements.js";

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

export function rougeScores({ baselines, models: [base, ...tuned], start, answers }) {
  const estimate = ({ value, low, high }) => `${percent(value)} (${percent(low)} to ${percent(high)})`;
  const columns = [{ name: "Answers of" }, ...["ROUGE-1", "ROUGE-2", "ROUGE-L", "Content"].map((name) => ({ name, css: "number" }))];
  const rows = [...baselines, base, ...(start ? [start] : []), ...tuned].map((one) => [one.model, ...[one.rouge1, one.rouge2, one.rougeL, one.content].map(estimate)]);
  return [table(columns, rows, { class: "rows", "aria-label": "ROUGE" }),
    hint("The brackets hold 95 % intervals. ROUGE counts the words that two texts share, and the content score weights them by how rare they are. Neither measures whether an answer is true."),
    element("h2", {}, "Answers side by side"),
    table(["Input", "Reference", "Before training", "After training"].map((name) => ({ name, css: "compared" })), answers,
      { class: "rows", "aria-label": "Answers side by side" })];
}
