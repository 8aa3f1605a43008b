// A note with its mentions highlighted, and the errors of an evaluation in their passages.

import { element, percent } from "./elements.js";

/** Returns what is shown after a mention: its kind, and any assertion, code and links. */
function tagOf({ kind, assertion, code, links }) {
  const linked = Array.isArray(links) ? links.filter((one) => one.value).map((one) => `→ ${one.value}`) : [];
  const details = [!["present", "unknown", "not assessed"].includes(assertion) && assertion, code, ...linked].filter(Boolean);
  return details.length > 0 ? `${kind}: ${details.join(", ")}` : kind;
}

/** Cuts the text wherever a fact begins or ends, so that facts may overlap. Offsets count code points. */
export function markedText(text, facts, kinds) {
  const letters = [...text];
  const cuts = [...new Set([0, letters.length, ...facts.flatMap(({ begin, end }) => [begin, end])])].sort((a, b) => a - b);
  return element("p", { class: "marked user-text" }, cuts.slice(1).map((to, i) => {
    const piece = letters.slice(cuts[i], to).join("");
    const covering = facts.filter(({ begin, end }) => begin < to && end >= to);
    if (covering.length === 0) return piece;
    return element("mark", { class: `k${Math.max(0, kinds.indexOf(covering.at(-1).kind)) % 8}`,
      title: covering.map(({ kind, confidence }) => (confidence === undefined ? kind : `${kind}: ${percent(confidence)}`)).join(", "),
      "data-kinds": covering.filter(({ end }) => end === to).map(tagOf).join("; ") || null }, piece);
  }));
}

function errorItem({ patient, note, error, kind, value, expected, predicted, count, begin, end, offset, passage }) {
  const letters = [...passage];
  const [from, to] = [Number(offset), Number(offset) + Number(end) - Number(begin)];
  const piece = (...range) => letters.slice(...range).join("");
  return element("li", { class: "user-text" },
    element("strong", {}, `${count} × ${error}: `), value ? `${value} (${kind})` : [kind, expected || "no label"].filter(Boolean).join(" = "), predicted && `, predicted as ${predicted}`,
    element("span", { class: "soft" }, ` · ${[patient, note].filter(Boolean).join(", note ")}`),
    element("p", { class: "passage" }, piece(0, from), to > from && element("mark", { class: "k1" }, piece(from, to)), piece(to)));
}

export const errorsView = ({ columns, rows }) => element("ul", { class: "errors", "aria-label": "Errors" },
  rows.map((cells) => errorItem(Object.fromEntries(cells.map((cell, i) => [columns[i], cell])))));
