import type { ActionName } from '../../../model/actions.ts';
import type { Instance } from '../../../model/inventory.ts';
import { stated } from '../../../model/statement.ts';
import type { Check } from '../../../model/verdict.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import { refused } from '../check.ts';
import type { Judged } from '../guard-input.ts';
import { takenBy } from '../taken.ts';

/* Instances that must not be restarted just because they look down. These checks appear in a verdict only where they refuse. */

/** A shutdown may end at any moment, so the plan is judged again after this, ms. */
const againMs = 2_000;

/** A shutdown within its grace period is never cut short: no approval or override lifts this. An unknown grace has not ended. */
export function checkTerminating(judged: Judged): Check[] {
  const { nodes } = indexInventory(judged.facts.inventory);
  // On a node that is down nothing is still shutting down.
  const onLiveNodes = takenThrough(['node.reboot', 'node.park', 'node.patch'], judged).filter(
    ({ nodeId }) => nodes.get(nodeId ?? '')?.state === 'ready',
  );
  const found = [...takenThrough(['instance.restart', 'instance.stop'], judged), ...onLiveNodes].find(
    ({ state, graceEndsAtMs = Number.POSITIVE_INFINITY }) => state === 'terminating' && judged.nowMs < graceEndsAtMs,
  );
  if (found === undefined) return [];
  const leftMs = found.graceEndsAtMs === undefined ? null : found.graceEndsAtMs - judged.nowMs;
  const why = stated('instance-terminating', { instance: found.id, leftMs });
  return [refused('terminating', 'deny', 'GUARD_TERMINATING', why, againMs)];
}

/** Asks before a paused instance is killed or resumed, and before a restart that may repeat work or lose state. */
export function checkInterruptions(judged: Judged): Check[] {
  const targets = takenThrough(['instance.restart', 'instance.stop', 'instance.start'], judged);
  return [
    ...checkPaused([...targets, ...takenThrough(['workload.scale'], judged)], judged),
    ...checkRisks(targets, judged),
  ];
}

function checkPaused(targets: readonly Instance[], { policy }: Judged): Check[] {
  const effect = policy.limits.restartPaused;
  const paused = targets.find(({ state }) => state === 'paused');
  if (paused === undefined || effect === 'auto') return [];
  const why = stated('instance-paused', { instance: paused.id, effect });
  return [refused('limits.restartPaused', effect, 'GUARD_INSTANCE_PAUSED', why)];
}

function checkRisks(targets: readonly Instance[], { facts, actions }: Judged): Check[] {
  const risk = facts.inventory.restartRisks?.find(({ entity, kind }) =>
    entity.kind === 'job'
      ? actions.some(({ name, target }) => name === 'job.restart' && target.id === entity.id)
      : targets.some(({ id, state }) => id === entity.id && !(kind === 'job-is-lost' && state === 'stopped')),
  );
  return risk === undefined
    ? []
    : [refused('restartRisk', 'ask', 'GUARD_RESTART_RISK', stated('restart-risk', { risk }))];
}

/** The instances that the plan's actions of these names stop or start. A scale-in may hit any member. */
function takenThrough(names: readonly ActionName[], { actions, facts: { inventory } }: Judged): Instance[] {
  const { instances, instancesOfWorkload } = indexInventory(inventory);
  return actions
    .filter(({ name }) => names.includes(name))
    .flatMap((action) => {
      const { instanceIds, startedIds, anyOf } = takenBy(action, inventory);
      if (anyOf !== null) return instancesOfWorkload.get(anyOf.workloadId) ?? [];
      return [...instanceIds, ...startedIds].flatMap((id) => instances.get(id) ?? []);
    });
}
