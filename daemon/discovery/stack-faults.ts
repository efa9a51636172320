import { scanProgramConditions } from '../../agent/analyze/programs/conditions.ts';
import { taskBacklogMin } from '../../agent/analyze/services/symptoms.ts';
import type { Condition } from '../../model/conditions/condition.ts';
import { scanCondition } from '../../model/conditions/scan-condition.ts';
import { entityKey } from '../../model/entity.ts';
import { phrase } from '../../model/messages/language.ts';
import { templated } from '../../model/statement.ts';
import { sanitizeConditions } from '../sanitize-conditions.ts';
import { type JoinedScans, serviceIdOf } from './join-scans.ts';
import { nameCulprits } from './name-culprits.ts';
import type { Stack, StackQueue } from './stack.ts';

/** The faults that each source found, and those that only the joined sources show; worst first. */
export function stackFaults(joined: JoinedScans, stack: Stack): Condition[] {
  const reported = joined.sources.flatMap(({ integration, result: { conditions, metrics, logs } }) => {
    if (metrics) return redacted(conditions.map((condition) => ofService(joined, condition)));
    // An engine's own diagnosis redacts what it quotes.
    const isDeclared = ({ type }: Condition) => integration.conditions?.some(({ id }) => id === type);
    return conditions.flatMap((condition) => (!logs || isDeclared(condition) ? condition : redacted([condition])));
  });
  const ofPrograms = programFaults(joined);
  const explained = new Set(
    ofPrograms.flatMap(({ entity, explains, program }) => (program ? [entity, ...explains] : [])).map(entityKey),
  );
  const kept = reported.filter(({ type, entity }) => type !== 'errors-logged' || !explained.has(entityKey(entity)));
  const isRepeated = ({ type, entity }: Condition) =>
    kept.some((other) => other.type === type && other.entity.id === entity.id);
  const all = [
    ...ofPrograms.filter((condition) => !isRepeated(condition)),
    ...kept,
    ...redacted(stack.queues.flatMap(backlogOf)),
  ];
  const instances = joined.monitor.observedInventory?.instances ?? [];
  const named = nameCulprits(withCrashLoopsFolded(all, joined), stack, instances);
  return named.sort((a, b) => (a.severity ?? 3) - (b.severity ?? 3));
}

/** A crash loop is evidence for the fault that a profile finds in its workload, not a second finding. */
function withCrashLoopsFolded(all: readonly Condition[], { monitor }: JoinedScans): Condition[] {
  const causeOf = ({ type, entity }: Condition) => {
    if (type !== 'crash-loop' || entity.kind !== 'instance') return undefined;
    const workloadId = monitor.observedInventory?.instances.find(({ id }) => id === entity.id)?.workloadId;
    return all.find((other) => other.program && other.entity.id === workloadId && other.severity !== 4);
  };
  const byCause = Map.groupBy(all, causeOf);
  return (byCause.get(undefined) ?? []).map((condition): Condition => {
    const loops = byCause.get(condition);
    if (loops === undefined) return condition;
    const exits = loops.map(({ object, summary }) => templated('{0}: {1}', object.name, summary));
    const evidence = [...exits, ...(loops[0]?.evidence ?? []), ...condition.evidence];
    return { ...condition, evidence, severity: condition.severity === 1 ? 1 : 2 };
  });
}

/** Plays the logs back as an agent would have received them. */
function programFaults({ monitor, logs, nowMs }: JoinedScans): Condition[] {
  for (const line of logs.toSorted((a, b) => a.observedAtMs - b.observedAtMs))
    monitor.programs.observe(line, monitor.observedInventory, line.observedAtMs, nowMs);
  return scanProgramConditions(monitor, nowMs);
}

const redacted = (conditions: readonly Condition[]) => sanitizeConditions(conditions).conditions;

/** Names the service in place of the scrape job. */
function ofService(joined: JoinedScans, condition: Condition): Condition {
  if (condition.entity.kind !== 'workload') return condition;
  const id = serviceIdOf(joined, condition.entity.id);
  return { ...condition, entity: { kind: 'workload', id }, object: { ...condition.object, name: id } };
}

function backlogOf({ id, depths, consumers, queries }: StackQueue): Condition | [] {
  const [first = 0] = depths;
  const [before = 0, last = 0] = depths.slice(-2);
  // One high reading is a burst, and a list that nothing consumes may be meant to stay.
  const grows = last >= before && last - first >= Math.max(taskBacklogMin, first / 10);
  const neverFalls = consumers.length > 0 && depths.every((depth, index) => depth >= (depths[index - 1] ?? 0));
  if (Math.min(before, last) < taskBacklogMin || !(grows || neverFalls)) return [];
  return scanCondition(
    'queue-backlog',
    { kind: 'queue', id },
    {
      summary: templated(phrase('{0} messages wait, and the queue is not draining'), last),
      evidence: [templated(phrase('{0} over the last minute: {1}'), queries.depth, depths.join(', '))],
      fix: {
        text: templated(
          phrase(
            'Restart its consumers if they are idle. If they are busy, check what they wait for before adding more',
          ),
        ),
      },
      severity: last > first ? 2 : 3,
    },
  );
}
