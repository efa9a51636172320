import { describeSli } from '../../agent/knowledge/briefing/work-impacts.ts';
import { phrase, t, translated } from '../../model/messages/language.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import { noSliAdvice } from '../../model/messages/work-counts.ts';
import type { ApplicationWork, SliStatus } from '../../model/telemetry/application-work.ts';
import type { SliState } from '../../model/telemetry/sli.ts';
import { escapeForDisplay } from '../../model/text.ts';
import type { AgentStatus } from '../agent-api.ts';
import { someNames } from '../situation/titles.ts';

interface WorkStatus {
  readonly applications?: readonly ApplicationWork[];
  readonly slos: readonly Pick<AgentStatus['slos'][number], 'good' | 'objective'>[];
}

/** Such as `47 of 47 requests good`. */
export function sliCountsText(sli: SliStatus): string {
  const counts = renderStatement(describeSli(sli));
  // Otherwise a bad SLI would show nothing but good work.
  return sli.reason === 'late' || sli.reason === 'catching-up' ? t`${counts}, but late` : counts;
}

export const sliText = (sli: SliStatus): string => `${sli.workloadId}: ${sliCountsText(sli)}`;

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

/** Names the running workloads whose work nothing shows, not even that of a caller. Null if there is none. */
export function unmeasuredText({ applications }: WorkStatus): string | null {
  const ids = unmeasuredIdsOf(applications);
  if (ids.length === 0) return null;
  const names = someNames(ids.map((id) => escapeForDisplay(id)));
  return ids.length === 1
    ? t`${names}: running; its work is not measured.`
    : t`${names}: running; their work is not measured.`;
}

/**
 * Names the applications without an SLI, and the smallest way to get one. Null if there is none. An application with
 * SLOs needs no advice: their counts begin a few scrapes after the start.
 */
export function missingSliText({ applications = [], slos }: WorkStatus): string | null {
  const uncounted = applications.filter(({ slis }) => slis.length === 0);
  const { advised = [], awaited = [] } = Object.groupBy(uncounted, (application) => {
    const own = slosOf(application, applications, slos);
    return own.length === 0 ? 'advised' : own.every(({ good }) => good === null) ? 'awaited' : 'measured';
  });
  const namesOf = (some: readonly ApplicationWork[]) => someNames(some.map(({ name }) => escapeForDisplay(name)));
  const sentences = [
    ...(awaited.length > 0 ? [t`The SLOs of ${namesOf(awaited)} have not counted any work yet.`] : []),
    ...(advised.length > 0 ? [t`No SLI: ${namesOf(advised)}.`, translated(noSliAdvice)] : []),
  ];
  return sentences.length === 0 ? null : sentences.join(' ');
}

/** An SLO on a queue names no workload, so it may belong to any application. */
function slosOf({ workloadIds }: ApplicationWork, all: readonly ApplicationWork[], slos: WorkStatus['slos']) {
  return slos.filter(({ objective }) => {
    const id = objective?.entity.kind === 'workload' ? objective.entity.id : null;
    return all.length === 1 || id === null || workloadIds.some((own) => own === id || own.endsWith(`/${id}`));
  });
}

/** Whether every application is seen to do its work, by its SLIs or else by its SLOs. Only then is all well. */
export function isAllWorkGood({ applications = [], slos }: WorkStatus): boolean {
  const isGood = (application: ApplicationWork) => {
    const own = slosOf(application, applications, slos);
    if (application.state !== 'unknown') return application.state === 'good';
    return own.length > 0 && own.every(({ good }) => good);
  };
  return unmeasuredIdsOf(applications).length === 0 && applications.every(isGood);
}
