import { type ActionSpec, actionCatalogue } from '../../model/actions.ts';
import type { Cost } from '../../model/cost.ts';
import { type EntityRef, noIncident } from '../../model/entity.ts';
import type { Plan } from '../../model/plan.ts';
import { type Statement, stated } from '../../model/statement.ts';
import { activeSignals } from '../analyze/analyze.ts';
import { unhealthyInstances } from '../analyze/unhealthy.ts';
import { blastRadiusOf } from '../guard/blast-radius.ts';
import { footprintOf } from '../guard/footprint.ts';
import { pastActions } from '../knowledge/past-actions.ts';
import type { PastAction } from '../knowledge/track-record.ts';
import { inverseOf } from '../plan/bind-action.ts';
import { finishPlan, risks } from '../plan/propose.ts';
import type { Sight } from './sight.ts';

/** A change of one target's capacity that is wanted now. Rules of the policy know it as the playbook `capacity-NAME`. */
export interface Move {
  readonly name:
    | 'up'
    | 'down'
    | 'resize'
    | 'start-job'
    | 'empty-node'
    | 'park-node'
    | 'wake-node'
    | 'leave-node'
    | 'add-nodes'
    | 'reserve-nodes'
    | 'release-nodes'
    | 'drain-node'
    | 'remove-node'
    | 'replace-node'
    | 'discard-node'
    | 'reopen-node'
    | 'warm-up'
    | 'end-warm-up';
  readonly actions: readonly [ActionSpec, ...ActionSpec[]];
  /** What the decision is about, where that is less than the first action's target. */
  readonly about?: EntityRef;
  readonly why: Statement;
  /** Conditions that hold once it is done. */
  readonly expect: readonly string[];
  readonly costPerHour?: Cost;
  /** It rests on what a server said that we query. */
  readonly isQueried?: boolean;
}

/** A move as the next decision would have it. */
export function planOf({ agent, topology, nowMs }: Sight, move: Move): Plan {
  const { name, actions, why, expect, costPerHour, isQueried } = move;
  const { inventory } = topology;
  const steps = actions.map((action) => {
    const { undo, reason: undoReason } = inverseOf(action, topology);
    return { id: action.name.split('.')[1]!, action, timeoutMs: 300_000, predict: null, undo, undoReason };
  });
  const unhealthy = unhealthyInstances(inventory, activeSignals(agent.analysis));
  return finishPlan(
    {
      type: 'plan',
      incidentId: noIncident,
      atMs: nowMs,
      playbook: `capacity-${name}`,
      cause: { kind: 'planned-capacity', entity: move.about ?? actions[0].target, confidence: 1, signals: 0 },
      summary: stated('about', { what: stated('action', { spec: actions[0] }), why }),
      steps,
      checks: [],
      // New limits are a rollout, and a member that has too little shows it only after a while.
      verification:
        name === 'resize'
          ? { afterMs: 60_000, withinMs: 1_800_000, expect }
          : { afterMs: 0, withinMs: 180_000, expect },
      cooldownMs: 0,
      risk: risks.findLast((risk) => actions.some((action) => actionCatalogue[action.name].risk === risk))!,
      blastRadius: blastRadiusOf(actions, { inventory, unhealthyInstances: unhealthy }),
      footprint: footprintOf(actions, inventory),
      rehearsal: { status: 'none', why: stated('scored-not-rehearsed') },
      origin: 'rules',
      ...(costPerHour && { costPerHour }),
      ...(isQueried && { trust: 'queried' }),
    },
    `D-${agent.knowledge.lastDecisionNumber + 1}`,
    1,
  );
}

/** What the agent and people have done to an entity, oldest first. */
export function doneTo({ agent, nowMs }: Sight, entity: EntityRef): PastAction[] {
  return pastActions(agent.knowledge, nowMs).filter(
    ({ target }) => target.id === entity.id && target.kind === entity.kind,
  );
}
