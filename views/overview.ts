import type { Decision, Knowledge } from '../agent/knowledge/knowledge.ts';
import type { Action } from '../model/action.ts';
import { type IncidentId, noIncident } from '../model/entity.ts';
import type { DailyLlmUsage } from '../model/investigation/investigation.ts';
import { type Rendered, renderForDisplay } from '../model/messages/render.ts';
import { renderStatement } from '../model/messages/render-statement.ts';
import type { Outcome } from '../model/outcome.ts';
import { doneTitleOf } from '../model/plans/plan-title.ts';
import type { SliStatus } from '../model/telemetry/application-work.ts';
import { formatAction } from '../model/text.ts';
import type { AgentApi, AgentStatus } from './agent-api.ts';
import { isWithinNotice, whatBreaksNext } from './breaks-next/breaks-next.ts';
import type { UpcomingFailure } from './breaks-next/types.ts';
import { type Briefing, leadingBriefing } from './briefing.ts';
import type { EntityRow } from './entities/types.ts';
import { type IncidentSummary, incidentsView } from './incident.ts';
import { type AttentionItem, itemsNeedingOperator } from './needs-you.ts';
import type { NewLogLine } from './new-log-lines.ts';
import { workText } from './outcome-reason.ts';
import { type OutstandingChangeView, outstandingView } from './outstanding.ts';
import { currentRolloutView, type RolloutView } from './rollout.ts';
import { sharedNamePrefix } from './situation/own-names.ts';
import { buildSituation } from './situation/situation.ts';
import { type SituationApi, type SituationSources, situationSourcesOf } from './situation/sources.ts';
import type { Situation } from './situation/types.ts';
import { overviewWorkloads } from './work/workloads.ts';

/** How far back "last actions" looks, in ms. */
const lastActionsMs = 24 * 3_600_000;

export interface LastAction {
  readonly atMs: number;
  readonly decisionId: string;
  readonly incidentId?: IncidentId;
  readonly does: string;
  /** Plain words for an undo, whose action names only the id of a change. */
  readonly title?: string;
  readonly result: Outcome['result'] | 'in-flight';
  /** Set if it undid a step. `result` is then that of the undo, not of the plan. */
  readonly isUndo?: true;
  readonly verifiedBy?: Outcome['verifiedBy'];
  readonly work?: NonNullable<Outcome['work']>;
  /** The counts on which the result rests, such as `before: 0 of 77 requests good; after: 89 of 89`. */
  readonly workText?: string;
}

/** The start screen of every front end: what needs an operator, open incidents and recent actions. */
export interface Overview {
  readonly status: Rendered<AgentStatus>;
  /** Of all applications. Those without any are in `status.applications`. */
  readonly slis: readonly SliStatus[];
  /** The workloads of the small applications, each with its work. Absent if there is none. */
  readonly workloads?: readonly EntityRow[];
  /** What screens leave out at the start of names, such as a Compose project. Absent if they leave out nothing. */
  readonly namePrefix?: string;
  /** Impact, causes and next steps. */
  readonly situation: Situation;
  /** Of the incident whose step helps most. Absent if none is open. */
  readonly briefing?: Briefing;
  /** Approval requests and blocked incidents that need an operator. */
  readonly needsYou: readonly AttentionItem[];
  readonly openIncidents: readonly IncidentSummary[];
  readonly holds: readonly { readonly entity: string; readonly untilMs: number; readonly why: string }[];
  /** The agent's changes that are still in force, oldest first. */
  readonly outstanding: readonly OutstandingChangeView[];
  /** Actions of the last 24 hours, newest first. */
  readonly lastActions: readonly LastAction[];
  /** The rules of the alerts that have fired since long before the agent started; absent if there is none. */
  readonly backgroundAlerts?: readonly string[];
  /** The patch rollout that is active or has just ended; absent if there is none. */
  readonly rollout?: RolloutView;
  /** What is full or within its notice, without charts; absent if nothing is. */
  readonly breaksNext?: readonly UpcomingFailure[];
  /** Absent if no language model is configured. */
  readonly modelUsage?: DailyLlmUsage;
}

export function overviewOf(
  api: SituationApi & Partial<Pick<AgentApi, 'entities' | 'investigator'>>,
  nowMs?: number,
  logLinesOf?: (id: IncidentId) => readonly NewLogLine[],
): Overview {
  const sources = situationSourcesOf(api, nowMs);
  const overview = buildOverview(sources.knowledge, sources.status, sources.nowMs, sources);
  const briefing = leadingBriefing(sources, overview.situation, logLinesOf);
  const workloads = overviewWorkloads(api, sources.status.applications);
  const modelUsage = api.investigator?.modelUsage(sources.nowMs);
  return {
    ...overview,
    ...(briefing && { briefing }),
    ...(workloads.length > 0 && { workloads }),
    ...(modelUsage && { modelUsage }),
  };
}

export function buildOverview(
  knowledge: Knowledge,
  status: AgentStatus | Rendered<AgentStatus>,
  nowMs: number,
  live: Pick<SituationSources, 'inventory' | 'series' | 'mayUse' | 'modelWordsOf'> = {},
): Overview {
  const holds = [...knowledge.holds].filter(([, hold]) => hold.untilMs > nowMs);
  const rollout = currentRolloutView(knowledge, nowMs);
  const shown = renderForDisplay({
    status,
    needsYou: itemsNeedingOperator(knowledge, nowMs),
    openIncidents: incidentsView(knowledge, nowMs, (incident) => incident.resolvedAtMs === null),
    holds: holds.map(([entity, { untilMs, why }]) => ({ entity, untilMs, why })),
    outstanding: outstandingView(knowledge, nowMs),
    lastActions: lastActions(knowledge, nowMs - lastActionsMs),
  });
  const breaksNext = whatBreaksNext(knowledge, { nowMs, inventory: live.inventory })
    .filter(isWithinNotice)
    .map((row) => ({ ...row, chart: null }));
  const standing = [...knowledge.alerts.values()].filter(
    ({ isBackground, endedAtMs, severity }) => isBackground && endedAtMs === null && severity !== 'info',
  );
  const namePrefix = sharedNamePrefix({ ...live, knowledge });
  return {
    ...shown,
    ...(namePrefix && { namePrefix: renderForDisplay(namePrefix) }),
    slis: shown.status.applications?.flatMap(({ slis }) => slis) ?? [],
    situation: buildSituation({ ...live, knowledge, status, nowMs }),
    ...(rollout && { rollout }),
    ...(standing.length > 0 && { backgroundAlerts: renderForDisplay([...new Set(standing.map(({ rule }) => rule))]) }),
    ...(breaksNext.length > 0 && { breaksNext }),
  };
}

export function lastActions(knowledge: Knowledge, sinceMs: number): LastAction[] {
  return actionsSince(knowledge, sinceMs).map(({ action, decision: { id, plan, outcome } }) => ({
    atMs: action.atMs,
    decisionId: id,
    ...(plan.incidentId !== noIncident && { incidentId: plan.incidentId }),
    does: formatAction(action.spec),
    ...(plan.undoes && action.purpose === 'apply' && { title: renderStatement(doneTitleOf(plan, [action.spec])) }),
    result: resultOf(action, outcome),
    ...(action.purpose === 'undo' ? { isUndo: true as const } : proofOf(outcome)),
  }));
}

/** Newest first. */
export const actionsSince = ({ decisions }: Knowledge, sinceMs: number): { action: Action; decision: Decision }[] =>
  [...decisions.values()]
    .flatMap((decision) =>
      [...decision.actions.values()].filter(standsByItself).map((action) => ({ action, decision })),
    )
    .filter(({ action }) => action.atMs >= sinceMs)
    .toSorted((a, b) => b.action.atMs - a.action.atMs);

/** A canary and the replicas that follow it are one change. */
const standsByItself = ({ experiment, stepId }: Action, index: number, all: readonly Action[]): boolean =>
  experiment?.stage !== 'canary' ||
  !all.slice(index + 1).some((later) => later.stepId === stepId && later.purpose === 'apply');

function proofOf(outcome: Outcome | null): Pick<LastAction, 'verifiedBy' | 'work' | 'workText'> {
  const { verifiedBy, work } = outcome ?? {};
  const counts = outcome && workText(outcome);
  return { ...(verifiedBy && { verifiedBy }), ...(work && { work }), ...(counts && { workText: counts }) };
}

function resultOf({ purpose, ok }: Action, outcome: Outcome | null): LastAction['result'] {
  if (outcome === null) return 'in-flight';
  if (purpose !== 'undo') return outcome.result;
  return ok === false || outcome.undone === 'undo-failed' ? 'failed' : 'succeeded';
}
