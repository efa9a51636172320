import { memoizeWeak } from '../../../model/collections/memoize.ts';
import { type Runbook, runbookSectionsOf } from '../../../model/investigation/runbook.ts';
import { redactText } from '../../knowledge/redact.ts';
import { applicationOf } from '../../monitor/slis/applications.ts';
import type { BriefScope } from './scope.ts';
import { signalsOf } from './subjects.ts';

const sectionsMax = 2;
const bodyChars = 420;

const wordsOf = (text: string): string[] => text.toLowerCase().match(/[\p{L}\d]{2,}/gu) ?? [];

/** A secret may span lines, so a file is redacted before it is split. */
const indexOf = memoizeWeak((runbooks: readonly Runbook[]) =>
  runbooks.flatMap(({ file, text }) =>
    runbookSectionsOf(redactText(text))
      .filter(({ body }) => body !== '')
      .map(({ heading, body }) => ({
        file,
        heading,
        body,
        titleWords: new Set(wordsOf(`${file} ${heading}`)),
        bodyWords: new Set(wordsOf(body)),
      })),
  ),
);

/** The sections of the owner's runbooks that name a firing alert, a condition, or one of the most relevant workloads. */
export function runbookFacts(scope: BriefScope): string[] {
  const { runbooks = [] } = scope.agent.options;
  if (runbooks.length === 0) return [];
  const terms = searchTerms(scope);
  const has = (words: ReadonlySet<string>, term: readonly string[]) =>
    term.length > 0 && term.every((word) => words.has(word));
  return indexOf(runbooks)
    .map((section) => ({
      ...section,
      score: terms.reduce(
        (score, { words, weight }) =>
          score + weight * (has(section.titleWords, words) ? 2 : Number(has(section.bodyWords, words))),
        0,
      ),
    }))
    .filter(({ score }) => score >= 2)
    .sort((a, b) => b.score - a.score)
    .slice(0, sectionsMax)
    .map(
      ({ file, heading, body }) =>
        `Runbook ${scope.quote(`${file} ${heading && `(${heading})`}`, 100)}: ${scope.quote(body, bodyChars)}`,
    );
}

function searchTerms(scope: BriefScope): { readonly words: readonly string[]; readonly weight: number }[] {
  const { agent, incident, monitor, workloadIds } = scope;
  const alerts = [...agent.knowledge.alerts.values()].filter(
    ({ endedAtMs, entity }) => endedAtMs === null && (entity.kind === 'cluster' || scope.concerns(entity)),
  );
  const reasons = signalsOf(agent, incident).flatMap(({ condition }) => condition?.reason ?? []);
  const shortName = (id: string) => {
    const shared = wordsOf(applicationOf(monitor, id));
    return wordsOf(id.slice(id.lastIndexOf('/') + 1)).filter(
      (word, _, all) => all.length === 1 || !shared.includes(word),
    );
  };
  return [
    ...[...new Set([...alerts.map(({ rule }) => rule), ...reasons])].map((name) => ({
      words: wordsOf(name),
      weight: 3,
    })),
    ...workloadIds.slice(0, 5).map((id, index) => ({ words: shortName(id), weight: index === 0 ? 1.5 : 1 })),
  ];
}
