// The options of `init` and `study create` for which a page has no question of its own, as the program's table describes them.

import { checkbox, choice, element, field, fields, fill, listIn, problem, select, textBox } from "./elements.js";
import { get } from "./server.js";

/** Both the wizard and the study's form ask for these, or have no use for them. */
const askedByPages = ["--notes", "--hospital", "--model", "--epsilon", "--patients", "--budget", "--noise", "--effort", "--start", "--activated", "--rounds",
  "--set", "--task", "--instruction", "--examples"];

function optionField({ key, flag, help, choices, is_list: isList, is_switch: isSwitch }, chosen, changed) {
  const set = (value) => {
    chosen[key] = value;
    changed();
  };
  if (isSwitch) return choice(checkbox({ name: key, checked: Boolean(chosen[key]), onchange: ({ target }) => set(target.checked) }), help);
  const input = choices.length > 0 ? select(key, ["", ...choices], chosen[key], set)
    : textBox(key, { value: [chosen[key] ?? ""].flat().join(", "), onchange: ({ target }) => set(isList ? listIn(target.value) : target.value.trim()) });
  return field(flag[2].toUpperCase() + flag.slice(3).replaceAll("-", " "), input, help);
}

/** Shows the options of a "run" or a "study" whose flags pass `isShown`. It changes `chosen`, and calls `changed`. */
export function optionFields(kind, isShown, chosen, changed = () => {}) {
  const place = element("div");
  get("/api/drafts/options").then((all) => {
    const shown = all[kind].filter(({ flag }) => !askedByPages.includes(flag) && isShown(flag));
    const views = (isSwitch) => shown.filter((option) => option.is_switch === isSwitch).map((option) => optionField(option, chosen, changed));
    fill(place, fields(views(false)), views(true));
  }, (error) => fill(place, problem(error)));
  return place;
}
