// What the coordinator's and the hospital's side of a study share.

import { action, badge, busy, checkbox, choice, duration, element, field, fill, fold, link, moment, named, paragraph, problem, row, table } from "./elements.js";
import { isActive } from "./jobs.js";
import { post } from "./server.js";
import { checksView, inPageWords, withControls } from "./study_messages.js";

export const step = (name, body) => post(`/api/study/${name}`, body).catch((error) => {
  throw Object.assign(error, { message: withControls(error.message) });
});

export const heading = (text) => element("h3", {}, text);
export const fingerprint = (digits) => element("p", {}, element("code", { class: "fingerprint" }, digits));
export const fileLink = (name) => link(`Download ${name}`, `/api/study/files/${encodeURIComponent(name)}`, { download: true });

/** Calls `take` with the fields that carry each chosen file to the console, and shows what it returns. With `together`, several files may be chosen, and it shows them. */
export function studyFile(label, name, take, together = null) {
  const place = element("div");
  const read = async (file) => {
    if (file.size > 500000) throw new Error(`${file.name} is too large to be a study's ${name}; choose the file that ends in .${name}.`);
    return take({ file: await file.text(), file_name: file.name });
  };
  const input = element("input", { type: "file", name, multiple: Boolean(together), onchange: async () => {
    const files = [...input.files];
    const taken = [];
    for (const file of files) taken.push(await read(file).catch((error) => problem(inPageWords(error.message))));
    fill(place, together ? together(taken) : taken);
    input.value = "";
  } });
  return [field(label, input), place];
}

/** Returns a button that works only once the user has ticked `statement`. */
export function afterTicking(statement, text, act, failures) {
  const confirm = action(text, act, failures, { class: "main", disabled: true });
  const box = checkbox({ onchange: () => (confirm.disabled = !box.checked) });
  return [choice(box, statement), row(confirm)];
}

export const afterComparing = (digits, who, ...button) => [fingerprint(digits), afterTicking(`The ${who} has told me this fingerprint by phone.`, ...button)];

/** Returns a button that runs `preflight` for the party whose process `name` starts. */
export function preflightView(name) {
  const outcome = element("div", { "aria-live": "polite" });
  const check = async () => {
    fill(outcome, busy("Checking the keys, the model, the machine and the network ..."));
    const { checks, passed } = await step(`${name}/check`);
    fill(outcome, passed && paragraph("No check has failed."), checksView(checks));
  };
  return [row(action("Check this machine", check, outcome)), outcome];
}

/** Shows a party's process. Its warnings are at the top of the page, and `state` says more while it runs. */
export function processView({ status, failure, notices }, state) {
  const messages = notices.filter(({ level }) => level === "info");
  return [failure ? problem(inPageWords(failure)) : isActive({ status }) && state,
    messages.length > 0 && fold("Messages", messages.map(({ text }) => element("p", { class: "note user-text" }, inPageWords(text))))];
}

const memberStates = { awaited: "not connected", done: "has the final adapter" };
const stateColumns = [{ name: "Hospital", css: "name" }, { name: "State" }];
const roundColumns = [{ name: "Rounds counted", css: "number" }, { name: "Rounds late", css: "number" }, { name: "Last round took", css: "number" }];

/** Only the aggregator knows the rounds of all hospitals. */
export function memberTable(hospitals) {
  const hasRounds = hospitals.some((one) => "rounds_counted" in one);
  const stateCell = ({ state, since }) => element("span", {}, badge(memberStates[state] ?? state), Boolean(since) && ` since ${moment(since)}`);
  const roundCells = (one) => [String(one.rounds_counted), String(one.late_rounds), duration(one.round_seconds) ?? "-"];
  const rows = hospitals.map((one) => [named(one.name), stateCell(one), ...(hasRounds ? roundCells(one) : [])]);
  return rows.length > 0 && table([...stateColumns, ...(hasRounds ? roundColumns : [])], rows, { class: "hospitals", "aria-label": "Hospitals of the study" });
}
