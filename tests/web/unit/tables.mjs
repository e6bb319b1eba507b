/**
 * Stands in for the service that reads a file, for a tidy table that is written with semicolons.
 * tests/campaign/uploads tests how real files are read.
 */
export function rowsOf(text, { hasHeader = true } = {}) {
  const lines = text.split(/\r?\n/).map((line) => line.split(";").map((cell) => cell.trim()));
  const width = Math.max(...lines.map((cells) => cells.length));
  const rows = lines.map((cells) => Array.from({ length: width }, (_, index) => cells[index] ?? ""));
  const columns = hasHeader ? rows.shift() : Array(width).fill("");
  return async () => ({ columns, rows });
}
