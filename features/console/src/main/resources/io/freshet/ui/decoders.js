// SPDX-License-Identifier: Apache-2.0
// Decodes a key, value or header of the records API for display.

export const DECODERS = [
  ["auto", "Automatic"],
  ["text", "Text"],
  ["hex", "Hex"],
  ["signed", "Integer"],
  ["unsigned", "Unsigned integer"],
];

/** Data up to this size with a zero byte is probably a number or a UUID, even if it is valid UTF-8. */
const MAX_NUMBER_BYTES = 16;
const HEX = Array.from({ length: 256 }, (_, byte) => byte.toString(16).padStart(2, "0"));
const UTF8 = new TextDecoder("utf-8", { ignoreBOM: true });
const hex = (data, separator) => Array.from(data, (byte) => HEX[byte]).join(separator);

export const fromBase64 = (text) => Uint8Array.from(atob(text), (sign) => sign.charCodeAt(0));

/** UTF-8, with `\xNN` for each invalid byte. */
export function escaped(data) {
  let text = "";
  for (let at = 0; at < data.length;) {
    const first = data[at];
    const sequence = data.subarray(at, at + (first < 0xc0 ? 1 : first < 0xe0 ? 2 : first < 0xf0 ? 3 : 4));
    const sign = first < 0x80 ? String.fromCharCode(first) : UTF8.decode(sequence);
    const isValid = !sign.includes("\ufffd") || hex(sequence, "") === "efbfbd";
    text += isValid ? sign : `\\x${HEX[first]}`;
    at += isValid ? sequence.length : 1;
  }
  return text;
}

/** Returns `{value, isCut, note}`. The value is a string, a BigInt or null. The note is set if the decoder does not fit the data. */
export function decode(part, decoder = "auto") {
  const unchanged = { value: part.text, isCut: part.isCut };
  if (part.text === null) return unchanged;
  if (part.format && decoder === "auto") return unchanged;
  if (part.format && typeof part.base64 !== "string") return { ...unchanged, note: "decoded by an older broker" };
  const isPlain = part.isText && !part.format;
  const isNumber = part.size <= MAX_NUMBER_BYTES && part.text.includes("\0");
  if (isPlain && (part.size === 0 || decoder === "text" || (decoder === "auto" && !isNumber))) return unchanged;

  const data = isPlain ? new TextEncoder().encode(part.text) : fromBase64(part.base64 ?? part.text);
  const isCut = data.length < part.size;
  if (decoder === "text") return { value: escaped(data), isCut, note: "escaped" };
  if ((decoder === "signed" || decoder === "unsigned") && !isCut && [1, 2, 4, 8].includes(part.size)) {
    const unsigned = BigInt(`0x${hex(data, "")}`);
    return { value: decoder === "signed" ? BigInt.asIntN(8 * part.size, unsigned) : unsigned, isCut };
  }
  return { value: hex(data, " "), isCut, note: decoder === "hex" ? undefined : "hex" };
}
