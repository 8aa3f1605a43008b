// The wizard's last step: one card with the time, the memory and the budget before and after.

import { spendingView } from "./accounts.js";
import { action, busy, bytes, card, choice, clearProblem, duration, element, facts, field, fill, fold, hint, pageOf, row, showProblem, textBox } from "./elements.js";
import { get, post, remove, runPath } from "./server.js";
import { cautions, namedDraft, redraft, stoppedRunView, tokenBoundHint, usesRemoteServer } from "./wizard_privacy.js";

function backendChoice(answers, changed) {
  const backend = (value, text) => choice(element("input", { type: "radio", name: "oracle", checked: answers.oracle === value, onchange: () => {
    answers.oracle = value;
    changed();
  } }), text);
  const tokens = textBox("head-tokens", { inputmode: "numeric", placeholder: "such as 40000", value: answers.tokens, onchange: () => {
    answers.tokens = tokens.value.trim();
    changed();
  } });
  return fold("Compute backend for the frozen base model",
    backend("plain-int8", "Local: faster, and the adapter is just as private"),
    backend("encrypted", answers.server && answers.notes.length === 1 ? "The remote blind server, which sees only ciphertexts"
      : "A blind server that sees only ciphertexts; here it runs on this machine, too"),
    field("Tokens per hospital", tokens, tokenBoundHint),
    hint("With the local backend, the duration of a round depends on the number of patients in its batches, unless privacy.constant_time is set. Keep times inside the hospital."));
}

function kindLabel(title, { steps, run_seconds: seconds, software }) {
  const count = `${steps} step${steps === 1 ? "" : "s"}`;
  const time = seconds === null ? "" : ` in about ${duration(seconds)}`;
  return `${title}: takes ${count}${time}, and runs in ${software}`;
}

/** `kinds` is the plan's forecast for a plain and an activated adapter. */
function adapterChoice(kinds, answers, changed) {
  const option = (kind, title) => choice(element("input", { type: "radio", name: "adapter", value: kind, checked: kinds[kind].is_chosen, onchange: () => {
    answers.activated = kind === "activated";
    changed();
  } }), kindLabel(title, kinds[kind]));
  return element("fieldset", {}, element("legend", {}, "Which kind of adapter?"),
    option("plain", "Plain LoRA, which can be merged"), option("activated", "Activated LoRA, which acts only on the answer"));
}

/** Resolves once the run has begun. One that is refused first is forgotten, and its refusal is thrown. */
async function beginning(run, place) {
  while (place.isConnected) {
    const { status, failure, hospitals } = await get(runPath(run));
    if (hospitals) return;
    if (status === "failed") {
      await remove(runPath(run));
      throw new Error(failure);
    }
    await new Promise((resolve) => setTimeout(resolve, 200));
  }
}

async function startRun(answers, allowsOverlap, status) {
  fill(status, busy("Checking the notes and loading the model ..."));
  try {
    const { run } = await post("/api/trainings", { config: (await namedDraft(answers)).file, allow_overlap: allowsOverlap });
    await beginning(run, status);
    if (status.isConnected) location.hash = pageOf("runs", run);
  } finally {
    fill(status);
  }
}

function costView({ time, memory, server, adapter_kinds: kinds }, answers, changed) {
  const traffic = server.run.up + server.run.down + server.setup.up + server.setup.down;
  return [facts([["Time", usesRemoteServer(answers) ? "It depends on the blind server and the network." : duration(time.run_seconds)],
    ["Memory", bytes(memory.peak_bytes)], ["Base model", answers.model], ["Blind server traffic", answers.oracle === "encrypted" ? bytes(traffic) : null]]),
  kinds && adapterChoice(kinds, answers, changed)];
}

export function costStep(answers, _allow, { back, isUnseen }) {
  const [result, toml] = [element("div", { "aria-live": "polite" }), element("pre", { tabindex: "0" })];
  const [accounts, refusal, status, failures] = Array.from({ length: 4 }, () => element("div"));
  const spending = { allowsOverlap: false };
  const name = textBox("name", { value: answers.name, placeholder: "training", oninput: () => (answers.name = name.value.trim()) });
  const start = action("Start", () => startRun(answers, spending.allowsOverlap, status), failures, { class: "main", disabled: true });
  // A choice that was refused would block the step before, which has no field for it.
  back.addEventListener("click", () => Object.assign(answers, answers.draftedChoices), { capture: true });
  let latest = 0;
  const measure = async () => {
    const own = ++latest;
    start.disabled = true;
    spending.allowsOverlap = false;
    clearProblem(failures);
    fill(result, busy("Measuring a few steps ..."));
    try {
      const draft = await (answers.drafting ?? redraft(answers));
      if (own !== latest) return;
      toml.textContent = draft.toml.replace(/^(.{80}).{2000,}$/gm, "$1 ..."); // The frozen factor has very long lines.
      fill(refusal, stoppedRunView(draft));
      fill(accounts, spendingView(draft.file, spending, (mayStart) => {
        if (own === latest) start.disabled = !mayStart || Boolean(draft.stopped_run);
      }));
      const plan = await post("/api/plan", { config: draft.file });
      if (own === latest) fill(result, costView(plan, answers, changed));
    } catch (error) {
      if (own !== latest) return;
      fill(result);
      showProblem(error, failures);
    }
  };
  const changed = () => {
    redraft(answers);
    measure();
  };
  measure();
  return [isUnseen && cautions(answers.draft), card("What will it cost?", result, accounts), backendChoice(answers, changed),
    fold("The configuration file", toml), field("Name of the run", name), refusal, failures, status, row(back, start)];
}
