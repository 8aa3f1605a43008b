// A table of any length. The console filters it and sends one page, so the browser never holds more.

import { button, element, field, fill, part, percent, problem, row, select, table, textBox, whole, widthOf } from "./elements.js";
import { errorsView } from "./marked_text.js";
import { get, jobPath } from "./server.js";

/** A field may have any name, such as p_stage or confidence. Its own columns of probabilities tell it apart. */
const isProbability = (name, columns) => name.startsWith("p_") && !/_(evidence(_note|_begin|_end)?|likeliest(_p)?)$/.test(name) &&
  !columns.some((other) => other.startsWith(`p_${name}=`) || other === `${name}_likeliest`);

function rowsView({ columns, rows }, keptColumns, areLabels) {
  const ownColumns = columns.length - keptColumns - Number(columns.at(-1) === "hippocrypt_origin");
  const isShare = columns.map((name, i) => i < ownColumns && (areLabels ? isProbability(name, columns) : name === "confidence"));
  const cssOf = (i) => (isShare[i] ? "number" : widthOf(rows, i));
  return table(columns.map((name, i) => ({ name, css: cssOf(i) })),
    rows.map((cells) => cells.map((cell, i) => (isShare[i] && cell !== "" ? percent(Number(cell)) : cell))), { class: "rows", "aria-label": "Rows" });
}

/** The last `keptColumns` were copied from the notes, and are shown as they are. Errors have shorter pages. */
export class ResultTable {
  constructor(job, keptColumns, areErrors, areLabels) {
    const pageRows = areErrors ? 10 : 50;
    Object.assign(this, { job, keptColumns, areErrors, areLabels, pageRows, query: {}, offset: 0, turn: 0, rows: part(), lists: part({ class: "contents" }) });
    this.count = element("span", { role: "status" });
    this.previous = button("Previous", () => this.load(this.offset - pageRows));
    this.next = button("Next", () => this.load(this.offset + pageRows));
    const search = textBox("search", { type: "search", oninput: () => {
      clearTimeout(this.pause);
      this.pause = setTimeout(() => this.filter({ search: search.value }), 150);
    } });
    this.view = element("div", { hidden: true }, row(field("Search", search), this.lists.place), row(this.previous, this.next, this.count), this.rows.place);
  }

  filter(changes) {
    Object.assign(this.query, changes);
    for (const list of this.view.querySelectorAll("select")) list.value = this.query[list.name] ?? "";
    this.load(0);
  }

  async load(offset = this.offset) {
    const turn = ++this.turn;
    this.offset = Math.max(0, offset);
    try {
      const page = await get(jobPath(this.job, `/rows?${new URLSearchParams({ ...this.query, offset: this.offset })}`));
      if (turn === this.turn) this.show(page);
    } catch (error) {
      this.view.hidden = false;
      this.rows.draw(error.message, problem);
    }
  }

  show(page) {
    page.rows = page.rows.slice(0, this.pageRows);
    const { columns, rows, matches, total, values } = page;
    const isOffered = ([name, all]) => !this.areErrors || (all.some(Boolean) && (["error", "kind"].includes(name) || !values.kind?.some(Boolean)));
    const list = (title, key, options) => field(title, select(key, [["", "all"], ...options], this.query[key], (value) => this.filter({ [key]: value })));
    this.view.hidden = columns.length === 0;
    this.lists.draw([values, columns], () => [
      Object.entries(values).filter(isOffered).map(([name, all]) => list(name[0].toUpperCase() + name.slice(1), `is.${name}`, all.filter(Boolean))),
      !this.areLabels && columns.includes("confidence") && list("Confidence", "confidence", ["0.001", "0.1", "0.5", "0.9"].map((least) => [least, `from ${percent(Number(least))}`]))]);
    this.rows.draw(rows, () => rows.length > 0 && (this.areErrors ? errorsView(page) : rowsView(page, this.keptColumns, this.areLabels)));
    fill(this.count, matches === 0 ? "No rows" : `Rows ${whole(this.offset + 1)} to ${whole(this.offset + rows.length)} of ${whole(matches)}`,
      matches < total && ` (${whole(total)} without the filter)`);
    this.previous.disabled = this.offset === 0;
    this.next.disabled = this.offset + this.pageRows >= matches;
  }
}
