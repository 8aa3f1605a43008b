// The words that the pages use for each task. `list` names the values that its notes must have.

export const tasks = {
  extraction: { title: "Extract facts, such as drugs and diagnoses", list: "kinds", action: "Find the facts", table: "Table of facts" },
  classification: { title: "Give labels to each note or case", list: "labels", needs: "a column of labels, or a registry", action: "Classify", table: "Table of labels" },
  generation: { title: "Write an answer for each note, such as a summary", needs: "a column with the answer", action: "Write the answer", table: "Table of answers" },
  assertion: { title: "Tell whether a marked phrase is negated or the like", list: "kinds", needs: "marked phrases" },
  text: { title: "Write text like the notes" },
};

export const hasTask = ({ task }) => Boolean(tasks[task]?.table);
