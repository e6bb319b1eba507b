/** The buttons below a message's text, which insert Markdown. For example, "Bold" turns a selected word into `**word**`. */

import { button } from "../../ui/layout.js";
import { t } from "./texts/index.js";

/** @typedef {{name: "bold" | "italic" | "heading" | "list" | "link", before: string, after: string, startsLine?: boolean}} Format */

/**
 * The Markdown that each button puts around the selected text.
 * @type {Format[]}
 */
const FORMATS = [
  { name: "bold", before: "**", after: "**" },
  { name: "italic", before: "*", after: "*" },
  { name: "heading", before: "# ", after: "", startsLine: true },
  { name: "list", before: "- ", after: "", startsLine: true },
  { name: "link", before: "[", after: "](https://)" },
];

/**
 * Marks each line of the text. Spaces stay outside, as in " **word** ", because the server ignores "** word **".
 * @type {(text: string, format: Format) => string}
 */
const markLines = (text, { before, after }) => text.replace(/\S(.*\S)?/g, (line) => before + line + after);

/**
 * Puts a mark such as "- " at the start of each selected line.
 * @type {(area: HTMLTextAreaElement, format: Format) => void}
 */
function formatLines(area, format) {
  const { value, selectionStart, selectionEnd } = area;
  const lineStart = value.slice(0, selectionStart).lastIndexOf("\n") + 1;
  const lines = value.slice(lineStart, selectionEnd);
  area.setRangeText(lines.trim() ? markLines(lines, format) : format.before, lineStart, selectionEnd, "end");
}

/**
 * Widens the selection to whole words, because a mark inside a word formats nothing.
 * @param {HTMLTextAreaElement} area
 */
function selectWholeWords(area) {
  const isInWord = (/** @type {number} */ index) => /^[\p{L}\p{N}]{2}$/u.test(area.value.slice(index - 1, index + 1));
  let { selectionStart: start, selectionEnd: end } = area;
  while (isInWord(start)) start -= 1;
  while (isInWord(end)) end += 1;
  area.setSelectionRange(start, end);
}

/**
 * Puts marks around the selected text, or around a sample word if none is selected. It then selects what the writer
 * must replace: the sample word, or else a link's "https://".
 * @type {(area: HTMLTextAreaElement, format: Format) => void}
 */
function formatWords(area, format) {
  selectWholeWords(area);
  const { value, selectionStart: start, selectionEnd: end } = area;
  const selected = value.slice(start, end);
  const usesSample = !selected.trim();
  const text = usesSample ? t("mailings.format.sample") : selected;
  // A sample word must not become part of the word before or after it.
  const spaceBefore = usesSample && /[^\s(]/.test(value[start - 1] ?? "") ? " " : "";
  const spaceAfter = usesSample && /[\p{L}\p{N}]/u.test(value[end] ?? "") ? " " : "";
  const marked = markLines(text, format);
  area.setRangeText(spaceBefore + marked + spaceAfter, start, end, "end");
  if (usesSample) {
    const sampleStart = start + spaceBefore.length + format.before.length;
    area.setSelectionRange(sampleStart, sampleStart + text.length);
  } else if (format.name === "link") {
    area.setSelectionRange(start + marked.lastIndexOf("(") + 1, start + marked.lastIndexOf(")"));
  }
}

/** @type {(area: HTMLTextAreaElement, format: Format) => void} */
function applyFormat(area, format) {
  if (format.startsLine) formatLines(area, format);
  else formatWords(area, format);
  area.focus();
  // The form listens for this event, which a script's change does not fire by itself.
  area.dispatchEvent(new Event("input", { bubbles: true }));
}

/** @type {(findArea: () => HTMLTextAreaElement, options: Parameters<typeof button>[2]) => unknown} */
export const formatButtons = (findArea, options) =>
  FORMATS.map((format) => button(t(`mailings.format.${format.name}`), () => applyFormat(findArea(), format), options));
