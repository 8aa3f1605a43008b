// The review queue of a run: one case at a time, decided with the keyboard and saved field by field.

import { button, element, fill, fold, hint, link, named, pageOf, paragraph, percent, problem, row, table, textBox, whole } from "./elements.js";
import { markedText } from "./marked_text.js";
import { keyed, keysOf, notListed, notStated, offeredValues, valueBox, valueButtons } from "./review_values.js";
import { get, post } from "./server.js";
import { textChange } from "./text_change.js";
import { decisionTime, reviewPath, showWorklist } from "./worklist.js";

const decidedIn = (one, name) => (Object.hasOwn(one.decisions, name) ? one.decisions[name] : null);
const waitsIn = (one, name) => one.changed.includes(name) || (!decidedIn(one, name) && one.fields.some((asked) => asked.name === name));
const answerIn = (one, name) => [...one.fields, ...one.other_fields].find((asked) => asked.name === name) ?? { chosen: [], likeliest: [] };

function historyView({ history }) {
  const cells = ({ field, values, reviewer, time, source }) => [named(field), named(values.join("; ")), named(reviewer || source), decisionTime(time)];
  return history.length > 0 && fold(`Decisions so far (${history.length})`,
    table(["Field", "Value", "Reviewer", "Time"].map((name) => ({ name })), history.toReversed().map(cells), { "aria-label": "Decisions" }));
}

class Review {
  constructor(run, { fields, reviewer }) {
    Object.assign(this, { run, fields, earlier: [], turn: Promise.resolve(), view: element("div"), failures: element("div") });
    this.reviewer = textBox("reviewer", { value: localStorage.getItem("reviewer") ?? reviewer, maxlength: "100", oninput: () => localStorage.setItem("reviewer", this.reviewer.value),
      onkeydown: (event) => ["Enter", "Escape"].includes(event.key) && this.reviewer.blur() });
  }

  get known() { return this.fields[this.at]; }
  get asked() { return answerIn(this.state.case, this.known.name); }

  /** Keys take effect in their order, but never on a case that was not on the page when they were pressed. */
  act(work) {
    const { key } = this.state?.case ?? {};
    this.turn = this.turn.then(async () => {
      if (key !== this.state?.case?.key) return;
      fill(this.failures);
      await work();
    }).catch((error) => fill(this.failures, problem(error)));
    return this.turn;
  }

  async load(key) {
    this.show(await (key ? get(reviewPath(this.run, `/cases/${encodeURIComponent(key)}`)) : post(reviewPath(this.run, "/next"))));
  }

  firstWaiting(one) { return one ? this.fields.findIndex(({ name }) => waitsIn(one, name)) : -1; }

  show(state, at = this.firstWaiting(state.case)) {
    if (this.state && !this.view.isConnected) return;
    Object.assign(this, { state, at: Math.max(at, 0) });
    history.replaceState(null, "", pageOf("review", this.run, ...(state.case ? [state.case.key] : [])));
    this.draft = state.case ? decidedIn(state.case, this.known.name) ?? this.asked.chosen : [];
    this.draw();
  }

  async next() {
    const { key } = this.state.case ?? {};
    await this.load();
    if (key) this.earlier.push(key);
  }

  async decide(values) {
    const [one, { name }] = [this.state.case, this.known];
    const path = reviewPath(this.run, `/cases/${one.key}`);
    const state = await post(path, { field: name, values, replaced: decidedIn(one, name) ?? [], reviewer: this.reviewer.value, allows_unlisted: true })
      .catch(async (error) => {
        // Another tab may have decided the field, which is then shown.
        this.show(await get(path), this.at);
        throw error;
      });
    if (this.firstWaiting(state.case) >= 0) return this.show(state);
    // A correction of a reviewed case stays on the page.
    return this.firstWaiting(one) >= 0 ? this.next() : this.show(state, this.at);
  }

  choose(value) {
    if (!this.known.multi_label) return this.decide([value]);
    this.draft = this.draft.includes(value) ? this.draft.filter((one) => one !== value) : [...this.draft.filter((one) => ![notStated, notListed].includes(one)), value];
    this.draw();
  }

  actionOf(key) {
    const steps = { s: () => this.next(), b: () => this.earlier.length > 0 && this.load(this.earlier.pop()) };
    if (!this.state.case) return steps[key];
    const move = (step) => () => this.show(this.state, (this.at + step + this.fields.length) % this.fields.length);
    const chooseByKey = () => {
      const keys = keysOf(this.known);
      const value = offeredValues(this.known, this.asked.likeliest, this.draft).find((one) => keys.get(one) === key);
      if (value !== undefined) return this.choose(value);
      // Unless the field has a value such as N0, this key is an alias.
      return key === "0" && ![...keys.values()].includes(key) && this.decide([notStated]);
    };
    return { ...steps, Enter: () => this.draft.length > 0 && this.decide(this.draft), "-": () => this.decide([notStated]), x: () => this.decide([notListed]),
      j: move(1), k: move(-1), "/": () => this.view.querySelector("[name=value]").focus() }[key] ?? (/^[0-9a-z]$/.test(key) && chooseByKey);
  }

  press(event) {
    const isForTarget = event.target.matches("input") || (event.key === "Enter" && event.target.matches("a, button, summary"));
    const work = !isForTarget && !event.ctrlKey && !event.metaKey && !event.altKey && this.actionOf(event.key.length > 1 ? event.key : event.key.toLowerCase());
    if (!work) return;
    event.preventDefault();
    if (!event.repeat) this.act(work);
  }

  key(name, text, attributes) { return keyed(name, text, () => this.act(this.actionOf(name)), attributes); }

  choices() {
    const choose = (valueOf) => this.act(() => this.choose(valueOf()));
    const [first] = this.asked.likeliest;
    return [valueButtons(this.known, this.asked.likeliest, this.draft, choose), first && first.begin === first.end && hint("No sentence stands out."), valueBox(this.known, choose),
      row(this.draft.length > 0 && this.key("Enter", this.known.multi_label ? "Accept the marked values" : ["Accept ", named(this.draft[0])], { class: "main" }),
        this.key("-", "Not stated"), this.key("x", "None of these"))];
  }

  /** Says in one line what a field has now, and from whom. */
  fieldView({ name, values, names }, i) {
    const one = this.state.case;
    const [decided, { chosen, likeliest }, waits] = [decidedIn(one, name), answerIn(one, name), waitsIn(one, name)];
    const ofModel = likeliest.length > 0 ? `model, ${percent(likeliest[0].probability)}` : "not asked";
    const [css, state] = decided ? (waits ? ["warn", "confirm again"] : ["good", "decided"]) : (waits ? ["warn", "to decide"] : ["soft", ofModel]);
    const now = decided ?? (waits ? [] : chosen);
    return element("section", { "aria-current": i === this.at && "step" },
      element("div", { class: "title" }, element("h3", {}, button(named(name), () => this.act(() => this.show(this.state, i)))),
        named(now.join("; ")), now.length === 1 && element("span", { class: "soft" }, named((names[values.indexOf(now[0])] ?? "").slice(0, 30))),
        element("span", { class: `badge ${css}` }, state)), i === this.at && this.choices());
  }

  notesView() {
    const { case: one, earlier_notes: earlier } = this.state;
    const { likeliest } = this.asked;
    const evidence = (i) => likeliest.filter(({ note, begin, end }) => note === i && end > begin).map(({ value, begin, end }) => ({ kind: value, begin, end }));
    return element("div", { class: "notes", tabindex: "0", role: "region", "aria-label": "Notes" },
      !one.is_current && element("p", { class: "notice warn" }, "This case has a newer text."), one.changed.length > 0 && !one.is_text_dropped && textChange(earlier, one.notes),
      one.notes.map(({ note, text }, i) => [element("h3", { class: "user-text" }, `Note ${note}`),
        one.is_text_dropped ? hint("Its text is no longer stored.") : markedText(text, evidence(i), likeliest.map(({ value }) => value))]));
  }

  draw() {
    const { case: one, waiting, reviewed } = this.state;
    const steps = row(this.key("s", one ? "Skip" : "Look again"), this.key("b", "Back"),
      one && element("span", { class: "soft" }, element("kbd", {}, "j"), " ", element("kbd", {}, "k"), " Other field"));
    const status = row(element("span", { role: "status" }, `${whole(reviewed)} reviewed, ${whole(waiting)} waiting.`), element("a", { href: pageOf("review", this.run, "list") }, "Worklist"),
      element("a", { href: reviewPath(this.run, "/table"), download: true }, "Download the labels"), element("label", { class: "reviewer" }, "Reviewer ", this.reviewer));
    if (!one) return fill(this.view, status, paragraph("No case is waiting. Classify the notes again to get a table with these answers."), this.failures, steps);
    const notes = this.notesView();
    const title = [one.patient && `Patient ${one.patient}`, ![one.patient, ""].includes(one.case_id) && `case ${one.case_id}`].filter(Boolean).join(", ") || "Case";
    fill(this.view, status, element("div", { class: "review" }, element("div", {}, element("h2", { class: "user-text" }, title), notes),
      element("div", { class: "answers-of-case" }, this.failures, one.is_check && hint("This case is a random check, so the model's answers are hidden."),
        this.fields.map((known, i) => this.fieldView(known, i)), steps, historyView(one))));
    notes.focus({ preventScroll: true });
    const mark = notes.querySelector("mark.k0") ?? notes.querySelector("mark");
    if (mark && one.changed.length === 0) notes.scrollTop = mark.offsetTop - notes.clientHeight / 3;
  }
}

function queuesView(queues) {
  if (queues.length === 0) return [paragraph("No case is waiting. Classify a file at a chosen accuracy, and the fields that the model is not sure of come here."), row(link("Use a model", "#/use"))];
  const cells = ({ run, waiting, reviewed, error }) => [element("a", { href: pageOf("review", run) }, named(run)), error ?? whole(waiting), error ? "" : whole(reviewed),
    !error && element("a", { href: pageOf("review", run, "list") }, "Worklist")];
  return [table([{ name: "Run" }, { name: "Waiting", css: "number" }, { name: "Reviewed", css: "number" }, { name: "Cases" }], queues.map(cells), { "aria-label": "Queues" }),
    queues.length > 1 && hint("Runs of the same hospital and task share their cases and decisions.")];
}

export async function showReview(content, run, key) {
  fill(content, element("h1", {}, "Review", run && [": ", named(run)]));
  if (!run) return void content.append(element("div", {}, queuesView((await get("/api/reviews")).queues)));
  const task = await get(reviewPath(run));
  if (key === "list") return showWorklist(content, run, task.fields);
  const review = new Review(run, task);
  content.append(review.view);
  await review.load(key).catch(() => review.load());
  const press = (event) => (review.view.isConnected ? review.press(event) : document.removeEventListener("keydown", press));
  document.addEventListener("keydown", press);
}
