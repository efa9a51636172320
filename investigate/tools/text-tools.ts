import { redactText } from '../../agent/knowledge/redact.ts';
import { TemplateMiner } from '../../agent/monitor/logs/template-miner.ts';
import { entityKey } from '../../model/entity.ts';
import type { ToolFact } from '../../model/investigation/investigation.ts';
import { runbookSectionsOf } from '../../model/investigation/runbook.ts';
import { t } from '../../model/messages/language.ts';
import type { PrefetchedText, ToolScope } from '../../views/query/tool-scope.ts';

/*
 * Investigator tools that quote logs, engine output and runbooks. Secrets are redacted before the text is split into
 * lines or grouped into templates, because either step could hide a multi-line private key from redaction.
 */

const errorPattern = /error|fail|fatal|panic|exception|refused|denied|timed? ?out|killed/i;
const warning = /\bwarning\b/i;

export function mentionsErrorOrWarning(text: string): boolean {
  return errorPattern.test(text) || warning.test(text);
}

/** Log lines that mention an error come first, then the newest. */
export function logsTool(scope: ToolScope, { engineResults }: PrefetchedText): ToolFact[] {
  const facts = engineResults.flatMap(({ entity, answers }) => {
    // Prefer logs fetched from the engine, which keeps more lines than the agent does.
    const engineLines = answers.filter(({ question }) => question === 'logs').flatMap(({ lines }) => lines);
    const lines = redactText(
      (engineLines.length > 0 ? engineLines : scope.lines(entity).map(scope.aids.nameAddresses)).join('\n'),
    )
      .split('\n')
      .filter(Boolean)
      .toReversed();
    return (scope.search.length > 0 ? lines : groupSimilar(lines, scope.isDetailed)).map((text) => ({
      id: `log:${entityKey(entity)}`,
      text,
    }));
  });
  return facts.toSorted((a, b) => Number(errorPattern.test(b.text)) - Number(errorPattern.test(a.text)));
}

/** Up to this many variants of a line are all shown: they may differ in just the port or status that matters. */
const variantsMax = 3;

function groupSimilar(lines: readonly string[], keepsValues: boolean): string[] {
  const miner = new TemplateMiner();
  const handles = lines.map((line) => miner.add(line.replace(/^\d{4}-\S+ /, '')));
  const kinds = Map.groupBy(lines, (_, index) => miner.templateOf(handles[index]!));
  return [...kinds].flatMap(([template, alike]) => {
    if (alike.length === 1) return alike;
    if (!keepsValues) return `${alike.length} × ${template}`;
    const variants = [...Map.groupBy(alike, (line) => line.replace(/\d\d:\d\d:[\d.,]+/g, '')).values()];
    // The newest and the oldest show how a number moved.
    if (variants.length > variantsMax)
      return t`${alike[0]!} (newest of ${alike.length} similar; oldest: ${alike.at(-1)!})`;
    return variants.map((same) => (same.length === 1 ? same[0]! : `${same.length} × ${same[0]}`));
  });
}

/** Results of engine queries: warnings first, then errors, each newest first. */
export function engineDiagnosticsTool(_scope: ToolScope, { engineResults }: PrefetchedText): ToolFact[] {
  const facts = engineResults.flatMap(({ entity, answers }) =>
    answers
      .filter(({ question }) => question !== 'logs')
      .flatMap(({ integration, question, lines, problem }) =>
        (problem === null ? lines.toReversed() : [problem]).map((text) => ({
          id: `${integration}:${question}:${entityKey(entity)}`,
          text: text.trim(),
        })),
      ),
  );
  const rank = ({ text }: ToolFact) => Number(warning.test(text)) + Number(mentionsErrorOrWarning(text));
  return facts.toSorted((a, b) => rank(b) - rank(a));
}

/** The events that an engine keeps itself, newest first. Those of a workload include the warnings of its instances. */
export function engineEventFacts({ engineResults }: PrefetchedText): ToolFact[] {
  return engineResults.flatMap(({ entity, answers }) =>
    answers
      .filter(({ question }) => question === 'events')
      .flatMap(({ lines }) => lines.toReversed().map((text) => ({ id: `engine-event:${entityKey(entity)}`, text }))),
  );
}

/** Searches runbook sections. A search term counts twice in a heading or file name. */
export function runbooksTool({ search }: ToolScope, fetched: PrefetchedText): ToolFact[] {
  const hits = (text: string) => search.filter((word) => text.toLowerCase().includes(word)).length;
  return fetched.runbooks
    .flatMap(({ file, text }) => runbookSectionsOf(redactText(text)).map((section) => ({ file, ...section })))
    .map((one) => ({ ...one, score: 2 * hits(`${one.file} ${one.heading}`) + hits(one.body) }))
    .filter(({ body, score }) => body !== '' && score >= Math.min(2, search.length))
    .toSorted((a, b) => b.score - a.score)
    .map(({ file, heading, body }) => ({ id: `runbook:${file}`, text: heading === '' ? body : `${heading}: ${body}` }));
}
