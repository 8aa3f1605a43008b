// Takes the table that gives the labels their public names.

import { element, field, fields, fill, hint, problem, textBox } from "./elements.js";
import { upload } from "./server.js";

/** Sets `answers.names`. */
export function labelNames(answers) {
  const failures = element("div");
  const path = textBox("names", { value: answers.names ?? "", placeholder: "/data/names.csv", oninput: () => (answers.names = path.value.trim()) });
  const send = ({ target }) => target.files[0] && upload(target.files[0]).then((stored) => (answers.names = path.value = stored), (error) => fill(failures, problem(error)));
  return element("fieldset", {}, element("legend", {}, "Names of the labels (optional)"),
    hint("Labels are learned better if the model knows what notes call them. Give a table with the columns field, value and name, or a terminology. The names become public."),
    fields(field("Upload the names", element("input", { type: "file", name: "names-upload", onchange: send })), field("or name their file", path)), failures);
}
