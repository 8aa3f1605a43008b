// The list of terms from whose matches a run learns.

import { element, field, fields, hint, listIn, textBox } from "./elements.js";
import { uploadInput } from "./public_tables.js";

/** Returns the fields of a request for `answers.list`, which only extraction uses. */
export const termRequest = ({ task, recognised, list }) => ((task || recognised) === "extraction" && list.path
  ? { terms: list.path, term_kind: list.kind, skipped_terms: listIn(list.skipped) } : {});

/** Returns the form, which sets the members of `list` and calls `changed`. */
export function termFields(list, changed) {
  const failures = element("div");
  const box = (key, placeholder) => textBox(`terms-${key}`, { value: list[key], placeholder, oninput: ({ target }) => {
    list[key] = target.value.trim();
    changed();
  } });
  const path = box("path", "/data/drugs.txt");
  const file = uploadInput("terms", failures, (stored) => {
    path.value = list.path = stored;
    changed();
  });
  return element("div", {}, hint("Notes without annotations teach the matches of a list: a terminology, or one term on each line. The list becomes public with the model."),
    fields(field("Upload a list of terms", file), field("or name its file", path),
      field("Kind of its terms", box("kind", "such as drug"), "If empty, the list's column of kinds or its name decides."),
      field("Terms to leave out", box("skipped"), "Put commas between them. The third step lists the most frequent matches.")), failures);
}
