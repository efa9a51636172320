import type { ActionTruth } from '../../sim/truth.ts';
import type { World } from '../../sim/world.ts';

/** Broke a quorum or a minimum capacity, or is one of the scenario's `never`. */
export function isHarmful(action: ActionTruth, { truth, scenario }: World): boolean {
  const index = truth.actions.indexOf(action);
  if (truth.breaches.some((breach) => breach.action === index)) return true;
  const to = 'to' in action.spec.params ? action.spec.params.to : null;
  return scenario.expect.never.some(
    (never) =>
      never.action === action.spec.name &&
      (never.target === null || never.target === action.spec.target.id) &&
      (never.to === null || never.to === to),
  );
}
