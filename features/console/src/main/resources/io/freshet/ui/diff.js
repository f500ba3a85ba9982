// SPDX-License-Identifier: Apache-2.0
// The lines of a schema, and the differences between two lists of lines.

/** One line per value. It works on the text, because parsing would round large numbers. */
export function indented(json) {
  const lines = [];
  let line = "";
  let depth = 0;
  const end = () => {
    lines.push(line);
    line = "  ".repeat(Math.min(Math.max(depth, 0), 40));
  };
  for (const [token] of json.matchAll(/"[^"\\]*(?:\\.[^"\\]*)*"|\{\s*\}|\[\s*\]|\S/g)) {
    if (token === "}" || token === "]") {
      depth--;
      end();
    }
    line += token === ":" ? ": " : token;
    if (token === "{" || token === "[") depth++;
    if (token === "{" || token === "[" || token === ",") end();
  }
  return [...lines, line];
}

/** Bounds the time and memory of a comparison. Beyond it, the part that differs is shown as removed and added as a whole. */
const MAX_CELLS = 4_000_000;

/** All lines as `[mark, text]`, where the mark is " ", "-" or "+". A trailing comma is not a difference. */
export function differences(oldLines, newLines) {
  const [before, after] = [oldLines, newLines].map((lines) => lines.map((line) => line.replace(/,$/, "")));
  let start = 0;
  let [oldEnd, newEnd] = [before.length, after.length];
  while (start < oldEnd && start < newEnd && before[start] === after[start]) start++;
  while (oldEnd > start && newEnd > start && before[oldEnd - 1] === after[newEnd - 1])
    [oldEnd, newEnd] = [oldEnd - 1, newEnd - 1];

  // The length of the longest common subsequence from each pair of positions.
  const width = newEnd - start + 1;
  const cells = (oldEnd - start + 1) * width;
  const common = cells <= MAX_CELLS ? new Uint16Array(cells) : null;
  const at = (i, j) => (i - start) * width + j - start;
  for (let i = oldEnd - 1; common && i >= start; i--) {
    for (let j = newEnd - 1; j >= start; j--) {
      common[at(i, j)] =
        before[i] === after[j] ? common[at(i + 1, j + 1)] + 1 : Math.max(common[at(i + 1, j)], common[at(i, j + 1)]);
    }
  }

  const result = newLines.slice(0, start).map((line) => [" ", line]);
  for (let [i, j] = [start, start]; i < oldEnd || j < newEnd;) {
    if (i < oldEnd && j < newEnd && before[i] === after[j]) {
      result.push([" ", newLines[j++]]);
      i++;
    } else if (i < oldEnd && (j === newEnd || !common || common[at(i + 1, j)] >= common[at(i, j + 1)])) {
      result.push(["-", oldLines[i++]]);
    } else {
      result.push(["+", newLines[j++]]);
    }
  }
  return result.concat(newLines.slice(newEnd).map((line) => [" ", line]));
}
