// The values that a reviewer can give a field, and their keys.

import { button, element, named, percent, row, textBox } from "./elements.js";

export const [notStated, notListed] = ["(not stated)", "(none of these)"];
export const keyed = (key, text, act, attributes) => button([key && element("kbd", {}, key), " ", text], act, attributes);

const freeLetters = [..."acdefghilmnopqrtuvwyz"]; // The page has the others.
const mostListed = 12;

/** Returns each value's key: its digit, as 2 for T2, or else a letter. Only the values before it in the list affect it. */
export function keysOf({ values, names }) {
  const [keys, used] = [new Map(), new Set()];
  values.forEach((value, i) => {
    const digit = /^\D*(\d)\D*$/.exec(value)?.[1];
    const letters = [...`${names[i]}${value}`.toLowerCase()].filter((letter) => freeLetters.includes(letter));
    const key = [digit, ...letters, ...freeLetters].find((one) => one && !used.has(one));
    if (key) keys.set(value, key);
    used.add(key);
  });
  return keys;
}

/** A short list is offered whole, so that each value keeps its place. Of a long one, the likeliest values are. */
export function offeredValues(known, likeliest, marked) {
  const listed = known.values.length <= mostListed ? known.values : likeliest.map(({ value }) => value);
  return [...new Set([...listed, ...marked])].filter((value) => ![notStated, notListed].includes(value));
}

export function valueButtons(known, likeliest, marked, choose) {
  const keys = keysOf(known);
  const option = (value) => {
    const { probability } = likeliest.find((one) => one.value === value) ?? {};
    const remarks = [probability !== undefined && percent(probability), known.values.includes(value) ? known.names[known.values.indexOf(value)] : "typed"];
    return keyed(keys.get(value), [named(value), " ", element("span", { class: "soft" }, remarks.filter(Boolean).join(" · "))], () => choose(() => value),
      { "aria-pressed": `${marked.includes(value)}`, title: [value, ...remarks].filter(Boolean).join(" · ") });
  };
  return element("div", { class: "values" }, offeredValues(known, likeliest, marked).map(option));
}

/** Takes a value, a part of one value or name, or with Shift a value outside the list. `choose` takes a function that may fail. */
export function valueBox({ values, names }, choose) {
  const take = (isAsTyped) => {
    const text = box.value.trim();
    const lower = text.toLowerCase();
    const exact = values.includes(text) ? [text] : values.filter((value) => value.toLowerCase() === lower);
    const found = exact.length > 0 || isAsTyped ? exact : values.filter((value, i) => `${value} ${names[i]}`.toLowerCase().includes(lower));
    if (!text) return box.focus();
    choose(() => {
      if (found.length === 1 || isAsTyped) return found[0] ?? text;
      throw new Error(`${found.length} values of the list match; type more of one, or choose "Use as typed".`);
    });
  };
  const typed = (event) => {
    if (event.key === "Escape") box.blur();
    if (event.key === "Enter" && !event.isComposing) take(event.shiftKey);
  };
  const box = textBox("value", { list: "values", onkeydown: typed, maxlength: "200" });
  return row(element("label", { class: "typed" }, element("kbd", {}, "/"), " Another value ", box), button("Use as typed", () => take(true), { title: "Shift+Enter" }),
    element("datalist", { id: "values" }, values.map((value, i) => element("option", { value }, names[i]))));
}
