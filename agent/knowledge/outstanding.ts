import type { Action } from '../../model/action.ts';
import { type ActionName, type ActionSpec, actionCatalogue, settingsOf } from '../../model/actions.ts';
import { lastingChangeOf, type OutstandingChange } from '../../model/changes/outstanding-change.ts';
import { type ActionId, type DecisionId, entityKey, isSameEntity } from '../../model/entity.ts';
import type { Outcome } from '../../model/outcome.ts';
import { isCapacityPlan, type Plan } from '../../model/plan.ts';
import type { ControlRecord } from '../../model/record.ts';
import { securityCauseIds } from '../../model/security/causes.ts';
import { isContainmentPlan } from '../../model/security/containment-kinds.ts';
import { hourMs } from '../../model/time.ts';

/** The part of `Knowledge` that holds the ledger of outstanding changes. */
export interface LedgerKnowledge {
  /** By `changeKeyOf`. An ended change stays for as long as the decision that made it. */
  readonly ledger: Map<string, OutstandingChange>;
}

interface LedgerDecision {
  readonly plan: Plan;
  readonly actions: ReadonlyMap<ActionId, Action>;
  readonly outcome: Outcome | null;
}

/** A change that is needed again within this time was given back too early. */
const setbackWithinMs = 6 * hourMs;

/** The agent's changes that are still in force, oldest first. */
export function outstandingChanges({ ledger }: LedgerKnowledge): OutstandingChange[] {
  return [...ledger.values()].filter(({ endedAtMs }) => endedAtMs === null).sort((a, b) => a.sinceMs - b.sinceMs);
}

/** An action and the action that ends it share a slot, which is named after the latter. */
const slots = new Map(
  Object.entries(actionCatalogue).flatMap(([name, { leaves, inverse }]) => {
    const slot = { name: leaves?.endedBy ?? inverse ?? name, per: leaves?.per };
    return leaves === undefined ? [] : [name, slot.name].map((one) => [one, slot] as const);
  }),
);

export const setSameValue = (one: string, other: ActionName): boolean =>
  slots.has(one) && slots.get(one)!.name === slots.get(other)?.name;

/** Identifies the value that an action sets or restores; null if it has no lasting effect. */
export function changeKeyOf({ name, target, params }: ActionSpec): string | null {
  const slot = slots.get(name);
  if (slot === undefined) return null;
  const part = slot.per === undefined ? [] : [(params as Record<string, unknown>)[slot.per]];
  const container = 'container' in params ? [params.container] : [];
  return [slot.name, entityKey(target), ...container, ...part].join(' ');
}

/** Updates the ledger with a record of a decision. */
export function rememberOutstanding(
  knowledge: LedgerKnowledge,
  decision: LedgerDecision,
  record: Plan | Action | Outcome,
): void {
  const { plan, actions } = decision;
  if (plan.kind === 'give-back') rememberGiveBack(knowledge, decision, record);
  else if (record.type === 'action' && record.state === 'answered') rememberAction(knowledge, plan, record);
  else if (record.type === 'outcome') {
    // A call without an answer may have taken effect. The inventory will show whether it did.
    const last = [...actions.values()].at(-1);
    if (
      last?.purpose === 'apply' &&
      ['intended', 'unknown'].includes(last.state) &&
      (lastingChangeOf(last.spec) ?? last.source)
    )
      rememberAction(knowledge, plan, last);
  }
}

const withDecision = ({ decisionIds }: OutstandingChange, id: DecisionId) => [...new Set([...decisionIds, id])];

function goesBeyond(spec: ActionSpec, restore: ActionSpec | null): boolean {
  const leaves = lastingChangeOf(spec);
  return leaves !== undefined && (restore === null || (leaves.exceeds?.(spec.params, restore.params) ?? true));
}

/** An action that also sets the values which it leaves alone and `other` sets. */
function completedBy(spec: ActionSpec, other: ActionSpec | null | undefined): ActionSpec {
  const params = other && lastingChangeOf(spec)?.completed?.(spec.params, other.params);
  return params ? ({ ...spec, params } as ActionSpec) : spec;
}

function rememberAction({ ledger }: LedgerKnowledge, plan: Plan, action: Action): void {
  const { atMs, purpose } = action;
  const key = changeKeyOf(action.spec);
  if (key === null) return void rememberDrift({ ledger }, plan, action);
  const last = ledger.get(key);
  const reopens =
    purpose === 'undo' && last?.endedAtMs === last?.changedAtMs && last?.decisionIds.at(-1) === plan.decisionId;
  const open = last?.endedAtMs === null || reopens ? last : undefined;
  const spec = completedBy(action.spec, open?.spec);
  // From here on, capacity planning owns the number.
  const isPlannedSize = isCapacityPlan(plan) && lastingChangeOf(spec)?.exceeds !== undefined;
  // A value below the owner's is not given back, so it is a drift like any other repair.
  const restore = open?.restore ? completedBy(open.restore, action.undo) : null;
  const declared = restore ?? action.undo;
  const isReduction =
    !isPlannedSize && !goesBeyond(spec, declared) && JSON.stringify(spec) !== JSON.stringify(declared);
  if ((isReduction && action.wasInForce === false) || purpose === 'undo') rememberDrift({ ledger }, plan, action);
  if (open !== undefined && (isPlannedSize || !goesBeyond(spec, restore))) {
    const decisionIds = withDecision(open, plan.decisionId);
    if (action.ok) ledger.set(key, { ...open, decisionIds, changedAtMs: atMs, endedAtMs: atMs });
  } else if (purpose !== 'apply') {
    if (open !== undefined && action.ok) ledger.set(key, { ...open, spec, changedAtMs: atMs, endedAtMs: null });
  } else if (open !== undefined && !wasRaisedByOthers(open, action)) {
    const { sinceMs, predatesLedger } = open;
    const kept = { spec, restore, sinceMs, predatesLedger, ...(open.class === 'containment' && { class: open.class }) };
    ledger.set(key, {
      ...changeBy(key, plan, action, open),
      ...kept,
      decisionIds: withDecision(open, plan.decisionId),
    });
  } else if (!isPlannedSize && goesBeyond(spec, action.undo) && !wasAlreadyInForce(plan, action)) {
    ledger.set(key, changeBy(key, plan, action, last));
  }
}

/** A repair such as a patch or a rollback is never given back. It is outstanding until its source has it. */
function rememberDrift({ ledger }: LedgerKnowledge, plan: Plan, action: Action): void {
  const key = `drift ${plan.decisionId} ${action.stepId}`;
  const open = ledger.get(key);
  if (action.purpose === 'undo' && action.ok && open !== undefined)
    ledger.set(key, { ...open, endedAtMs: action.atMs });
  else if (action.purpose === 'apply' && (action.source ?? lastingChangeOf(action.spec)) && open === undefined)
    ledger.set(key, { ...changeBy(key, plan, action, undefined), class: 'manual', predatesLedger: false });
}

/** The action found more replicas than the agent had left, so that count is the owner's. */
function wasRaisedByOthers({ spec }: OutstandingChange, { undo }: Action): boolean {
  return undo !== null && (settingsOf(undo).replicas ?? 0) > (settingsOf(spec).replicas ?? 0);
}

/** Draining a node that an operator has cordoned does not make the cordon the agent's. */
function wasAlreadyInForce({ footprint }: Plan, { wasInForce, spec }: Action): boolean {
  const revision = footprint.targets[entityKey(spec.target)] ?? '';
  return wasInForce ?? (lastingChangeOf(spec)!.class === 'cordon' && revision.endsWith(' cordoned'));
}

function changeBy(key: string, plan: Plan, action: Action, last: OutstandingChange | undefined): OutstandingChange {
  const { spec, atMs } = action;
  const leaves = lastingChangeOf(spec);
  const isSecurity = isContainmentPlan(plan) || securityCauseIds.some((id) => id === (plan.cause.kind as string));
  const ending = leaves?.endedBy && ({ name: leaves.endedBy, target: spec.target, params: {} } as ActionSpec);
  const isRecent = last !== undefined && atMs - (last.givenBackAtMs ?? last.endedAtMs ?? atMs) <= setbackWithinMs;
  return {
    key,
    class: isSecurity ? 'containment' : (leaves?.class ?? 'manual'),
    spec,
    restore: ending || action.undo,
    ...(action.source && { source: action.source }),
    sinceMs: atMs,
    changedAtMs: atMs,
    decisionIds: [plan.decisionId],
    incidentId: plan.incidentId,
    planKind: plan.kind,
    cause: { kind: plan.cause.kind, entity: plan.cause.entity },
    cooledDownAtMs: atMs + plan.cooldownMs,
    predatesLedger: action.wasInForce === undefined,
    setbacks: isRecent ? last.setbacks + Number(last.givenBackAtMs !== null) : 0,
    givenBackAtMs: null,
    endedAtMs: null,
  };
}

/** A give-back counts only at its outcome, because it may be undone, or be a pull request that is never merged. */
function rememberGiveBack(
  { ledger }: LedgerKnowledge,
  { plan, actions }: LedgerDecision,
  record: Plan | Action | Outcome,
): void {
  const { action: spec } = plan.steps[0]!;
  const open = ledger.get(changeKeyOf(spec) ?? '');
  if (open?.endedAtMs !== null || record.type === 'action') return;
  const update = (changed: Partial<OutstandingChange>) => void ledger.set(open.key, { ...open, ...changed });
  if (record.type === 'plan') {
    update({ decisionIds: withDecision(open, plan.decisionId) });
    return;
  }
  const { atMs, undone, why } = record;
  const wasApplied = actions.values().some(({ purpose, ok }) => purpose === 'apply' && ok === true);
  if (!wasApplied || undone === 'undone' || why.code === 'not-merged')
    update({ changedAtMs: atMs, givenBackAtMs: null, setbacks: open.setbacks + Math.sign(actions.size) });
  else
    update({
      changedAtMs: atMs,
      givenBackAtMs: atMs,
      ...(goesBeyond(spec, open.restore) ? { spec } : { endedAtMs: atMs }),
    });
}

/** Updates the ledger with what the agent found in the inventory, or with what an operator did. */
export function rememberChangeControl({ ledger }: LedgerKnowledge, record: ControlRecord): void {
  const { event, atMs, why, change, entity } = record;
  if (event === 'person-change-seen' && why.code === 'changed-by-person' && why.values.did === 'scale') {
    for (const one of outstandingChanges({ ledger }))
      if (one.class === 'replicas' && isSameEntity(one.spec.target, entity!) && atMs > one.sinceMs)
        ledger.set(one.key, { ...one, endedAtMs: atMs });
  }
  const open = change && ledger.get(change.key);
  if (change === undefined || open?.endedAtMs !== null) return;
  const { endsBy, spec = open.spec } = change;
  ledger.set(open.key, {
    ...open,
    spec,
    ...(endsBy && { review: { atMs, endsBy, why } }),
    ...(event === 'change-reminded' && { remindedAtMs: atMs }),
    ...(event === 'give-back-asked' && { requested: { atMs, after: open.decisionIds.at(-1)! } }),
    ...((event === 'change-ended' || event === 'change-adopted') && { endedAtMs: atMs }),
  });
}

/**
 * Releases a decision that is about to be forgotten, with the ended changes that it made.
 * @returns false if the ledger still needs the decision
 */
export function releaseFromLedger({ ledger }: LedgerKnowledge, id: DecisionId): boolean {
  const own = [...ledger.values()].filter(({ decisionIds }) => decisionIds.includes(id));
  if (own.some(({ endedAtMs, decisionIds }) => endedAtMs === null || decisionIds[0] !== id)) return false;
  for (const { key } of own) ledger.delete(key);
  return true;
}

/** Fills the ledger of a snapshot that an earlier release wrote. */
export function rebuildLedger(
  knowledge: LedgerKnowledge,
  decisions: Iterable<LedgerDecision>,
  controls: readonly ControlRecord[],
): void {
  const ofDecisions = [...decisions].flatMap((decision) =>
    [...decision.actions.values(), ...(decision.outcome ? [decision.outcome] : [])].map((record) => ({
      atMs: record.atMs,
      apply: () => rememberOutstanding(knowledge, decision, record),
    })),
  );
  const ofControls = controls.map((one) => ({ atMs: one.atMs, apply: () => rememberChangeControl(knowledge, one) }));
  for (const { apply } of [...ofDecisions, ...ofControls].sort((a, b) => a.atMs - b.atMs)) apply();
}

/** Marks the decisions whose change was given back. If their fault returns, they were not useless. */
export function markGivenBack(
  { ledger }: LedgerKnowledge,
  decisions: ReadonlyMap<DecisionId, { givenBack?: true }>,
): void {
  const ids = [...ledger.values()].flatMap((one) => (one.givenBackAtMs === null ? [] : one.decisionIds));
  for (const decision of ids.flatMap((id) => decisions.get(id) ?? [])) decision.givenBack = true;
}
