import { withoutConfigSecrets } from './secret-patterns.ts';

/** The lines of a file without secrets. Each keeps its number, also after a secret of several lines. */
export function redactedFileLines(text: string, redact: (text: string) => string = withoutConfigSecrets): string[] {
  const safe = new Set(redact(text).split('\n'));
  return text.split('\n').map((line) => {
    if (safe.has(line)) return line;
    const redacted = redact(line);
    return safe.has(redacted) ? redacted : '[secret]';
  });
}
