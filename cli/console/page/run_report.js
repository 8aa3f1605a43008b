// The charts and folded sections of a run's page, which are those of the program's report.

import { element } from "./elements.js";
import { getText, runPath } from "./server.js";

/** The sections of the program's report. It takes time to make, so it is asked for the less often the longer it takes. */
export class Report {
  constructor(run) {
    this.run = run;
    this.place = element("div", { class: "report" });
    this.curve = element("div", { class: "report curve" });
    this.next = 0;
  }
  /** There is something new to show. */
  refresh(state) {
    const stamp = `${state.rounds} ${state.status} ${state.verdict} ${state.own_model?.heading}`;
    if (stamp === this.stamp) return;
    this.stamp = stamp;
    this.isOver = state.status !== "running";
    this.shownAbove = state.own_model?.heading;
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
    for (const one of page.querySelectorAll(".scroll")) one.tabIndex = 0;
    for (const cell of page.querySelectorAll("td.compared")) cell.dataset.label = cell.closest("table").rows[0].cells[cell.cellIndex].textContent;
    const isNew = (section) => !this.shownAbove || section.querySelector("h2")?.textContent !== this.shownAbove;
    const sections = [...page.querySelectorAll("main > section")].filter(isNew);
    const isCurve = (section) => section.querySelector("h2")?.textContent === "Learning curve";
    this.curve.replaceChildren(...sections.filter(isCurve));
    this.place.replaceChildren(...sections.filter((section) => !isCurve(section)));
  }
}
