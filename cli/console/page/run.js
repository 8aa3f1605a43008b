// One run, live. What changes every second comes as events; the charts are the report's, drawn again when a round has
// ended.

import { badge, button, bytes, duration, element, facts, named, number, problem, table } from "./elements.js";
import { get, getText, post, runPath } from "./server.js";

const columns = [{ name: "Hospital", css: "name" }, { name: "Last round" }, { name: "Loss", css: "number" },
  { name: "Epsilon of budget" }, { name: "Spent" }];
const mostListed = 30;

function spent(hospital) {
  if (hospital.epsilon === null) return ["known to the hospital only", ""];
  const isEndless = typeof hospital.budget !== "number" || typeof hospital.epsilon !== "number";
  const text = `${number(hospital.epsilon)} of ${hospital.budget ?? "unlimited"}`;
  if (isEndless) return [text, ""];
  return [text, element("progress", { max: hospital.budget, value: Math.min(hospital.epsilon, hospital.budget), "aria-label": "Part of the budget that is spent" })];
}

const row = (hospital) => [
  named(hospital.title || hospital.name),
  element("span", {}, (hospital.status === "sat out" ? "skipped the round" : hospital.status) || "-", hospital.detail ? element("span", { class: "soft" }, `: ${hospital.detail}`) : null),
  number(hospital.loss ?? hospital.loss_after, 4), ...spent(hospital)];

/** Those with something to say first, where there are too many. */
function hospitalTable(hospitals) {
  const urgency = (one) => (one.status === "contributed" || one.status === "" ? 0 : 2) + (one.epsilon / one.budget || 0);
  const shown = hospitals.length <= mostListed ? hospitals
    : [...hospitals].sort((a, b) => urgency(b) - urgency(a)).slice(0, mostListed);
  const rest = hospitals.length - shown.length;
  return [table(columns, shown.map(row), { class: "hospitals", "aria-label": "Hospitals" }),
    rest > 0 ? element("p", { class: "soft" }, `${rest} more hospitals are in the report below.`) : null];
}

function progressOf(state) {
  const value = state.rounds + (state.progress ?? 0);
  return element("progress", { max: state.rounds_planned, value, "aria-label": "Rounds done" });
}

const summary = (state) => facts([
  ["Rounds", `${state.rounds} of ${state.rounds_planned}`],
  ["Time left", duration(state.seconds_left)],
  ["Took", state.status === "running" ? null : duration(state.seconds)],
  ["Training loss", state.loss === null ? null : number(state.loss, 4)],
  ["Held-out loss", state.heldout_loss === null ? null : number(state.heldout_loss, 4)],
  ["Blind server traffic", state.server_bytes > 0 ? bytes(state.server_bytes) : null],
  ["Aggregator traffic", state.aggregator_bytes > 0 ? bytes(state.aggregator_bytes) : null]]);

function buttons(run, state, fail) {
  const act = (name) => async (event) => {
    event.target.disabled = true;
    try {
      await post(runPath(run, name));
    } catch (error) {
      fail(error);
    }
  };
  const link = (text, href) => element("a", { class: "button", href }, text);
  const has = state.rounds > 0;
  return element("div", { class: "row no-print" },
    state.status === "running" && state.control ? button("Stop after this step", act("/stop")) : null,
    state.status === "interrupted" && !state.federated ? button("Resume", act("/resume"), { class: "main" }) : null,
    state.adapter ? element("a", { class: "button main", href: `#/try/${encodeURIComponent(run)}` }, "Try the model") : null,
    has && !state.federated ? link("Privacy budget", `#/budget/${encodeURIComponent(run)}`) : null,
    has ? element("a", { class: "button", href: runPath(run, "/report"), target: "_blank", rel: "noopener" }, "Internal report") : null,
    has ? element("a", { class: "button", href: runPath(run, "/report?shareable"), target: "_blank", rel: "noopener" }, "Shareable report") : null);
}

function explain({ status, failure }) {
  if (failure) return element("p", status === "failed" ? { class: "error", role: "alert" } : { class: "note" }, failure);
  return status === "starting" ? element("p", { role: "status" }, "Loading the model.") : null;
}

/** The sections of the program's report. It takes time to make, so it is asked for the less often the longer it takes. */
class Report {
  constructor(run) {
    this.run = run;
    this.place = element("div", { class: "report" });
    this.next = 0;
  }
  /** There is something new to show. */
  refresh(state) {
    const stamp = `${state.rounds} ${state.status} ${state.verdict}`;
    if (stamp === this.stamp) return;
    this.stamp = stamp;
    this.isOver = state.status !== "running";
    if (!this.isBusy) this.plan();
  }
  plan() {
    clearTimeout(this.timer);
    this.timer = setTimeout(() => this.draw(), this.isOver ? 0 : Math.max(0, this.next - Date.now()));
  }
  close() {
    clearTimeout(this.timer);
    this.isBusy = true;
  }
  async draw() {
    this.isBusy = true;
    const { stamp } = this;
    const began = Date.now();
    try {
      this.show(await getText(runPath(this.run, "/report")));
    } catch {
      // The next round brings another.
    }
    this.isBusy = false;
    // A long run has many rounds and a slow report: drawing takes at most a hundredth of its time.
    const took = Date.now() - began;
    this.next = Date.now() + (took < 2000 ? 20 : 100) * took;
    if (this.stamp !== stamp) this.plan();
  }
  show(text) {
    const page = new DOMParser().parseFromString(text.slice(text.indexOf("<main>")), "text/html");  // without its styles
    const open = new Set([...this.place.querySelectorAll("details[open] summary")].map((one) => one.textContent));
    for (const one of page.querySelectorAll("details")) one.open = open.has(one.querySelector("summary").textContent);
    this.place.replaceChildren(...page.querySelectorAll("header > .notice, main > section"));
  }
}

/** A part of the page that is drawn again only when what it shows has changed, so that focus and open parts stay. */
function part() {
  const place = element("div");
  let last;
  const draw = (shown, make) => {
    const key = JSON.stringify(shown);
    if (key !== last) place.replaceChildren(...[make(shown)].flat().filter(Boolean));
    last = key;
  };
  return { place, draw };
}

export function showRun(content, run) {
  const [status, failure, progress, actions, hospitals, messages, warnings] = Array.from({ length: 7 }, part);
  const failures = element("div");
  const report = new Report(run);
  const parts = [status, failure, warnings, progress, actions, hospitals, messages].map(({ place }) => place);
  content.append(element("h1", { class: "user-text" }, run), ...parts, failures, report.place);
  const fail = (error) => failures.replaceChildren(problem(error));

  const show = (state) => {
    if (state.error) return fail(new Error(state.error));
    status.draw(state.status, badge);
    failure.draw([state.failure, state.status], () => explain(state));
    warnings.draw(state.warnings ?? [], (all) => all.map((text) => element("p", { class: "notice warn user-text" }, `Warning: ${text}`)));
    if (!state.hospitals) return;
    progress.draw([state.rounds, state.progress, state.seconds_left, state.aggregator_bytes, state.status], () => [progressOf(state), summary(state)]);
    actions.draw([state.status, state.rounds > 0, state.control, state.adapter], () => buttons(run, state, fail));
    hospitals.draw(state.hospitals, hospitalTable);
    messages.draw(state.notes, () => state.notes.length > 0 && element("details", {}, element("summary", {}, "Messages"),
      state.notes.map((text) => element("p", { class: "note user-text" }, text))));
    if (state.rounds > 0) report.refresh(state);
  };

  // A browser holds few connections to a machine, so a page that nobody sees gives its own back.
  let events = null;
  const connect = () => {
    events?.close();
    events = document.hidden ? null : new EventSource(runPath(run, "/live"));
    if (!events) return;
    events.onmessage = (event) => show(JSON.parse(event.data));
    events.onopen = () => failures.replaceChildren();
    // The browser tries again by itself; the user hears why it has to.
    events.onerror = () => get(runPath(run)).catch(fail);
  };
  document.addEventListener("visibilitychange", connect);
  connect();
  return () => {
    document.removeEventListener("visibilitychange", connect);
    report.close();
    events?.close();
  };
}
