import type { ActionName } from '../../model/actions.ts';
import { entityKey } from '../../model/entity.ts';
import type { OutcomeResult } from '../../model/outcome.ts';
import type { ControlRecord } from '../../model/record.ts';
import type { Statement } from '../../model/statement.ts';
import type { Decision, Knowledge } from './knowledge.ts';

type Deed = Extract<Statement, { code: 'changed-by-person' }>['values']['did'];

/** What an engine tells of somebody who does by hand what an action does. */
const deedsOf: Readonly<Partial<Record<ActionName, readonly Deed[]>>> = {
  'instance.restart': ['restart', 'start'],
  'instance.start': ['start', 'restart'],
  'instance.stop': ['stop'],
  'workload.scale': ['scale'],
  'workload.set-resources': ['settings'],
  'workload.rollback': ['version'],
};

/** An incident that is over this soon after a change was ended by it, as far as anybody can tell, ms. */
const helpsWithinMs = 15 * 60_000;

/**
 * The decision whose plan a person carried out by hand: it stood unanswered or refused when they did to its target what it wanted
 * to do. Null where they had an idea of their own.
 */
export function proposalDoneBy(
  { entity, atMs, why }: ControlRecord,
  { decisions, incidents }: Knowledge,
): Decision | null {
  if (entity === null || typeof why === 'string' || why.code !== 'changed-by-person') return null;
  const { did } = why.values;
  const isIt = ({ plan, actions }: Decision) =>
    plan.proposal === undefined &&
    actions.size === 0 &&
    plan.atMs <= atMs &&
    (incidents.get(plan.incidentId)?.resolvedAtMs ?? Number.POSITIVE_INFINITY) >= atMs &&
    plan.steps.some(
      ({ action }) => entityKey(action.target) === entityKey(entity) && deedsOf[action.name]?.includes(did),
    );
  return [...decisions.values()].findLast(isIt) ?? null;
}

/** Whether it ended the incident; null while that is open. */
export function outcomeByHand({ plan }: Decision, atMs: number, { incidents }: Knowledge): OutcomeResult | null {
  const { resolvedAtMs = null, resolution } = incidents.get(plan.incidentId) ?? {};
  // Closing an incident that has not recovered says nothing of what was done.
  if (resolvedAtMs === null || resolution === 'accepted' || resolution === 'removed') return null;
  return resolvedAtMs - atMs <= helpsWithinMs ? 'succeeded' : 'failed';
}

/** The rule under which it would have gone: the one that asked, before one that let it pass. */
export function ruleBehind({ verdict }: Decision): string | null {
  const rules = verdict?.checks.filter(({ name }) => name.startsWith('rule.')) ?? [];
  return (rules.find(({ ok }) => !ok) ?? rules[0])?.name.slice('rule.'.length) ?? null;
}
