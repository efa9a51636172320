import { describeSli } from '../../agent/knowledge/briefing/work-impacts.ts';
import { phrase, t, translated } from '../../model/messages/language.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { noSliAdvice } from '../../model/messages/work-counts.ts';
import type { ApplicationWork, SliStatus } from '../../model/telemetry/application-work.ts';
import type { SliState } from '../../model/telemetry/sli.ts';
import { escapeForDisplay } from '../../model/text.ts';
import { someNames } from '../situation/titles.ts';

export function sliText(sli: SliStatus): string {
  const counts = `${sli.workloadId}: ${renderStatement(describeSli(sli))}`;
  // Otherwise a bad SLI would show nothing but good work.
  if (sli.reason === 'late' || sli.reason === 'catching-up') return t`${counts}, but late`;
  return sli.reason === 'stalled' && sli.counts.good > 0 ? t`${counts}, but far fewer than usual` : counts;
}

export const sliWarningTexts = (slis: readonly Pick<SliStatus, 'id' | 'warning'>[]): string[] =>
  slis.flatMap(({ id, warning }) => {
    if (warning === undefined) return [];
    const text = typeof warning === 'string' ? warning : renderStatement(warning);
    return escapeForDisplay(t`Warning about ${id}: ${text}`, 1_000);
  });

const stateLabels = { good: phrase('good'), bad: phrase('BAD'), unknown: phrase('unknown') } as const;

export const sliStateText = (state: SliState): string => translated(stateLabels[state]);

export const unmeasuredIdsOf = (applications: readonly ApplicationWork[] = []): string[] =>
  applications.flatMap(({ unmeasuredIds = [] }) => unmeasuredIds);

function unmeasuredText(ids: readonly string[]): string {
  const names = someNames(ids.map((id) => escapeForDisplay(id)));
  return ids.length === 1
    ? t`${names}: running; its work is not measured.`
    : t`${names}: running; their work is not measured.`;
}

/**
 * Names the workloads whose work is not measured, the applications without an SLI, and the smallest way to get one.
 * Null if there is none.
 */
export function missingSliText(applications: readonly ApplicationWork[] = []): string | null {
  const names = applications.flatMap(({ name, slis }) => (slis.length === 0 ? escapeForDisplay(name) : []));
  const unmeasured = unmeasuredIdsOf(applications);
  const sentences = [
    ...(unmeasured.length > 0 ? [unmeasuredText(unmeasured)] : []),
    ...(names.length > 0 ? [t`No SLI: ${someNames(names)}.`, translated(noSliAdvice)] : []),
  ];
  return sentences.length === 0 ? null : sentences.join(' ');
}
