import { withoutSecrets } from '../../model/secrets/secret-patterns.ts';
import { escapeForDisplay } from '../../model/text.ts';

/* Only this many characters of an error text are processed. Engine errors come from user code and can be very long. */

const readMax = 4_000;

/**
 * Formats an error on one line, without stack frames or secrets. Secrets are redacted before truncation, because a cut
 * secret matches no pattern.
 */
export function sanitizeErrorLine(text: string, lengthMax = 400): string {
  const messages = text.replace(/\n[ \t]*at .*/g, '').slice(0, readMax);
  const line = withoutSecrets(messages).replace(/[\p{Cc}\p{Cf}\s]+/gu, ' ');
  return escapeForDisplay(line.trim(), lengthMax);
}

/**
 * The first line of a Java exception and of each `Caused by:`, outermost first. Causes of suppressed exceptions are
 * skipped. The lines are not redacted yet.
 */
export function javaExceptionCauseChain(trace: string): string[] {
  const lines = trace.trimStart().split(/\r?\n/);
  return lines
    .filter((line, index) => index === 0 || line.startsWith('Caused by: '))
    .map((line) => line.replace(/^Caused by: /, '').slice(0, readMax));
}
