import { appliedStepsOf } from '../../agent/knowledge/attempts.ts';
import { workloadsBehind } from '../../agent/knowledge/briefing/work-impacts.ts';
import { formatEngineObjectRef } from '../../model/conditions/condition.ts';
import { isSameEntity } from '../../model/entity.ts';
import { phrase, term, translated } from '../../model/messages/language.ts';
import { renderForDisplay } from '../../model/messages/render.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import type { WorkChart } from '../../model/telemetry/application-work.ts';
import type { SliState } from '../../model/telemetry/sli.ts';
import { minuteMs } from '../../model/time.ts';
import { workText } from '../outcome-reason.ts';
import { completedActionText } from '../short-descriptions.ts';
import type { SituationSources } from '../situation/sources.ts';
import { sliCountsText } from './text.ts';
import { shortNamer } from './workloads.ts';

export interface WorkMark {
  /** A `change` is somebody else's. The agent's `action` is a `repair` once good work has confirmed it. */
  readonly kind: 'change' | 'action' | 'repair';
  readonly atMs: number;
  readonly text: string;
}

export const markLabels = { change: phrase('change'), action: phrase('action'), repair: phrase('repair') } as const;

const unitLabels = { requests: phrase('requests'), jobs: phrase('jobs'), probes: phrase('probes') } as const;

/** What a first screen draws of one application. All texts are escaped. */
export interface WorkPanel {
  readonly rows: readonly {
    readonly title: string;
    readonly state: SliState;
    readonly text: string;
    readonly chart: WorkChart;
  }[];
  /** Within the time of its charts, oldest first. */
  readonly marks: readonly WorkMark[];
}

export function workPanels(sources: SituationSources): WorkPanel[] {
  return (sources.status?.applications ?? []).flatMap(({ name, workloadIds, slis, charts = [] }) => {
    const [first] = charts;
    if (first === undefined) return [];
    const rows = charts.flatMap((chart) =>
      slis
        .filter(({ id }) => id === chart.sliId)
        .map((sli) => ({
          title: `${name} ${translated(unitLabels[sli.unit])}`,
          state: sli.state,
          text: `${shortNamer([name])(sli.workloadId)}: ${sliCountsText(sli)}`,
          chart,
        })),
    );
    return renderForDisplay<WorkPanel>({ rows, marks: marksOf(sources, workloadIds, first.fromMs) });
  });
}

function marksOf(
  { knowledge, inventory, nowMs }: SituationSources,
  workloadIds: readonly string[],
  fromMs: number,
): WorkMark[] {
  const isShown = (atMs: number) => atMs > fromMs && atMs <= nowMs;
  const reaches = (ids: readonly string[]) => ids.some((id) => workloadIds.includes(id));
  const seen = [...knowledge.changesMade.values()].filter(
    ({ atMs, entity }) => isShown(atMs) && reaches(workloadsBehind(inventory, entity)),
  );
  // The history also has the objects that are no workload.
  const recorded = (inventory?.recordedChanges ?? []).filter(
    (change) =>
      !change.isOwn &&
      isShown(change.atMs) &&
      reaches(change.workloadIds) &&
      !seen.some(({ entity, atMs }) => isSameEntity(entity, change.entity) && Math.abs(atMs - change.atMs) < minuteMs),
  );
  const own = [...knowledge.decisions.values()].flatMap((decision): WorkMark[] => {
    const { plan, outcome } = decision;
    const [first] = (outcome?.atMs ?? nowMs) > fromMs ? appliedStepsOf(decision) : [];
    if (first === undefined || !isShown(first.atMs)) return [];
    if (!reaches([...plan.blastRadius.workloads, ...workloadsBehind(inventory, first.spec.target)])) return [];
    const text = [completedActionText(first.spec), outcome && workText(outcome)].filter(Boolean).join('; ');
    return [{ kind: outcome?.verifiedBy === 'work' ? 'repair' : 'action', atMs: first.atMs, text }];
  });
  const changes = [
    ...seen.map(({ atMs, what }) => ({ atMs, text: renderStatement(what) })),
    ...recorded.map(({ atMs, object, verb }) => ({ atMs, text: `${formatEngineObjectRef(object)}: ${term(verb)}` })),
  ];
  return [...changes.map((change): WorkMark => ({ kind: 'change', ...change })), ...own].sort(
    (a, b) => a.atMs - b.atMs,
  );
}
