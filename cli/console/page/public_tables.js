// Takes the optional tables that become a public part of a task.

import { element, field, fields, fill, hint, problem, textBox } from "./elements.js";
import { upload } from "./server.js";

/** Returns an input that uploads a file and gives `take` its path, or shows the problem in `failures`. */
export const uploadInput = (name, failures, take) => element("input", { type: "file", name, onchange: ({ target }) => {
  fill(failures);
  if (target.files[0]) upload(target.files[0]).then(take, (error) => fill(failures, problem(error)));
} });

/** Sets `answers[key]` to the path of a file that is uploaded or named. */
function tableChoice(answers, key, title, purpose) {
  const failures = element("div");
  const path = textBox(key, { value: answers[key] ?? "", placeholder: `/data/${key}.csv`, oninput: () => (answers[key] = path.value.trim()) });
  const file = uploadInput(`${key}-upload`, failures, (stored) => (answers[key] = path.value = stored));
  return element("fieldset", {}, element("legend", {}, title), hint(purpose),
    fields(field(`Upload the ${key}`, file), field("or name their file", path)), failures);
}

export const labelNames = (answers) => tableChoice(answers, "names", "Names of the labels (optional)",
  "Give a published list with the columns field, code and name, and all its values become labels. Labels are also learned better if the model "
  + "knows what notes call them, from a table with the columns field, value and name, or from a terminology. The names become public.");

export const answerValues = (answers) => tableChoice(answers, "names", "Valid values of the answers (optional)",
  "If the answers are codes, give their published list, with the columns field, code and name. The model then writes only those values. The list becomes public.");

export const promptExamples = (answers) => tableChoice(answers, "examples", "Examples for a decoder (optional)",
  "About three examples in the prompt show a decoder its task, and cost no epsilon. Give a table with the columns input and answer, "
  + "in which a fact is a line such as \"drug: aspirin\". The examples become public, so they must be invented.");
