// Puts the program's messages, which name settings and flags, into the words of the page's form.
// An input called "batch_size" stands for --batch-size. Its attribute data-names may list further flags and settings.

/** These settings are the same answers as these flags. */
const flagOfSetting = new Map([
  ["adapter.start", "--start"],
  ["head.tokens", "--head-tokens"],
  ["model.path", "--model"],
  ["privacy.budget", "--budget"],
  ["privacy.epsilon", "--epsilon"],
  ["privacy.internal", "--internal"],
  ['privacy.ledger = "run"', "--practice"],
  ["privacy.noise", "--noise"],
  ["privacy.patients", "--patients"],
  ["run.name", "--name"],
  ["run.rounds", "--rounds"],
  ["server.site", "--server"],
  ["task.instruction", "--instruction"],
  ["task.kinds", "--kinds"],
  ["task.labels", "--labels"],
  ["task.template", "--template"],
  ["train --internal", "--internal"],
  ["training.batch_size", "--batch-size"],
  ["training.effort", "--effort"],
  ["training.epochs", "--epochs"],
  ["training.learning_rate", "--learning-rate"],
]);

/** The notes have many settings, one for each hospital and reading option. */
const asFlag = (name) => (/^(hospital|group)\.\d+\.notes/.test(name) ? "--notes" : flagOfSetting.get(name) ?? name);

/** A message may name an answer of another step, whose field is not on the page. */
const labelsOfOtherSteps = new Map([
  ["--answer", "Column with the answer to write"],
  ["--budget", "Limit for all runs"],
  ["--effort", "Effort"],
  ["--epsilon", "Epsilon of this run"],
  ["--examples", "Examples for a decoder"],
  ["--head-tokens", "Tokens per hospital"],
  ["--hospital", "Hospital"],
  ["--instruction", "Instruction"],
  ["--internal", "Internal"],
  ["--label", "Column with the label"],
  ["--model", "Base model"],
  ["--names", "Names of the labels"],
  ["--notes", "Notes"],
  ["--patient", "Column with the patient ID"],
  ["--patients", "Number of patients"],
  ["--practice", "Practice"],
  ["--rounds", "Rounds"],
  ["--server", "Remote blind server"],
  ["--start", "Starting run"],
  ["--terms", "List of terms"],
  ["--text", "Column with the text"],
]);

const flag = String.raw`(?<![\w/-])--[a-z][a-z-]*`;
const setting = String.raw`(?<![\w/.-])[a-z]+(?:\.\w+)+`;
const placeholder = String.raw`(?: [A-Z]+\b)?`;
const command = "`hippocrypt [^`]*`";
/** Matches a whole command, which stays as it is, or captures a name. */
const names = new RegExp(`${command}|\`?(train --internal|privacy\\.ledger = "run"|${flag}|${setting})${placeholder}\`?`, "g");
/** Matches how a complaint about one value begins: "FILE:LINE: KEY = VALUE: ", "--set KEY=VALUE: " or "--FLAG: ". */
const subject = new RegExp(String.raw`^(?:\S+\.toml(?::\d+)?: |--set )?(${setting}|${flag})(?: ?= ?(?:'[^']*'|"[^"]*"|[^:]*))?: `);
const placeInFile = /\S+\.toml:\d+: /g;

/** Returns the input that stands for a setting or a flag, the nearest to `near` if there are several. */
function inputOf(name, near) {
  const standsForIt = (input) => `--${input.name.replaceAll("_", "-")}` === asFlag(name);
  const listsIt = (input) => input.dataset.names?.split(" ").some((listed) => listed === name || listed === asFlag(name));
  for (let part = near; part; part = part.parentElement) {
    const inputs = [...part.querySelectorAll("input, select, textarea")].filter((input) => !input.closest("[hidden]"));
    const found = inputs.find(listsIt) ?? inputs.find(standsForIt);
    if (found) return found;
  }
  return null;
}

/** Returns the first words of an input's label, before any explanation. */
function labelOf(input) {
  const label = input.type === "radio" ? input.closest("fieldset")?.querySelector("legend") : input.closest("label");
  const words = [...label?.childNodes ?? []].find((child) => child !== input)?.textContent;
  return words?.split(/[:;,(]/)[0].trim();
}

function labelOfName(name, near) {
  const input = inputOf(name, near);
  return (input && labelOf(input)) ?? labelsOfOtherSteps.get(asFlag(name));
}

/** Replaces each setting and flag for which the form has a field by that field's label. */
export function withLabels(text, near) {
  const labelled = text.replace(names, (whole, name) => {
    const label = name && labelOfName(name, near);
    return label ? `“${label}”` : whole;
  });
  return labelled.replace(/(“[^”]+”) (?:and|or) \1/g, "$1");
}

/** A flag that is left has no field, unless it is the console's own. Neither has a key without its section. */
const needsCommandLine = (text) => new RegExp(String.raw`${flag}|(?<![\w.])\w+ = `).test(text) && !text.includes("console");

/** Leaves out the asides and remedies that nobody can follow on a page. The remedies come after the first semicolon. */
function withoutCommandLine(text) {
  const withoutAsides = text.replace(/ \([^()]*\)/g, (aside) => (needsCommandLine(aside) || aside.includes(" = ") ? "" : aside));
  const [cause, ...remedies] = withoutAsides.split("; ");
  const possible = remedies.map((remedy) => remedy.split(", or ").filter((way) => !needsCommandLine(way)).join(", or "));
  return [cause, ...possible.filter(Boolean)].join("; ");
}

/** Returns a message's text for the form around the element `near`, and the input that it is about, if there is one. */
export function inFormWords(message, near) {
  const [beginning = "", name] = message.match(subject) ?? [];
  const isSetting = name && !name.endsWith(".toml") && (beginning.includes(".toml") || beginning.startsWith("--"));
  const rest = (isSetting ? message.slice(beginning.length) : message).replace(placeInFile, "").replace(/, not the (string|number|word) /, ", not ");
  const text = withoutCommandLine(withLabels(rest, near));
  if (isSetting) {
    return { input: inputOf(name, near), text: `${labelOfName(name, near) ?? name}: ${text}` };
  }
  const inputs = [...rest.matchAll(names)].map(([, named]) => named && inputOf(named, near));
  return { input: inputs.find(Boolean) ?? null, text };
}
