import type { EntityRef } from '../../../model/entity.ts';
import { phrase } from '../../../model/messages/language.ts';
import { steadyMsMin } from '../../../model/outcome.ts';
import { type KeptFact, keptFactKey } from '../../../model/plans/plan-evidence.ts';
import { type ControlRecord, createControlRecord } from '../../../model/record.ts';
import { templated } from '../../../model/statement.ts';
import { minuteMs } from '../../../model/time.ts';
import { workloadRef } from '../../analyze/services/service-graph.ts';
import { isRollout } from '../../analyze/services/symptoms.ts';
import { mentionsMigration } from '../../monitor/activity.ts';
import type { AgentStateForGuard } from '../guard.ts';
import { readsEvidence } from '../rules.ts';
import { sawHappen } from './evidence-case.ts';
import { effectAtMsOf } from './undone-changes.ts';

/* The monitor forgets everything when the agent restarts. What the table must not forget is written to the journal here. */

/** A sign that repeats is journalled once in this time, and its record stands for all of it. */
const signStandsForMs = 5 * minuteMs;
/** A release that does not become ready has shown how it starts after this time. */
const startTakesMs = 2 * minuteMs;

const texts: Readonly<Record<KeptFact['kind'], string>> = {
  'migration-log': phrase('the log of {0} mentions a migration'),
  'unlisted-migration-log': phrase('the log of {0} mentions a migration'),
  'migration-name': phrase('{0} may run a migration'),
  'lost-dependency': phrase('it depended on {0}, which is gone'),
  'watched-start': phrase('the agent has watched {0} start after a change'),
};

interface Sighting {
  readonly fact: KeptFact;
  readonly entity: EntityRef;
  readonly atMs: number;
}

/** The records of the facts that the journal does not hold yet. */
export function factsToKeep(agent: AgentStateForGuard, nowMs: number): ControlRecord[] {
  const records = new Map<string, ControlRecord>();
  for (const { fact, entity, atMs } of [...signsSeen(agent), ...startsWatched(agent, nowMs)]) {
    const key = keptFactKey(fact);
    if (atMs <= ((records.get(key) ?? agent.knowledge.keptFacts.get(key))?.untilMs ?? -Infinity)) continue;
    const record = createControlRecord('fact-kept', nowMs, templated(texts[fact.kind], fact.id));
    records.set(key, { ...record, entity, fact, untilMs: atMs + signStandsForMs });
  }
  return [...records.values()];
}

function* signsSeen({ monitor, guard }: AgentStateForGuard): Generator<Sighting> {
  const { migratedAtMs, unlistedMigration } = monitor.activity;
  for (const [key, atMs] of migratedAtMs) {
    const id = key.slice('workload/'.length);
    yield { fact: { kind: 'migration-log', id }, entity: workloadRef(id), atMs };
  }
  if (unlistedMigration) {
    const { id, atMs } = unlistedMigration;
    yield { fact: { kind: 'unlisted-migration-log', id }, entity: { kind: 'instance', id }, atMs };
  }
  for (const event of monitor.events)
    if (!guard.eventsChecked.has(event) && mentionsMigration(event.entity.id))
      yield { fact: { kind: 'migration-name', id: event.entity.id }, entity: event.entity, atMs: event.observedAtMs };
  for (const { callerId, calleeId: id, atMs } of guard.replicas.lostCalls)
    yield { fact: { kind: 'lost-dependency', id, callerId }, entity: workloadRef(callerId), atMs };
}

/** The changes after which this process has seen a workload start. Only a policy that acts on evidence needs them. */
function startsWatched({ monitor, guard }: AgentStateForGuard, nowMs: number): Sighting[] {
  const sinceMs = monitor.beganAtMs;
  if (sinceMs === null || !readsEvidence(guard.policy)) return [];
  const changes = [
    ...monitor.events
      .filter((event) => isRollout(event) && event.entity.kind === 'workload')
      .map(({ entity, observedAtMs: atMs }) => ({ workloadIds: [entity.id], atMs })),
    ...(monitor.inventory?.recordedChanges ?? []).map((change) => ({ ...change, atMs: effectAtMsOf(change) })),
  ];
  const hasStarted = (id: string, atMs: number): boolean => {
    const ready = guard.replicas.readySpans.get(id)?.at(-1);
    const hasSettled = ready && ready.fromMs >= atMs && Math.min(ready.toMs, nowMs) - ready.fromMs >= steadyMsMin;
    return hasSettled || nowMs - atMs >= startTakesMs;
  };
  return changes
    .filter(({ atMs }) => sawHappen(monitor, atMs) && nowMs - atMs < signStandsForMs)
    .flatMap(({ workloadIds, atMs }) =>
      workloadIds
        .filter((id) => hasStarted(id, atMs))
        .map(
          (id): Sighting => ({
            fact: { kind: 'watched-start', id, changedAtMs: atMs, sinceMs },
            entity: workloadRef(id),
            atMs,
          }),
        ),
    );
}
