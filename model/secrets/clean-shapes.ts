/*
 * Most lines of a log differ from an earlier one only in their numbers and ids. The patterns judge those by their length,
 * so they find nothing in a line if they found nothing in another of its shape. One hash replaces some forty searches.
 */

const slotBits = 16;
/** A second hash of the shape in each slot. Together they have 46 bits, so that two shapes are not confused. */
const checks = new Int32Array(2 ** slotBits);
/** A shorter run of hexadecimal digits may be a word, or a part of one. */
const idCharsMin = 8;

/** Checksums depend on the value of each digit, so they are tried on every line whose shape has a long number. */
export type ShapeVerdict = 'clean' | 'has-numbers';

let [slot, check] = [0, 0];

/** What was found in earlier lines of this shape, if any. */
export function verdictOnShapeOf(text: string): ShapeVerdict | undefined {
  let first = 0;
  let second = 0;
  // The run of hexadecimal digits that is being read, and the hashes before it.
  let run = 0;
  let hasLetter = 0;
  let firstBefore = 0;
  let secondBefore = 0;
  for (let at = 0; at <= text.length; at++) {
    let code = at < text.length ? text.charCodeAt(at) : 0;
    const isDigit = code >= 48 && code <= 57;
    if (isDigit || (code >= 97 && code <= 102)) {
      if (run++ === 0) {
        firstBefore = first;
        secondBefore = second;
        hasLetter = 0;
      }
      if (isDigit) code = 48;
      else hasLetter = 1;
    } else {
      if (run >= idCharsMin) {
        first = Math.imul(firstBefore ^ (-2 * run - hasLetter), 0x01000193);
        second = Math.imul(secondBefore - 2 * run - hasLetter, 0x9e3779b1);
      }
      run = 0;
    }
    first = Math.imul(first ^ code, 0x01000193);
    second = Math.imul(second + code, 0x9e3779b1) ^ (second >>> 15);
  }
  slot = first >>> (32 - slotBits);
  check = (second | 2) & ~1;
  const stored = checks[slot] ?? 0;
  if ((stored & ~1) !== check) return undefined;
  return (stored & 1) === 0 ? 'clean' : 'has-numbers';
}

/** Notes the verdict for the shape that `verdictOnShapeOf` was last asked about. */
export function noteShapeVerdict(verdict: ShapeVerdict): void {
  checks[slot] = verdict === 'clean' ? check : check | 1;
}
