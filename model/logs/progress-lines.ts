import { errorLinesOf } from './error-lines.ts';
import { isRoutineLine, lineTemplateOf } from './output-lines.ts';

/** `partial`: the line says how far a task has come, and that more of it is left. */
export type Progress = 'partial' | 'some';

const retry = /(?<![a-z])(retr(y|ying|ies|ied)|attempts?|try(ing)? again|reconnect\w*|back(ing)?.?off)(?![a-z])/i;
const failure =
  /(?<![a-z]|\b(0|no) )(error|fail|refused|time(d)?.?out|unreachable|unavailable|cannot|can't|could not|unable|exhausted|stuck|blocked|deadlock)|\b(GET|POST|PUT|PATCH|DELETE|status|HTTP)\b\S* (\S+ ){0,3}5\d\d\b/i;
/** A count of something else than tries, such as "part 3 of 17", "3/17 files" or "40 % done". */
const counters = [
  /(?<!(?:retry|retrying|attempt|try)\W{1,3})\b(?<done>\d{1,12}) of (?<all>\d{1,12})\b/i,
  /\b(?:part|step|chunk|batch|page|stage|epoch|progress)\W{1,3}(?<done>\d{1,12}) ?\/ ?(?<all>\d{1,12})\b/i,
  /\b(?<done>\d{1,12}) ?\/ ?(?<all>\d{1,12}) (?:done|rows|files|items|records)\b/i,
  /\b(?<done>\d{1,3})(?:\.\d+)? ?% (?:done|complete)/i,
  /\bprogress\W{1,3}(?<done>\d{1,3})(?:\.\d+)? ?%/i,
];

/**
 * What a log line says about a task that is running; null if a hung process could write it too, as it does health
 * checks, heartbeats, polls and retries. The level `warning` does not rule a line out, since a task runner such as
 * Celery gives it to whatever a task prints.
 */
export function progressIn(text: string): Progress | null {
  const { kind } = lineTemplateOf(text);
  if (kind !== undefined) return kind === 'read' || kind === 'write' ? 'some' : null;
  if (failure.test(text)) return null;
  const { done, all = 100 } = counters.map((counter) => counter.exec(text)?.groups).find(Boolean) ?? {};
  if (Number(done) < Number(all)) return 'partial';
  return isRoutineLine(text) || retry.test(text) || errorLinesOf([{ atMs: 0, text }]).length > 0 ? null : 'some';
}
