import { element, problem } from "./elements.js";
import { showBudget } from "./budget.js";
import { showComparison } from "./compare.js";
import { showPlayground } from "./playground.js";
import { showResult } from "./result.js";
import { showReview } from "./review.js";
import { showRun } from "./run.js";
import { showRuns } from "./runs.js";
import { showStudy } from "./study.js";
import { showUse } from "./use.js";
import { showWizard } from "./wizard.js";

const page = document.getElementById("page");
const pages = { "": showRuns, runs: showRun, new: showWizard, try: showPlayground, budget: showBudget,
  compare: showComparison, use: showUse, result: showResult, review: showReview, study: showStudy };
const parents = { runs: "", compare: "", try: "use", result: "use" };

let leave = () => {};

/** Shows what the address names, such as #/runs/NAME. A page may return what ends it. */
async function show() {
  leave();
  leave = () => {};
  const [name, ...rest] = location.hash.replace(/^#\/?/, "").split("/").map(decodeURIComponent);
  for (const link of document.querySelectorAll("nav a")) {
    const isHere = link.getAttribute("href") === `#/${parents[name] ?? name}`;
    isHere ? link.setAttribute("aria-current", "page") : link.removeAttribute("aria-current");
  }
  const content = element("div");
  page.replaceChildren(content);
  try {
    leave = (await (pages[name] ?? showRuns)(content, ...rest)) ?? leave;
  } catch (error) {
    content.append(problem(error));
  }
  document.title = `${content.querySelector("h1")?.textContent ?? "Console"} - Hippocrypt`;
}

document.querySelector(".skip").addEventListener("click", (event) => {
  event.preventDefault();
  page.focus();
});
window.addEventListener("hashchange", () => {
  page.focus({ preventScroll: true });
  window.scrollTo(0, 0);
  show();
});
show();
