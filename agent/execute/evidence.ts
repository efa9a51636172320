import { configSecretPatterns, withoutSecrets } from '../../model/secret-patterns.ts';
import { escapeText } from '../../model/text.ts';
import { redactText } from '../knowledge/redact.ts';

const linesMax = 160;
const lineCharsMax = 240;
/** Only this much of a line is searched for secrets. */
const readCharsMax = 4_000;

/** An intruder writes part of it. Secrets go first, because one that was cut in half would not be recognized. */
export function boundedEvidence(lines: readonly string[]): string[] {
  const clean = (line: string) => redactText(withoutSecrets(line.slice(0, readCharsMax), configSecretPatterns));
  const kept = lines.slice(0, linesMax).map((line) => escapeText(clean(line), lineCharsMax));
  return lines.length > linesMax ? [...kept, `… ${lines.length - linesMax} more lines`] : kept;
}
