// Shows how a case's notes differ from those on which it was decided.

import { element, hint } from "./elements.js";

const contextWords = 8;
const mostCompared = 4e6;

/** Returns runs of [kind, words], where kind is "same", "del" or "ins", from the longest common subsequence. */
function compare(before, after) {
  const runs = [];
  const add = (kind, word) => (runs.at(-1)?.[0] === kind ? runs.at(-1)[1].push(word) : runs.push([kind, [word]]));
  let [start, end] = [0, 0];
  while (start < Math.min(before.length, after.length) && before[start] === after[start]) add("same", after[start++]);
  while (start + end < Math.min(before.length, after.length) && before.at(-1 - end) === after.at(-1 - end)) ++end;
  const [old, now] = [before, after].map((words) => words.slice(start, words.length - end));
  let [i, j] = [0, 0];
  if (old.length * now.length <= mostCompared) {
    const common = Array.from({ length: old.length + 1 }, () => new Uint16Array(now.length + 1));
    for (let a = old.length - 1; a >= 0; --a) {
      for (let b = now.length - 1; b >= 0; --b) common[a][b] = old[a] === now[b] ? common[a + 1][b + 1] + 1 : Math.max(common[a + 1][b], common[a][b + 1]);
    }
    while (i < old.length && j < now.length) {
      if (old[i] === now[j]) {
        add("same", now[j++]);
        ++i;
      } else if (common[i + 1][j] >= common[i][j + 1]) add("del", old[i++]);
      else add("ins", now[j++]);
    }
  }
  old.slice(i).forEach((word) => add("del", word));
  now.slice(j).forEach((word) => add("ins", word));
  after.slice(after.length - end).forEach((word) => add("same", word));
  return runs;
}

function shortened(words, isFirst, isLast) {
  if (words.length <= 2 * contextWords) return words;
  return [...(isFirst ? [] : words.slice(0, contextWords)), "…", ...(isLast ? [] : words.slice(-contextWords))];
}

export function textChange(earlier, notes) {
  const wordsOf = (all) => all.flatMap(({ text }) => text.split(/\s+/).filter(Boolean));
  const runs = compare(wordsOf(earlier), wordsOf(notes));
  const piece = ([kind, words], i) => [kind === "same" ? shortened(words, i === 0, i === runs.length - 1).join(" ") : element(kind, {}, words.join(" ")), " "];
  const isOtherNote = notes.length === 1 && earlier.length === 1 && notes[0].note !== earlier[0].note;
  return element("div", { class: "text-change notice warn" }, element("strong", {}, "The text has changed since this case was decided."),
    isOtherNote && element("p", { class: "user-text" }, `The decision was made on note ${earlier[0].note}.`),
    earlier.length === 0 ? hint("The earlier text is no longer stored.") : element("p", { class: "user-text" }, runs.map(piece)));
}
