import { LogRedactor } from '../../model/secrets/log-redactor.ts';
import { withoutConfigSecrets } from '../../model/secrets/secret-patterns.ts';
import { escapeForDisplay } from '../../model/text.ts';
import { redactText } from '../knowledge/redact.ts';

const linesMax = 160;
const lineCharsMax = 240;
/** Only this much of a line is searched for secrets. */
const readCharsMax = 4_000;

/**
 * Redacts, escapes and truncates evidence, which an attacker may partly control. Redaction comes first, because a
 * truncated secret would not be recognized.
 */
export function sanitizeEvidenceLines(lines: readonly string[]): string[] {
  const output = new LogRedactor();
  const clean = (line: string) => redactText(withoutConfigSecrets(output.redact('', line.slice(0, readCharsMax))));
  const sanitized = lines.slice(0, linesMax).map((line) => escapeForDisplay(clean(line), lineCharsMax));
  return lines.length > linesMax ? [...sanitized, `… ${lines.length - linesMax} more lines`] : sanitized;
}
