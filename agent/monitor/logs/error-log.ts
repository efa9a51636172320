import {
  errorLinesOf,
  hasOngoingErrors,
  hasPersistentErrors,
  logTemplateOf,
  type TimedLine,
} from '../../../model/logs/error-lines.ts';
import { errorSignatureOf } from '../../../model/logs/error-signatures.ts';
import { minuteMs } from '../../../model/time.ts';

type NumberedLine = TimedLine & { readonly number: number };

const limits = { batchLines: 100, batchMs: 10_000, errors: 30, templates: 50, templateChars: 200 };

export interface OngoingErrors {
  /** The line to quote: the newest that is telling, or else the newest. */
  quote(isTelling: (text: string) => boolean): string;
  /** The log did not have them when it was first read, or they are of a kind that is never normal. */
  readonly isNew: boolean;
  /** Whether they have lasted, by default for two minutes, and make up a significant share of the log. */
  isPersistent(durationMsMin?: number): boolean;
}

/** The recent errors of a streamed log, apart from those that it has always had. */
export class ErrorLog {
  /** Whether a line is an error depends on the lines around it, so they are judged in batches. */
  #batch: NumberedLine[] = [];
  #lines = 0;
  /** Errors until then are the usual ones. */
  #usualUntilMs: number | undefined;
  readonly #watchedSinceMs: number;
  readonly #usual = new Set<string>();
  readonly #tails = [true, false].map((isNew) => ({ isNew, errors: [] as NumberedLine[], errorsSinceMs: 0 }));

  /** @param watchedSinceMs since when the log would have been read, had it had any lines */
  constructor(watchedSinceMs = Infinity) {
    this.#watchedSinceMs = watchedSinceMs;
  }

  add({ atMs, text }: TimedLine): void {
    this.#usualUntilMs ??= Math.min(atMs, this.#watchedSinceMs) + minuteMs;
    this.#batch.push({ atMs, text, number: this.#lines++ });
    if (this.#batch.length >= limits.batchLines) this.#judge();
  }

  ongoing(readAtMs: number): OngoingErrors | undefined {
    if (Math.abs(readAtMs - (this.#batch[0]?.atMs ?? readAtMs)) >= limits.batchMs) this.#judge();
    for (const { isNew, errors, errorsSinceMs } of this.#tails) {
      const [first, last] = [errors[0], errors.at(-1)];
      if (first === undefined || last === undefined) continue;
      const judged = this.#batch[0] ?? { atMs: readAtMs, number: this.#lines };
      const tail = { errors, errorsSinceMs, readAtMs: judged.atMs, linesSinceError: judged.number - first.number };
      if (!hasOngoingErrors(tail)) continue;
      const quote: OngoingErrors['quote'] = (isTelling) =>
        ((isNew && errors.findLast(({ text }) => isTelling(text))) || last).text;
      return { quote, isNew, isPersistent: (durationMsMin) => hasPersistentErrors(tail, durationMsMin) };
    }
    return undefined;
  }

  #judge(): void {
    for (const found of errorLinesOf(this.#batch)) {
      const line = { ...found, text: headlineOf(found.text) };
      const template = logTemplateOf(line.text).slice(0, limits.templateChars);
      const isOpening = line.atMs <= (this.#usualUntilMs ?? 0) && this.#usual.size < limits.templates;
      if (isOpening && errorSignatureOf(line.text) === undefined) this.#usual.add(template);
      for (const tail of this.#tails.filter(({ isNew }) => isNew !== this.#usual.has(template))) {
        if (line.atMs - (tail.errors.at(-1)?.atMs ?? -Infinity) > minuteMs)
          Object.assign(tail, { errors: [], errorsSinceMs: line.atMs });
        if (tail.errors.push(line) > limits.errors) tail.errors.shift();
      }
    }
    this.#batch = [];
  }
}

/** The innermost exception of a stack trace, or else its first line. */
function headlineOf(text: string): string {
  const lines = text.split('\n');
  return (
    lines.findLast((line) => /^(Caused by: )?[\w.$]*(Error|Exception|\.[A-Z]\w+): /.test(line)) ?? lines[0] ?? text
  );
}
