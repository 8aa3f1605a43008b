/** A chart that the program has drawn, the same as in its reports. */
export function picture(markup) {
  const holder = document.createElement("section");
  holder.className = "picture";
  holder.tabIndex = 0;  // In a narrow window it scrolls, which a keyboard must be able to do too.
  holder.append(...new DOMParser().parseFromString(markup, "text/html").body.children);
  return holder;
}
