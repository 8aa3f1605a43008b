// The progress of long work, with the buttons that stop and continue it.

import { action, duration, element, paragraph, part, polling, problem, row, whole } from "./elements.js";
import { get, jobPath, post } from "./server.js";

export const isActive = ({ status }) => status === "running" || status === "stopping";

function progressText({ status, progress, request }) {
  if (!progress) return status === "running" ? "Starting ..." : "Nothing is done yet.";
  if (request.work === "download") return `${progress.title}: ${progress.done} % ${progress.detail && `(${progress.detail})`}`;
  const left = status === "running" && progress.seconds_left !== undefined ? `; about ${duration(progress.seconds_left)} left` : "";
  return `${request.work === "evaluation" ? `${progress.title}: ` : ""}${whole(progress.done)} of ${whole(progress.total)} notes${left}.`;
}

/** Follows a job until it has finished, and calls `changed` with each state. */
export function jobProgress(name, changed) {
  const [bar, buttons, failures] = [part(), part(), element("div")];
  const step = (text, path, attributes) => row(action(text, () => post(jobPath(name, path)).then(refresh), failures, attributes));
  const refresh = async () => {
    const job = await get(jobPath(name));
    bar.draw(job, () => [element("progress", { max: job.progress?.total ?? 1, value: job.progress?.done ?? 0, "aria-label": "Progress" }),
      paragraph(progressText(job))]);
    buttons.draw([job.status, job.failure], () => [job.failure && problem(job.failure), job.status === "running" && step("Stop", "/stop"),
      !isActive(job) && step(job.request.work === "evaluation" ? "Start again" : "Continue", "/resume", { class: "main" })]);
    if (job.status === "finished") view.remove();
    await changed(job);
  };
  const view = element("div", {}, bar.place, buttons.place, failures, polling(refresh, 700));
  return view;
}
