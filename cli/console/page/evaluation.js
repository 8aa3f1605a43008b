// The scores of an evaluation. Each count of errors filters the table of errors below them.

import { button, element, fill, hint, named, paragraph, percent, row, table, warning, whole } from "./elements.js";
import { answerScores } from "./written_answers.js";

const numbers = (...names) => names.map((name) => ({ name, css: "number" }));
const errorColumns = numbers("Known", "Right", "False negatives", "False positives", "Precision", "Recall", "F1");
const errorCount = (count, what, show) => (count === 0 ? "0" : button(whole(count), show, { "aria-label": `${whole(count)} ${what}` }));

/** `before` is null for an untrained head, which finds nothing. */
const score = (title, before, { value, low, high }, more) => element("div", { class: "card" }, element("h2", {}, title),
  element("p", { class: "figure" }, before !== null && `${percent(before)} → `, percent(value)),
  paragraph(`The 95 % interval is ${percent(low)} to ${percent(high)}.`), more);

function factScores({ models: [first, tuned], start: base = first, untrained_base: isUntrained }, filter) {
  const f1 = (title, match) => {
    const { f1: value, f1_low: low, f1_high: high, precision, recall } = tuned.all[match];
    return score(title, isUntrained ? null : base.all[match].f1, { value, low, high }, paragraph(`Precision is ${percent(precision)}, and recall ${percent(recall)}.`));
  };
  const rows = Object.entries(tuned.kinds).map(([kind, { facts, found, strict }]) => {
    const right = Math.round(strict.recall * facts);
    const name = button(named(kind), () => filter({ "is.kind": kind, "is.error": "" }), { "aria-label": `Errors about ${kind}` });
    return [name, ...[facts, right, facts - right, found - right].map(whole),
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

const manyLabels = 50;

function labelScores({ models: [first, tuned], start: base = first, labels, majority, multi_label: isMultiLabel, untrained_base: isUntrained }, filter) {
  const card = (title, key) => score(title, isUntrained ? null : base[key].value, tuned[key]);
  const areMany = labels.length > manyLabels;
  const listed = areMany ? [...labels].sort((a, b) => tuned.labels[b].support - tuned.labels[a].support).slice(0, 20) : labels;
  const rows = listed.map((label) => {
    const { support, predicted, precision, recall, f1 } = tuned.labels[label];
    const right = Math.round((recall?.value ?? 0) * support);
    return [named(label), ...[support, right, support - right, predicted - right].map(whole), ...[precision, recall, f1].map((one) => percent(one?.value))];
  });
  return [element("div", { class: "answers" }, areMany && isMultiLabel ? [card("Micro F1", "micro_f1"), card("Precision at 5", "precision_at_5")]
    : [card("Macro F1", "macro_f1"), card("Accuracy", "accuracy")]),
    hint(`Always giving the most frequent answer has an accuracy of ${percent(majority.accuracy.value)}.`),
    table([{ name: "Label" }, ...errorColumns], rows, { class: "rows", "aria-label": "Scores by label" }),
    areMany ? hint(`These are the most frequent of ${whole(labels.length)} labels.`) : !isMultiLabel && confusionMatrix(labels, tuned.confusion, filter)];
}

function fieldScores({ fields, models: [first, tuned], start: base = first, untrained_base: isUntrained }, filter) {
  const details = element("div");
  const show = (name) => {
    const within = (changes) => filter({ "is.kind": name, "is.expected": "", "is.predicted": "", ...changes });
    fill(details, element("h2", {}, "Field ", named(name)), labelScores({ ...fields[name], untrained_base: isUntrained }, within));
    within();
  };
  const rows = Object.entries(fields).map(([name, { cases, models: [, own], majority }]) => [button(named(name), () => show(name)), whole(cases),
    ...[own.accuracy, majority.accuracy, own.macro_f1, own.micro_f1].map((one) => percent(one?.value))]);
  return [element("div", { class: "answers" }, score("Mean F1 of the fields", isUntrained ? null : base.mean_f1.value, tuned.mean_f1)),
    hint("Each field is scored on the cases in which it is known. Click a field to see its values and errors."),
    table([{ name: "Field" }, ...numbers("Cases", "Accuracy", "Most frequent answer", "Macro F1", "Micro F1")], rows, { class: "rows confusion", "aria-label": "Scores by field" }), details];
}

const tradeView = (tables) => tables && [element("h2", {}, "Answering only when sure"), tables.map(({ rows: [[first, ...header], ...rows], caption }) =>
  [table([{ name: first }, ...numbers(...header)], rows, { class: "rows", "aria-label": `Answering only when sure: ${first}` }), hint(caption)])];

const scoredUnits = ({ cases, notes, fields, unit }) => (fields || unit === "case" ? `${whole(cases)} cases` : `${whole(notes)} notes`);

const leftOut = { notes_without_label: "notes without a usable label", notes_without_facts: "notes without annotations", facts_of_other_kinds: "facts of other kinds" };

function viewOf(scores) {
  if (scores.answers) return answerScores;
  if (scores.fields) return fieldScores;
  return scores.labels ? labelScores : factScores;
}

function scoredModels({ start, untrained_base: isUntrained }) {
  if (start) return "The starting adapter and the fine-tuned model were";
  return isUntrained ? "The model was" : "The base model and the fine-tuned one were";
}

export const scoresView = (scores, filter) => [
  paragraph(`${scoredModels(scores)} scored on ${scoredUnits(scores)} of ${whole(scores.patients)} ${scores.scored === "heldout" ? "held-out " : ""}patients.`),
  scores.scored === "all" && hint("Notes that the model was trained on flatter it."),
  Object.entries(leftOut).map(([key, what]) => scores[key] > 0 && warning(`${whole(scores[key])} ${what} are left out.`)),
  scores.compared_with && paragraph(scores.verdict),
  viewOf(scores)({ ...scores, untrained_base: scores.untrained_base && !scores.start }, filter), tradeView(scores.trade), element("h2", {}, "Errors of the trained model"),
  row(Object.entries(scores.errors ?? {}).sort(([, a], [, b]) => b - a)
    .map(([error, count]) => button(`${error}: ${whole(count)}`, () => filter({ "is.kind": "", "is.expected": "", "is.predicted": "", "is.error": error }))))];
