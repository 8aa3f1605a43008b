// The review queue of a run: one case at a time, decided with the keyboard and saved field by field.

import { button, element, field, fill, hint, link, named, pageOf, paragraph, percent, problem, row, table, textBox, whole } from "./elements.js";
import { markedText } from "./marked_text.js";
import { get, post } from "./server.js";

const [notStated, notListed] = ["(not stated)", "(none of these)"];
const reviewPath = (run, rest = "") => `/api/reviews/${encodeURIComponent(run)}${rest}`;
const keyed = (key, text, act, attributes) => button([element("kbd", {}, key), " ", text], act, attributes);

class Review {
  constructor(run, fields) {
    Object.assign(this, { run, fields, earlier: [], turn: Promise.resolve(), view: element("div"), failures: element("div") });
  }

  get asked() { return this.state.case.fields[this.at]; }
  get known() { return this.fields.find(({ name }) => name === this.asked.name); }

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

  show(state, at = state.case?.fields.findIndex(({ name }) => !Object.hasOwn(state.case.decisions, name))) {
    if (this.state && !this.view.isConnected) return;
    Object.assign(this, { state, at: Math.max(at, 0) });
    history.replaceState(null, "", pageOf("review", this.run, ...(state.case ? [state.case.key] : [])));
    this.draft = state.case?.fields.length > 0 ? this.decided(this.asked.name) ?? this.asked.chosen : [];
    this.draw();
  }

  decided(name) { return Object.hasOwn(this.state.case.decisions, name) ? this.state.case.decisions[name] : null; }

  async next() {
    const { key } = this.state.case ?? {};
    await this.load();
    if (key) this.earlier.push(key);
  }

  async decide(values) {
    const [{ key }, { name }] = [this.state.case, this.asked];
    const state = await post(reviewPath(this.run, `/cases/${key}`), { field: name, values, replaced: this.decided(name) ?? [] })
      .catch(async (error) => {
        // Another tab may have decided the field, which is then shown.
        this.show(await get(reviewPath(this.run, `/cases/${key}`)), this.at);
        throw error;
      });
    if (state.case.fields.every((one) => Object.hasOwn(state.case.decisions, one.name))) return this.next();
    this.show(state);
  }

  choose(value) {
    if (!this.known.multi_label) return this.decide([value]);
    this.draft = this.draft.includes(value) ? this.draft.filter((one) => one !== value) : [...this.draft.filter((one) => this.known.values.includes(one)), value];
    this.draw();
  }

  /** A check has no suggestions, so its values are offered in their own order if there are few. */
  offered() {
    const { likeliest } = this.asked;
    const others = this.known.values.length <= 9 ? this.known.values : this.draft.filter((one) => this.known.values.includes(one));
    return [...likeliest, ...others.filter((value) => !likeliest.some((one) => one.value === value)).map((value) => ({ value }))];
  }

  actionOf(key) {
    const back = () => this.earlier.length > 0 && this.load(this.earlier.pop());
    if (!this.state.case?.fields.length) return { s: () => this.next(), b: back }[key];
    const move = (step) => () => this.show(this.state, (this.at + step + this.state.case.fields.length) % this.state.case.fields.length);
    if (/^[1-9]$/.test(key)) return () => this.offered()[key - 1] && this.choose(this.offered()[key - 1].value);
    return { Enter: () => this.draft.length > 0 && this.decide(this.draft), 0: () => this.decide([notStated]), x: () => this.decide([notListed]),
      s: () => this.next(), b: back, j: move(1), k: move(-1), "/": () => this.view.querySelector("input").focus() }[key];
  }

  press(event) {
    const isForTarget = event.target.matches("input") || (event.key === "Enter" && event.target.matches("a, button"));
    const work = !isForTarget && !event.ctrlKey && !event.metaKey && !event.altKey && this.actionOf(event.key.length > 1 ? event.key : event.key.toLowerCase());
    if (!work) return;
    event.preventDefault();
    if (!event.repeat) this.act(work);
  }

  /** Takes a value, or a part of one value or name. */
  search() {
    const { values, names } = this.known;
    const typed = (event) => {
      if (event.key === "Escape") box.blur();
      const text = box.value.trim().toLowerCase();
      if (event.key !== "Enter" || !text) return;
      const exact = values.filter((value) => value.toLowerCase() === text);
      const found = exact.length > 0 ? exact : values.filter((value, i) => `${value} ${names[i]}`.toLowerCase().includes(text));
      this.act(() => (found.length === 1 ? this.choose(found[0]) : Promise.reject(new Error(`${found.length} values match; type one of the list.`))));
    };
    const box = textBox("value", { list: "values", onkeydown: typed });
    return [field([element("kbd", {}, "/"), " Another value"], box), element("datalist", { id: "values" }, values.map((value, i) => element("option", { value }, names[i])))];
  }

  choices() {
    const { values, names, multi_label: isMultiLabel } = this.known;
    const key = (name, text, attributes) => keyed(name, text, () => this.act(this.actionOf(name)), attributes);
    const option = ({ value, probability, begin, end }, i) => keyed(i < 9 ? `${i + 1}` : "·", [named(value), " ", element("span", { class: "soft" }, names[values.indexOf(value)],
      probability !== undefined && ` · ${percent(probability)}`, i === 0 && probability !== undefined && begin === end && " · no sentence stands out")],
    () => this.act(() => this.choose(value)), { "aria-pressed": `${this.draft.includes(value)}` });
    return [element("div", { class: "values" }, this.offered().map(option)), this.search(),
      row(this.draft.length > 0 && key("Enter", isMultiLabel ? "Accept the marked values" : ["Accept ", named(this.draft[0])], { class: "main" }),
        key("0", "Not stated"), key("x", "None of these"))];
  }

  draw() {
    const { case: one, waiting, reviewed } = this.state;
    const steps = row(keyed("s", one ? "Skip" : "Look again", () => this.act(this.actionOf("s"))), keyed("b", "Back", () => this.act(this.actionOf("b"))),
      one && element("span", { class: "soft" }, element("kbd", {}, "j"), " ", element("kbd", {}, "k"), " Other field"));
    const status = element("p", { role: "status" }, `${whole(reviewed)} reviewed, ${whole(waiting)} waiting. `,
      element("a", { href: reviewPath(this.run, "/table"), download: true }, "Download the labels"));
    if (!one?.fields.length) return fill(this.view, status, paragraph(one ? "This case needs no review any more." : "No case is waiting. Classify the notes again to get a table with these answers."), this.failures, steps);
    const evidence = (i) => this.asked.likeliest.filter(({ note, begin, end }) => note === i && end > begin).map(({ value, begin, end }) => ({ kind: value, begin, end }));
    const notes = element("div", { class: "notes", tabindex: "0", role: "region", "aria-label": "Notes" }, one.notes.map(({ note, text }, i) =>
      [element("h3", { class: "user-text" }, `Note ${note}`), markedText(text, evidence(i), this.asked.likeliest.map(({ value }) => value))]));
    const fields = one.fields.map(({ name }, i) => element("section", { "aria-current": i === this.at && "step" },
      element("h3", {}, named(name), this.decided(name) && element("span", { class: "good user-text" }, `: ${this.decided(name).join("; ")}`)), i === this.at && this.choices()));
    fill(this.view, status, element("h2", { class: "user-text" }, [one.patient && `Patient ${one.patient}`, ![one.patient, ""].includes(one.case_id) && `case ${one.case_id}`].filter(Boolean).join(", ") || "Case"),
      element("div", { class: "review" }, notes, element("div", {}, this.failures, one.is_check && hint("This case is a random check, so the model's answers are hidden."), fields, steps)));
    notes.focus({ preventScroll: true });
    const mark = notes.querySelector("mark.k0") ?? notes.querySelector("mark");
    if (mark) notes.scrollTop = mark.offsetTop - notes.clientHeight / 3;
  }
}

function queuesView(queues) {
  if (queues.length === 0) return [paragraph("No case is waiting. Classify a file at a chosen accuracy, and the fields that the model is not sure of come here."), row(link("Use a model", "#/use"))];
  return table([{ name: "Run" }, { name: "Waiting", css: "number" }, { name: "Reviewed", css: "number" }], queues.map(({ run, waiting, reviewed, error }) =>
    [element("a", { href: pageOf("review", run) }, named(run)), error ?? whole(waiting), error ? "" : whole(reviewed)]), { "aria-label": "Queues" });
}

export async function showReview(content, run, key) {
  fill(content, element("h1", {}, "Review", run && [": ", named(run)]));
  if (!run) return void content.append(element("div", {}, queuesView((await get("/api/reviews")).queues)));
  const review = new Review(run, (await get(reviewPath(run))).fields);
  content.append(review.view);
  await review.load(key).catch(() => review.load());
  const press = (event) => (review.view.isConnected ? review.press(event) : document.removeEventListener("keydown", press));
  document.addEventListener("keydown", press);
}
