// The scores of an evaluation. Each count of errors filters the table of errors below them.

import { button, element, hint, named, paragraph, percent, table, warning, whole } from "./elements.js";

const numbers = (...names) => names.map((name) => ({ name, css: "number" }));
const errorColumns = numbers("Known", "Right", "Missed", "Wrong", "Precision", "Recall", "F1");
const errorCount = (count, what, show) => (count === 0 ? "0" : button(whole(count), show, { "aria-label": `${whole(count)} ${what}` }));

const score = (title, before, { value, low, high }) => element("div", { class: "card" }, element("h2", {}, title),
  element("p", { class: "figure" }, `${percent(before)} → ${percent(value)}`), paragraph(`The 95 % interval is ${percent(low)} to ${percent(high)}.`));

function factScores({ models: [base, tuned] }, filter) {
  const f1 = (title, match) => score(title, base.all[match].f1, { value: tuned.all[match].f1, low: tuned.all[match].f1_low, high: tuned.all[match].f1_high });
  const rows = Object.entries(tuned.kinds).map(([kind, { facts, found, strict }]) => {
    const right = Math.round(strict.recall * facts);
    const errors = (count, error) => errorCount(count, `${error}: ${kind}`, () => filter({ "is.kind": kind, "is.error": error }));
    return [named(kind), whole(facts), whole(right), errors(facts - right, "missed"), errors(found - right, "wrong"),
      ...[strict.precision, strict.recall, strict.f1].map(percent)];
  });
  return [element("div", { class: "answers" }, f1("Strict F1: the same words", "strict"), f1("Lenient F1: overlapping words", "lenient")),
    table([{ name: "Kind" }, ...errorColumns], rows, { class: "rows confusion", "aria-label": "Scores by kind" })];
}

function confusionMatrix(labels, counts, filter) {
  const cell = (count, i, j) => (i === j ? element("strong", { class: "good" }, whole(count))
    : errorCount(count, `${labels[i]} taken for ${labels[j]}`, () => filter({ "is.expected": labels[i], "is.predicted": labels[j] })));
  return [element("h2", {}, "Confusion matrix"), hint("Each row is a known label, and each column a predicted one. Click a count to see its notes."),
    table([{ name: "Known label" }, ...numbers(...labels)], counts.map((cells, i) => [named(labels[i]), ...cells.map((count, j) => cell(count, i, j))]),
      { class: "confusion", "aria-label": "Confusion matrix" })];
}

function labelScores({ models: [base, tuned], labels, majority, multi_label: isMultiLabel }, filter) {
  const rows = labels.map((label) => {
    const { support, predicted, precision, recall, f1 } = tuned.labels[label];
    const right = Math.round(recall.value * support);
    return [named(label), ...[support, right, support - right, predicted - right].map(whole), ...[precision, recall, f1].map((one) => percent(one.value))];
  });
  return [element("div", { class: "answers" }, score("Macro F1", base.macro_f1.value, tuned.macro_f1), score("Accuracy", base.accuracy.value, tuned.accuracy)),
    hint(`Always giving the most frequent answer has an accuracy of ${percent(majority.accuracy.value)}.`),
    table([{ name: "Label" }, ...errorColumns], rows, { class: "rows", "aria-label": "Scores by label" }),
    !isMultiLabel && confusionMatrix(labels, tuned.confusion, filter)];
}

const leftOut = { notes_without_label: "notes without a usable label", notes_without_facts: "notes without annotations", facts_of_other_kinds: "facts of other kinds" };

export const scoresView = (scores, filter) => [
  paragraph(`The base model and the fine-tuned one were scored on ${whole(scores.notes)} notes of ${whole(scores.patients)} ${scores.scored === "heldout" ? "held-out " : ""}patients.`),
  scores.scored === "all" && hint("Notes that the model was trained on flatter it."),
  Object.entries(leftOut).map(([key, what]) => scores[key] > 0 && warning(`${whole(scores[key])} ${what} are left out.`)),
  (scores.labels ? labelScores : factScores)(scores, filter), element("h2", {}, "Errors of the fine-tuned model")];
