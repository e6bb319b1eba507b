/** Chooses the identifier of a new kind of activity. The server allows only a to z and "_" in it. */

/** The server allows 40 characters, and this leaves room for an ending. */
const MAX_STEM_LENGTH = 32;

/** @param {string} label */
const comparable = (label) => label.normalize().toLowerCase().trim().replace(/\s+/g, " ");

/** @param {string} label */
function stemOf(label) {
  const letters = label.toLowerCase().normalize("NFD").replace(/\p{M}/gu, "");
  const words = letters.slice(0, MAX_STEM_LENGTH).match(/[a-z]+/g) ?? ["kind"];
  return words.join("_");
}

/**
 * Writes a number in letters: 1 is "b", 25 is "z", and 26 is "ba".
 * @type {(number: number) => string}
 */
const inLetters = (number) =>
  (number < 26 ? "" : inLetters(Math.floor(number / 26))) + String.fromCharCode(97 + (number % 26));

/**
 * Returns `sprakkafe` for "Språkkafé", and `steg_b` for "Steg 2" if "Steg 1" has `steg`. A name that the list already has
 * gets that kind's word, so that it is not added twice.
 * @param {string} label
 * @param {{word: string, label: string}[]} kinds The kinds that exist.
 */
export function wordForKind(label, kinds) {
  const namesake = kinds.find((kind) => comparable(kind.label) === comparable(label));
  if (namesake) return namesake.word;
  const taken = new Set(kinds.map((kind) => kind.word));
  const stem = stemOf(label);
  let word = stem;
  for (let number = 1; taken.has(word); number += 1) word = `${stem}_${inLetters(number)}`;
  return word;
}
