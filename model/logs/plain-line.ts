/** Colour codes, cursor movements and window titles, with their parameters. */
const terminalCodes =
  // biome-ignore lint/suspicious/noControlCharactersInRegex: these sequences start with ESC
  /(?:\u001b\[|\u009b)[0-?]{0,40}[ -/]?[@-~]|\u001b\][^\u0007\u001b]{0,200}(?:\u0007|\u001b\\)|\u001b\(B/g;

/**
 * A program's output as one line that a person can read: colour codes and invisible characters are dropped, and line ends
 * become spaces. Redact it afterwards, because a colour code can hide a secret from the redaction.
 */
export function plainLogLine(text: string): string {
  return text
    .replace(terminalCodes, '')
    .replace(/[\s\p{Cc}]+/gu, ' ')
    .replace(/[\p{Cf}\p{Cs}\u115f\u1160\u3164\uffa0]/gu, '')
    .trim();
}
