// Applies a run's model to one note or to a whole file, or evaluates it, and lists the results so far.

import { action, badge, card, checkbox, choice, element, field, fill, hint, link, moment, named, pageOf, paragraph, part, polling, row, select, table } from "./elements.js";
import { mentionDetails } from "./mention_details.js";
import { noteView } from "./note_answer.js";
import { singleSource } from "./note_source.js";
import { resultTitle } from "./result.js";
import { get, post } from "./server.js";
import { hasTask } from "./tasks.js";

async function startJob(request) {
  location.hash = pageOf("result", (await post("/api/jobs", request)).job);
}

const targets = [["", "Every field of every case"], ...[90, 95, 97].map((one) => [`${one / 100}`, `Only what is right in ${one} % of cases`])];

function fileView({ run, task }, details) {
  const accuracy = select("accuracy", targets, "");
  const [place, failures] = [element("div"), element("div")];
  const form = (source) => {
    const boxes = source.columns.map((value) => checkbox({ value }));
    const start = () => startJob({ work: "table", run, notes: source.request, ...details.request(), accuracy: Number(accuracy.value) || null,
      keep: boxes.filter((box) => box.checked).map((box) => box.value) });
    return [boxes.length > 0 && element("fieldset", {}, element("legend", {}, "Columns to copy into the result"), row(boxes.map((box) => choice(box, box.value)))),
      task === "classification" && field("Answer", accuracy, "The other fields, and some random checks, go to the page Review."),
      details.view, row(action("Run the file", start, failures, { class: "main" }))];
  };
  return [element("h2", {}, "Which notes?"), singleSource(true, (source) => fill(place, source && form(source))), place, failures];
}

function evaluationView({ run }) {
  const [place, failures] = [element("div"), element("div")];
  const start = (text, notes) => row(action(text, () => startJob({ work: "evaluation", run, notes }), failures, { class: "main" }));
  return [paragraph("An evaluation compares the model's answers with known ones, and lists its errors. It spends no budget, and must stay in the hospital."),
    start("Evaluate on the held-out notes"), failures, element("h2", {}, "Other notes with known answers"),
    singleSource(true, (source) => fill(place, source && start("Evaluate on this file", source.request))), place];
}

function resultList() {
  const list = part();
  const columns = [{ name: "Result" }, { name: "Run", css: "name" }, { name: "Notes", css: "name" }, { name: "Status" }, { name: "Started" }];
  const jobRow = ({ job, status, request }) => [element("a", { href: pageOf("result", job) }, resultTitle(request)), named(request.run),
    named(request.notes?.path ?? "held-out"), badge(status), moment(request.created)];
  const refresh = async () => {
    const jobs = (await get("/api/jobs")).jobs.filter(({ request }) => request.run).sort((a, b) => b.request.created - a.request.created);
    list.draw(jobs.map(({ job, status }) => [job, status]), () => jobs.length > 0 &&
      [element("h2", {}, "Results"), table(columns, jobs.map(jobRow), { class: "hospitals", "aria-label": "Results" })]);
  };
  return [list.place, polling(refresh, 3000)];
}

const tabs = { note: ["One note", noteView], file: ["A whole file", fileView], evaluation: ["Evaluation", evaluationView] };

function modelView(adapters, model, tab) {
  const models = adapters.filter(hasTask);
  return [field("Training run", select("run", models.map(({ run, task }) => [run, `${run} (${task})`]), model.run, (run) => (location.hash = pageOf("use", run, tab)))),
    element("nav", { class: "tabs", "aria-label": "Ways to use the model" },
      Object.entries(tabs).map(([name, [title]]) => element("a", { href: pageOf("use", model.run, name), "aria-current": name === tab && "page" }, title)),
      !model.has_head && element("a", { href: pageOf("try", model.run) }, "Text and chat")),
    tabs[tab][1](model, mentionDetails(model, adapters))];
}

export async function showUse(content, run = "", tab = "note") {
  const { adapters } = await get("/api/models");
  const model = adapters.filter(hasTask).find((one) => !run || one.run === run);
  fill(content, element("h1", {}, "Use a model"), model ? modelView(adapters, model, tab in tabs ? tab : "note")
    : card(run ? `${run} has no model that writes answers, extracts or classifies` : "No model here writes answers, extracts or classifies yet",
      hint("Train one on annotated notes, or on a table with a column of answers or labels."),
      row(link("New training run", "#/new", { class: "button main" }), link("Text and chat", "#/try"))), resultList());
}
