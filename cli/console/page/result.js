// The page of a table or an evaluation, while it is being made and afterwards.

import { action, badge, confirmed, element, fill, hint, link, pageOf, paragraph, part, row, warning } from "./elements.js";
import { scoresView } from "./evaluation.js";
import { isActive, jobProgress } from "./jobs.js";
import { ResultTable } from "./result_table.js";
import { get, jobPath, remove } from "./server.js";
import { tasks } from "./tasks.js";

export const resultTitle = ({ work, task }) => (work === "evaluation" ? "Evaluation" : tasks[task]?.table);

async function deleteResult(name) {
  if (!await confirmed("Delete this result?", "The notes and the model stay.", "delete")) return;
  await remove(jobPath(name));
  location.hash = "#/use";
}

export async function showResult(content, name) {
  const { request } = await get(jobPath(name));
  const [status, outcome, failures] = [part(), part(), element("div")];
  const rows = new ResultTable(name, request.keep.length, request.work === "evaluation", request.task === "classification");
  const filter = (changes) => {
    rows.filter(changes);
    rows.view.scrollIntoView();
  };
  const summary = (result) => [result.warnings.map(warning),
    request.work === "evaluation" ? scoresView(result, filter) : paragraph(result.summary.replace(/--threshold [\d.]+/, "the confidence filter"))];
  let loaded = { status: "", time: 0 };
  const changed = async (job) => {
    const isFinished = job.status === "finished";
    status.draw(job.status, badge);
    outcome.draw(job.status, () => [isFinished && summary(job.result), !isActive(job) && row(
      isFinished && link("Download the whole table", jobPath(name, "/table"), { class: "button main", download: true }),
      request.accuracy && link("Review the open cases", pageOf("review", request.run)),
      action("Delete the result", () => deleteResult(name), failures, { class: "danger" }))]);
    if (job.status === loaded.status && (!isActive(job) || Date.now() - loaded.time < 3000)) return;
    await rows.load();
    loaded = { status: job.status, time: Date.now() };
  };
  fill(content, element("div", { class: "title" }, element("h1", {}, resultTitle(request)), status.place),
    hint("The model of ", element("a", { href: pageOf("runs", request.run) }, request.run),
      ` reads ${request.notes?.path ?? "its held-out notes"}. The result is as confidential as the notes.`),
    jobProgress(name, changed), outcome.place, failures, rows.view);
}
