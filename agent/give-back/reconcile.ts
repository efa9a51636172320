import { settingsOf, withReplicas } from '../../model/actions.ts';
import { lastingChangeOf, type OutstandingChange } from '../../model/changes/outstanding-change.ts';
import type { ChangeTrait } from '../../model/changes/recorded-change.ts';
import { isSameEntity } from '../../model/entity.ts';
import { phrase } from '../../model/messages/language.ts';
import type { ControlRecord } from '../../model/record.ts';
import { templated } from '../../model/statement.ts';
import { hourMs, minuteMs } from '../../model/time.ts';
import { changeKeyOf, setSameValue } from '../knowledge/outstanding.ts';
import { isInInventory, pullRequestOf } from '../monitor/inventory-index.ts';
import { isSourceSilent } from '../monitor/monitor.ts';
import { type ChangeWatch, changeControlRecord, type GiveBackContext } from './state.ts';

/** An inventory shows an action if it was taken this long after the answer. */
const settleMs = 10_000;
const goneAfterMs = hourMs;
/** These change only through a deploy, whereas limits and replicas can also be set in place. */
const deployTraits: readonly ChangeTrait[] = ['version', 'program', 'setting'];

/** The running plan that sets the value of a change, if any. */
export const runningPlanOn = ({ agent }: GiveBackContext, { key }: OutstandingChange) =>
  agent.executions.plans().find(({ steps }) => steps.some(({ action }) => changeKeyOf(action) === key));

/** Compares a change with the cluster, and returns the record that ends or corrects it. */
export function reconcileChange(
  context: GiveBackContext,
  change: OutstandingChange,
  watch: ChangeWatch,
): ControlRecord | null {
  const { agent, topology, nowMs } = context;
  const { monitor } = agent;
  const { spec, changedAtMs } = change;
  const end = (template: string) =>
    changeControlRecord('change-ended', change, nowMs, templated(template, spec.target.id));
  if (nowMs - changedAtMs >= (settingsOf(spec).block?.forMs ?? Number.POSITIVE_INFINITY))
    return end(phrase('the change of {0} has expired'));
  const drift = driftOf(context, change);
  if (drift === 'declared') return end(phrase('the source of {0} now has the change'));
  if (lastingChangeOf(spec) === undefined && drift !== undefined)
    return drift === 'pending' ? null : end(phrase('{0} no longer has the value that the agent set'));
  if (drift === undefined && wasDeployedSince(context, change))
    return end(phrase('{0} has been deployed again since the repair'));
  if (!isInInventory(spec.target, topology.inventory)) {
    // The owner may not have answered since the agent started.
    const listers = monitor.integrations.filter(
      ({ name, owns }) => monitor.rawParts.has(name) || owns.includes(spec.target.kind),
    );
    if (listers.some(({ name }) => isSourceSilent(monitor, name, nowMs))) watch.listedAtMs = nowMs;
    return nowMs - watch.listedAtMs < goneAfterMs ? null : end(phrase('{0} no longer exists'));
  }
  watch.listedAtMs = nowMs;
  const running = runningPlanOn(context, change);
  if (running?.kind === 'give-back') return null;
  if (wasSetByOthers(context, change)) return end(phrase('{0} was changed outside the agent'));
  if (nowMs - monitor.dataAgeMs(nowMs, [spec.target]) < changedAtMs + settleMs) return null;
  const isUnreachable =
    (spec.target.kind === 'node' ? topology.nodes : topology.instances).get(spec.target.id)?.state === 'unknown';
  if (isUnreachable || mayBeInForce(context, change)) {
    watch.inForceAtMs = nowMs;
    return null;
  }
  // Other values come from separate, slower reads, which may fail once or be missing just after a start.
  if (change.class !== 'cordon' && change.class !== 'replicas' && nowMs - watch.inForceAtMs < minuteMs) return null;
  return (
    partlyGranted(context, change) ?? (running ? null : end(phrase('{0} no longer has the value that the agent set')))
  );
}

/** What the integration reports about the last action that set the change. */
function driftOf({ agent, topology }: GiveBackContext, { source, spec, decisionIds }: OutstandingChange) {
  if (source === undefined) return undefined;
  const last = decisionIds
    .flatMap((id) => [...(agent.knowledge.decisions.get(id)?.actions.values() ?? [])])
    .findLast(
      (action) =>
        action.state !== 'refused' && action.spec.name === spec.name && isSameEntity(action.spec.target, spec.target),
    );
  return topology.inventory.drifts?.findLast(({ actionId }) => actionId === last?.id)?.state;
}

/** Where the integration cannot compare a repair with its source, the owner's next deploy has either kept or undone it. */
function wasDeployedSince(
  { topology }: GiveBackContext,
  { class: kind, source, spec, changedAtMs }: OutstandingChange,
) {
  if (kind !== 'manual' || source?.reverts !== 'at-deploy') return false;
  return (topology.inventory.recordedChanges ?? []).some(
    ({ isOwn, atMs, entity, traits }) =>
      !isOwn &&
      atMs > changedAtMs &&
      isSameEntity(entity, spec.target) &&
      traits.some((trait) => deployTraits.includes(trait)),
  );
}

function mayBeInForce({ topology }: GiveBackContext, { spec }: OutstandingChange): boolean {
  const { version } = settingsOf(spec);
  if (version !== undefined) return topology.workloads.get(spec.target.id)?.version === version;
  return lastingChangeOf(spec)?.isInForce?.(spec.target.id, topology, spec.params) !== false;
}

/** The inventory misses a cordon that was lifted and set again between two polls, but events do not. */
function wasSetByOthers({ agent, topology }: GiveBackContext, { spec, changedAtMs }: OutstandingChange): boolean {
  const { endEvent, per, wasSetByOperator } = lastingChangeOf(spec) ?? {};
  if (wasSetByOperator?.(spec.target.id, topology)) return true;
  return agent.monitor.events.some(
    ({ name, entity, observedAtMs, attributes }) =>
      observedAtMs > changedAtMs &&
      isSameEntity(entity, spec.target) &&
      (name === endEvent || (name === 'person.acted' && !per && setSameValue(`${attributes.action}`, spec.name))),
  );
}

/** An engine that is short of capacity may add fewer replicas than it was asked for. */
function partlyGranted({ topology, nowMs }: GiveBackContext, change: OutstandingChange): ControlRecord | null {
  const { spec, restore, changedAtMs, decisionIds, givenBackAtMs } = change;
  if (change.class !== 'replicas' || restore === null || givenBackAtMs !== null) return null;
  if (nowMs - changedAtMs > minuteMs || pullRequestOf(decisionIds.at(-1)!, topology.inventory) !== null) return null;
  const { desired, autoscaler } = topology.workloads.get(spec.target.id)!;
  if (autoscaler || desired <= settingsOf(restore).replicas! || desired >= settingsOf(spec).replicas!) return null;
  const why = templated(phrase('the engine scaled {0} only to {1}'), spec.target.id, desired);
  return changeControlRecord('change-reviewed', change, nowMs, why, { spec: withReplicas(spec, desired) });
}
