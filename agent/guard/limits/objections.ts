import { entityKey } from '../../../model/entity.ts';
import type { Objection } from '../../../model/inventory.ts';
import { type Statement, stated } from '../../../model/statement.ts';
import type { Check } from '../../../model/verdict.ts';
import { indexInventory } from '../../monitor/inventory-index.ts';
import type { Silence } from '../../monitor/silences.ts';
import { passed, refused } from '../check.ts';
import type { Judged } from '../guard-input.ts';
import { takenBy } from '../taken.ts';
import { takesUnmatched } from './unmatched.ts';
import { isolatesUnserved } from './unserved.ts';

const name = 'objections';

/** A slow answer is no silence yet: for so long the agent waits by itself, ms. Then a person may know better. */
const patienceMs = 15_000;
/** When to ask a silent one again, ms. */
const againMs = 2_000;

/**
 * Integrations may object to taking away what runs, and one that does not answer, or whose members match no instance,
 * does so too. To starting what is dead nobody objects.
 */
export function checkObjections(judged: Judged): Check {
  const { facts, blast, nowMs, approval } = judged;
  const running = takenWhileRunning(judged);
  const onlyHandsOver = judged.actions.every(
    ({ name }) => name === 'instance.drain' || name === 'instance.decommission',
  );
  const objection = facts.inventory.objections?.find(
    ({ instanceId, code, of, exceptRollouts, exceptHandovers, onlyAgainst }) =>
      running.has(instanceId) &&
      (onlyAgainst === undefined || judged.actions.some(({ name }) => onlyAgainst.includes(name))) &&
      !(exceptRollouts && judged.oneByOne.has(instanceId)) &&
      !(code === 'NOT_REPEATABLE' && isolatesUnserved(judged, of.id)) &&
      !(exceptHandovers && onlyHandsOver),
  );
  if (objection !== undefined) return refused(name, 'deny', 'GUARD_OBJECTION', objected(objection));
  const unmatched = takesUnmatched(judged, running);
  if (unmatched !== null) return refused(name, 'deny', 'GUARD_OBJECTION', unmatched);
  const silence = facts.silences?.find((one) => mayKnow(one, blast.healthyInstances));
  if (silence === undefined) return passed(name, stated('no-objection'));
  const silentMs = nowMs - silence.sinceMs;
  const why = stated('source-unheard', { source: silence.by, silentMs });
  if (silentMs < patienceMs) return refused(name, 'deny', 'GUARD_OBJECTION', why, againMs);
  // An approver can only know better than a silence that had begun when they answered.
  if (approval?.state === 'approved' && approval.atMs < silence.sinceMs + patienceMs)
    return refused(name, 'deny', 'GUARD_OBJECTION', stated('approved-before-silence', { why }));
  return refused(name, 'ask', 'GUARD_OBJECTION', why);
}

function takenWhileRunning({ actions, blast, facts }: Judged): ReadonlySet<string> {
  const { instances, instancesOfWorkload } = indexInventory(facts.inventory);
  const taken = actions.map((action) => takenBy(action, facts.inventory));
  const named = taken.flatMap(({ instanceIds }) => instanceIds);
  // A scale-in may remove any instance of its workload.
  const exposed = taken.flatMap(({ anyOf }) => (anyOf && instancesOfWorkload.get(anyOf.workloadId)) ?? []);
  return new Set(
    [...named, ...exposed.map(({ id }) => id), ...blast.healthyInstances].filter(
      (id) => instances.get(id)?.state !== 'stopped',
    ),
  );
}

function mayKnow({ about }: Silence, instanceIds: readonly string[]): boolean {
  return instanceIds.some((id) => about === null || about.has(id));
}

function objected({
  by,
  instanceId,
  code,
  of,
  values,
  detail,
  waivedBy,
}: Objection & { readonly by: string }): Statement {
  const about = { source: by, instance: instanceId, of: entityKey(of) };
  return stated('objection', {
    ...about,
    objection: code,
    numbers: values,
    ...(detail && { detail }),
    ...(waivedBy && { waivedBy }),
  });
}
