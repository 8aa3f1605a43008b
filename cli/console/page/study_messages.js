// Shows the notices and checks of the study's commands in the words of the page.

import { element, fold, hint, paragraph, problem, warning } from "./elements.js";
import { withLabels } from "./form_words.js";

/** These remedies are followed with a control that is on the page only at times, or that is no field. */
const controls = [
  [/(`[^`]*|'join )?--first-use[`']?/g, "the tick box above “Join the run”"],
  [/add --practice/g, "tick --practice"],
  [/--allow-overlap/g, "the tick box for an overlap"],
  [/Give --activated/g, "Tick “activated LoRA” in a new study"],
  [/Leave out --activated/g, "Do not tick “activated LoRA” in a new study"],
  [/--set ([\w.]+)=(\w+)/g, "the setting $1 = $2"],
  [/`hippocrypt study accept`/g, "“Review the aggregator's settings”"]];

export const withControls = (sentence) => controls.reduce((text, [flag, words]) => text.replace(flag, words), sentence);
export const inPageWords = (sentence) => withLabels(withControls(sentence), document.getElementById("page"));

const withCode = (text) => inPageWords(text).split("`").map((piece, i) => (i % 2 === 1 ? element("code", {}, piece) : piece));

/** Matches the start of a line that is an item of a list. All other line breaks only wrap the text. */
const itemStart = /^(- | +)/;

function proseView(text) {
  const blocks = [];
  for (const line of text.split("\n").filter((one) => one.trim())) {
    const isItem = itemStart.test(line);
    if (blocks.at(-1)?.isItem !== isItem) blocks.push({ isItem, lines: [] });
    blocks.at(-1).lines.push(line.replace(itemStart, ""));
  }
  return blocks.map(({ isItem, lines }) => (isItem ? element("ul", {}, lines.map((line) => element("li", {}, withCode(line))))
    : paragraph(withCode(lines.join(" ")))));
}

export const warningTexts = (notices) => notices.filter(({ level }) => level === "warning").map(({ text }) => text);
export const warningsView = (texts) => [...new Set(texts)].map((text) => warning(inPageWords(text)));

/** Shows all that `study create` or `study update` has said. */
export const adviceView = ({ notices }) => element("div", { class: "advice user-text" }, warningsView(warningTexts(notices)),
  notices.filter(({ level }) => level === "info").map(({ text }) => proseView(text)));

/** Folds away only the checks that need no attention, so that a state which the page does not know is still shown. */
export function checksView(checks) {
  const sentence = ({ check, text }) => inPageWords(`${check}: ${text}`);
  const isQuiet = ({ state }) => state === "PASSED" || state === "SKIPPED";
  const failed = checks.filter(({ state }) => state === "FAILED");
  const doubtful = checks.filter((one) => !isQuiet(one) && !failed.includes(one));
  return element("div", { class: "checks" }, failed.map((one) => problem(`Failed: ${sentence(one)}`)), warningsView(doubtful.map(sentence)),
    fold("What else was checked", checks.filter(isQuiet).map((one) => hint(`${one.state === "PASSED" ? "Passed" : "Skipped"}: ${sentence(one)}`))));
}
