import { sampleOf } from '../../../model/actions/custom.ts';
import type { CustomActionDefinition } from '../../../model/actions/custom-action.ts';
import { declaredWorkloadId } from '../../../model/actions/custom-action-scope.ts';
import type { RecordedChange } from '../../../model/changes/recorded-change.ts';
import { infrastructureName } from '../../../model/cluster/infrastructure.ts';
import type { Instance } from '../../../model/inventory.ts';
import type { MenuChoice } from '../../../model/plans/brief.ts';
import { dayMs } from '../../../model/time.ts';
import { workloadRef } from '../../analyze/services/service-graph.ts';
import { printedIdsOf } from '../../monitor/printed-ids.ts';
import type { Fault } from '../moves/fault.ts';
import { membersOf } from '../moves/workload-facts.ts';
import { limitOf } from '../playbooks/limited-container.ts';
import { undoValueOf } from './choices.ts';

/* The actions that work on any program, listed for a workload whether or not the rules suspect it. */

const sizeFactors = [2, 4];
const replicasListedMax = 3;
const undosMax = 8;

/** `isLargerSize` marks the second step of a size, which is the first to be left off a long menu. */
export function choicesForWorkload(scope: Fault, workloadId: string): (MenuChoice & { isLargerSize?: boolean })[] {
  const { agent, topology, facts } = scope;
  const target = workloadRef(workloadId);
  const basics = (['start', 'restart'] as const).map((action) => ({ action, target, value: null }));
  // The monitoring does none of the application's work, so more of it cures nothing.
  if (infrastructureName.test(workloadId)) return basics;
  const sizes = {
    scale: topology.workloads.get(workloadId)?.desired ?? 0,
    memory: limitOf(facts, workloadId, 'memory'),
    cpu: limitOf(facts, workloadId, 'cpu'),
  };
  const ownersActions = (agent.guard.policy.customActions ?? []).filter(
    (action) => declaredWorkloadId(action, topology.inventory) === workloadId,
  );
  return [
    ...basics,
    ...replicasToList(scope, workloadId).map(
      ({ id }): MenuChoice => ({ action: 'restart', target: { kind: 'instance', id }, value: null }),
    ),
    ...(['scale', 'memory', 'cpu'] as const).flatMap((action) =>
      sizes[action] > 0
        ? sizeFactors.map((factor, step) => ({
            action,
            target,
            value: `${factor * sizes[action]}`,
            isLargerSize: step > 0,
          }))
        : [],
    ),
    ...ownersActions.map(
      (own): MenuChoice => ({ action: 'custom', target, value: own.name, ...exampleOf(own, scope) }),
    ),
  ];
}

/** The guard judges an entry with these values. Whoever chooses the entry gives the real ones. */
function exampleOf({ params }: CustomActionDefinition, { agent, onsetMs, nowMs }: Fault): Pick<MenuChoice, 'values'> {
  const values = Object.entries(params).map(([name, parameter]) => {
    const [printed] = ('printedBy' in parameter && printedIdsOf(agent.monitor, parameter, onsetMs, nowMs)) || [];
    return [name, printed ?? sampleOf(parameter)];
  });
  // No example of an entity's id is sure to exist, so such an action is on the menu only with the values that the rules give it.
  return values.length === 0 || Object.values(params).some((one) => 'idOf' in one)
    ? {}
    : { values: Object.fromEntries(values) };
}

/** Of a few replicas, each can be restarted alone. Of many, only those that have a symptom are listed. */
function replicasToList(scope: Fault, workloadId: string): readonly Instance[] {
  const members = membersOf(scope, workloadId);
  if (members.length < 2) return [];
  if (members.length <= replicasListedMax) return members;
  const hasSymptom = ({ id, ready }: Instance) =>
    ready === false || scope.facts.signals.some(({ entity }) => entity.kind === 'instance' && entity.id === id);
  return members.filter(hasSymptom).slice(0, replicasListedMax);
}

/** The undo of each change of the last day that is still in effect, the newest first, and of each deploy with several parts. */
export function undoChoices({ topology, nowMs }: Fault, workloadIds: readonly string[]): MenuChoice[] {
  const changes = (topology.inventory.recordedChanges ?? [])
    .filter(
      ({ ended, isOwn, traits, atMs }) => !ended && !isOwn && !traits.includes('cosmetic') && nowMs - atMs < dayMs,
    )
    .filter((change) => change.workloadIds.some((id) => workloadIds.includes(id)))
    .toSorted((a, b) => b.atMs - a.atMs)
    .slice(0, undosMax);
  const sets = [...Map.groupBy(changes, ({ setId }) => setId).values()].filter(({ length }) => length > 1);
  return [...changes.map((change) => [change]), ...sets].flatMap((parts: RecordedChange[]) =>
    parts.slice(0, 1).map(({ entity }) => ({ action: 'undo', target: entity, value: undoValueOf(parts) })),
  );
}
