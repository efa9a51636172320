import { createHash } from 'node:crypto';
import type { ActionSpec, RiskClass } from '../../model/actions.ts';
import { type DecisionId, type EntityKey, type EntityRef, entityKey } from '../../model/entity.ts';
import type { Diagnosis, Incident, RankedCause } from '../../model/incident.ts';
import { isPage, isPreparation, type Plan, type PlanStep } from '../../model/plan.ts';
import { isContainment } from '../../model/security/containment-kinds.ts';
import { quoted, stated } from '../../model/statement.ts';
import type { Analysis } from '../analyze/analyze.ts';
import { unhealthyInstances } from '../analyze/unhealthy.ts';
import { blastRadiusOf } from '../guard/blast-radius.ts';
import { footprintOf } from '../guard/footprint.ts';
import { canonicalJson } from '../knowledge/chain.ts';
import { exitsOf } from '../knowledge/exits.ts';
import type { Hold } from '../knowledge/knowledge.ts';
import { isKnown } from '../monitor/inventory-index.ts';
import type { Monitor } from '../monitor/monitor.ts';
import { doerOf } from '../monitor/owners.ts';
import { queuesReadBy, type Topology, topologyOf } from '../monitor/topology.ts';
import { bindAction, inverseOf } from './bind-action.ts';
import { EntityValue } from './condition-facts.ts';
import { type ConditionFacts, conditionFacts, evaluateCondition, evaluateNumber } from './conditions.ts';
import { type Aim, aimOf, type ContainmentScope } from './containment.ts';
import { gainOf } from './gain.ts';
import { hasName } from './named.ts';
import type { Playbook, PlaybookStep } from './playbook.ts';
import { withRestoreFacts } from './restore-facts.ts';
import { withRevertedFields } from './reverts.ts';
import { fitsRoles, selectEntities } from './select.ts';
import { signalMatches } from './signal-trigger.ts';
import { withRestartDelay, withStopTimeout } from './stop-timeout.ts';
import { causesFor, isFallbackFor, isTriggeredBy } from './triggers.ts';
import { tightestVolume } from './volume-functions.ts';

/** A plan that is no decision yet. */
export type PlanDraft = Omit<Plan, 'decisionId' | 'revision' | 'planHash'>;

export interface ProposeInput {
  readonly incident: Incident;
  readonly diagnosis: Diagnosis;
  readonly monitor: Monitor;
  readonly analysis: Analysis;
  readonly playbooks: readonly Playbook[];
  readonly holds: readonly Hold[];
  readonly nowMs: number;
  /** How many instances may be started at once now. */
  readonly atOnce: number;
  /** Targets to leave out where a plan has others. */
  readonly without?: ReadonlySet<EntityKey>;
  /** Of the targets that remain, those whose turn it is; all where it is absent. */
  readonly only?: ReadonlySet<EntityKey>;
  /** Replicas that a reducible step adds at most. */
  readonly increaseMax?: number;
  readonly containment?: ContainmentScope;
}

export interface Proposals {
  /** Best first. */
  readonly drafts: readonly PlanDraft[];
}

/** Matches playbooks to the diagnosed causes. Pure: the same cluster and diagnosis give the same plans and hashes. */
export function proposePlans(input: ProposeInput): Proposals {
  const { inventory } = input.monitor;
  if (inventory === null) return { drafts: [] };
  const topology = topologyOf(inventory);
  const facts = conditionFacts(input);
  const drafts: PlanDraft[] = [];
  for (const cause of input.diagnosis.causes) {
    for (const playbook of input.playbooks) {
      const isListed = isTriggeredBy(playbook, cause) && causesFor(playbook, input.diagnosis).includes(cause);
      if (!isListed && !isFallbackFor(playbook, cause, input.diagnosis)) continue;
      const draft = draftPlan(input, playbook, cause, topology, facts);
      if (draft !== null) drafts.push(draft);
    }
  }
  for (const { diagnosis, playbook, cause } of signalMatches(input, facts.signals)) {
    const draft = draftPlan({ ...input, diagnosis }, playbook, cause, topology, facts);
    if (draft !== null) drafts.push(draft);
  }
  return { drafts: withoutDoubles(rank(withoutShadowed(drafts, input.playbooks))) };
}

/** Where a playbook for one engine acts on the same targets in the same way, the general one has nothing to add. */
function withoutShadowed(drafts: readonly PlanDraft[], playbooks: readonly Playbook[]): readonly PlanDraft[] {
  if (drafts.length < 2) return drafts;
  const specific = new Set(playbooks.filter(({ trigger }) => trigger.engine !== null).map(({ name }) => name));
  const actionsOf = ({ steps }: PlanDraft) => canonicalJson(steps.map(({ action }) => action));
  const covered = new Set(drafts.filter(({ playbook }) => specific.has(playbook)).map(actionsOf));
  return drafts.filter((draft) => specific.has(draft.playbook) || isPage(draft) || !covered.has(actionsOf(draft)));
}

/** Several causes may ask for the same: then the surest speaks for it. */
function withoutDoubles(drafts: readonly PlanDraft[]): PlanDraft[] {
  const seen = new Set<string>();
  return drafts.filter(({ playbook, steps }) => {
    const key = canonicalJson([playbook, steps.map(({ action }) => action)]);
    return !seen.has(key) && seen.add(key);
  });
}

export const risks: readonly RiskClass[] = ['safe', 'low', 'high', 'severe'];

const containsLater = (draft: PlanDraft): number => (isContainment(draft) ? risks.indexOf(draft.risk) : risks.length);

/** Surest cause first; then what changes something before what only tells a person; then least risk and least cost. */
function rank(drafts: readonly PlanDraft[]): PlanDraft[] {
  const pages = (draft: PlanDraft) => (isPage(draft) ? 1 : 0);
  // A revert waits for an approval, and must not hold up a rollback that needs none.
  const reverts = ({ steps }: PlanDraft) => Number(steps.some(({ action }) => action.name === 'change.revert'));
  return drafts.toSorted(
    (a, b) =>
      pages(a) - pages(b) ||
      // A restart would destroy the evidence, and a block need not wait for the approval of a lock.
      containsLater(a) - containsLater(b) ||
      reverts(a) - reverts(b) ||
      b.cause.confidence - a.cause.confidence ||
      risks.indexOf(a.risk) - risks.indexOf(b.risk) ||
      a.blastRadius.capacityRatio - b.blastRadius.capacityRatio ||
      (a.playbook < b.playbook ? -1 : 1),
  );
}

/** The plan of a playbook for a cause; null where it does not apply. */
function draftPlan(
  input: ProposeInput,
  playbook: Playbook,
  cause: RankedCause,
  topology: Topology,
  facts: ConditionFacts,
): PlanDraft | null {
  if (!isFallbackFor(playbook, cause, input.diagnosis) && !isFor(playbook, cause, topology, facts)) return null;
  const steps = bindSteps(input, playbook, cause, topology, facts);
  if (steps === null) return null;
  const actions = steps.map((step) => step.action);
  if (!actions.every((action) => hasHands(input.monitor, playbook, action))) return null;
  const { inventory } = topology;
  const unhealthy = unhealthyInstances(inventory, facts.signals);
  const targets = targetsOf(steps).map((target) => target.id);
  const gain = gainOf(actions, topology, unhealthy);
  return {
    type: 'plan',
    incidentId: input.incident.id,
    atMs: input.nowMs,
    playbook: playbook.name,
    cause: { ...pick(cause), signals: cause.evidenceFor.filter((one) => one.signalId !== null).length },
    summary: withRestoreFacts(
      withRevertedFields(
        stated('playbook-for', { text: playbook.summary.replace(/\.$/, ''), targets }),
        actions,
        inventory,
      ),
      actions,
      inventory,
    ),
    steps,
    checks: playbook.checks,
    verification: {
      afterMs: playbook.verify.afterMs,
      withinMs: playbook.verify.withinMs,
      expect: playbook.verify.expect,
      ...(playbook.verify.inconclusive === 'hold' ? { inconclusive: 'hold' } : {}),
      ...(playbook.verify.afterwards === 'undo' ? { afterwards: 'undo' } : {}),
    },
    cooldownMs: playbook.trigger.cooldownMs,
    ...(playbook.trigger.backOffMs !== undefined && { backOffMs: playbook.trigger.backOffMs }),
    risk: playbook.risk,
    blastRadius: blastRadiusOf(actions, { inventory, unhealthyInstances: unhealthy }),
    footprint: footprintOf(actions, inventory),
    ...exitsOf([cause.entity, ...targetsOf(steps)], topology.instances),
    rehearsal: { status: 'none', why: stated('no-twin') },
    ...(gain === null ? {} : { gain }),
    origin: 'rules',
    ...(input.incident.trust === undefined ? {} : { trust: input.incident.trust }),
  };
}

/** Whether somebody can do it, and is the engine for which the playbook was written. */
export function hasHands(monitor: Monitor, { trigger: { engine } }: Playbook, action: ActionSpec): boolean {
  const doer = doerOf(monitor, action);
  return monitor.integrations.some(({ name, kind = name }) => name === doer && (engine ?? kind) === kind);
}

function pick({ kind, entity, confidence }: RankedCause) {
  return { kind, entity, confidence };
}

/** Whether a playbook applies to a cause. */
function isFor(
  { trigger, diagnose }: Playbook,
  cause: RankedCause,
  topology: Topology,
  facts: ConditionFacts,
): boolean {
  const exists = cause.entity.kind === 'resource' || isKnown(cause.entity, topology.inventory);
  if (cause.confidence < trigger.minConfidence || !exists) return false;
  if (!fitsRoles(trigger.roles, cause.entity, topology)) return false;
  if (trigger.names?.some((name) => hasName(cause.entity, name, topology)) === false) return false;
  const held = diagnose.of.filter((one) => evaluateCondition(one, cause.entity, facts).value === true);
  return held.length >= diagnose.require;
}

/** Every step for every target that may have it: what stands in the way of one target is no reason to leave the others. */
function bindSteps(
  { diagnosis, without, only, atOnce, increaseMax, containment }: ProposeInput,
  playbook: Playbook,
  cause: RankedCause,
  topology: Topology,
  facts: ConditionFacts,
): PlanStep[] | null {
  const steps: PlanStep[] = [];
  const causes = causesFor(playbook, diagnosis);
  const aim = aimOf(playbook, cause, facts, containment);
  for (const step of playbook.steps) {
    const param = playbook.params.get(step.each);
    if (param?.type !== 'entities') return null;
    const most = Math.min(atOnce, param.maxItems);
    const targets = selectEntities(param.from, param.kind, {
      cause,
      causes,
      playbook,
      topology,
      atOnce: most,
      maxItems: param.maxItems,
      name: param.name,
      suspect: aim?.target,
      without,
    });
    if (targets.length > param.maxItems) return null;
    const due = targets.filter((target) => allHold(step.when ?? [], target, facts));
    if (step.when !== undefined && due.length === 0) continue;
    const bound = due
      .filter((target) => !without?.has(entityKey(target)) && (only?.has(entityKey(target)) ?? true))
      .map((target) => bindStep(playbook, aimed(step, aim), target, targets.length > 1, topology, facts))
      .filter((one) => one !== null)
      .map((one) => (step.reducible ? reduced(one, increaseMax, topology) : one));
    if (bound.length === 0) return null;
    steps.push(...bound.map((one) => withRestartDelay(withStopTimeout(one, topology, facts.signals), topology)));
  }
  return steps;
}

/** The subjects come from the cause, and the rest from the playbook where it says so. */
function aimed(step: PlaybookStep, aim: Aim | null): PlaybookStep {
  return step.action === aim?.action ? { ...step, params: { ...aim.params, ...step.params } } : step;
}

function allHold(conditions: readonly string[], target: EntityRef, facts: ConditionFacts): boolean {
  return conditions.every((condition) => evaluateCondition(condition, target, facts).value === true);
}

function reduced(step: PlanStep, increaseMax: number | undefined, { workloads }: Topology): PlanStep {
  const { action } = step;
  if (increaseMax === undefined || action.name !== 'workload.scale') return step;
  const to = Math.min(action.params.to, (workloads.get(action.target.id)?.desired ?? 0) + increaseMax);
  return { ...step, action: { ...action, params: { to } } };
}

export function bindStep(
  playbook: Playbook,
  step: PlaybookStep,
  target: EntityRef,
  several: boolean,
  topology: Topology,
  facts: ConditionFacts,
): PlanStep | null {
  if (!isPreparation(step) && !allHold(playbook.checks, target, facts)) return null;
  const params = bindParams(playbook, step, target, facts);
  const action = params === null ? null : bindAction(step.action, target, params, topology);
  if (action === null) return null;
  const { noUndoReason, until } = step;
  const inverse = noUndoReason === null ? inverseOf(action, topology) : { undo: null, reason: quoted(noUndoReason) };
  return {
    id: several ? `${step.id}-${target.id}` : step.id,
    action,
    timeoutMs: step.timeoutMs,
    predict: predictedEffect(step, target, topology, facts),
    undo: inverse.undo,
    undoReason: inverse.reason,
    ...(until !== undefined && { until }),
  };
}

/** Null where a number cannot be told, or is not one that the playbook allows. */
function bindParams(
  playbook: Playbook,
  step: PlaybookStep,
  target: EntityRef,
  facts: ConditionFacts,
): Record<string, unknown> | null {
  const values: Record<string, unknown> = {};
  if (step.action === 'storage.enlarge') values.volumeId = tightestVolume(facts, target.id)?.id;
  for (const [key, value] of Object.entries(step.params)) {
    const param = typeof value === 'string' && value.startsWith('$') ? playbook.params.get(value.slice(1)) : undefined;
    if (param?.type !== 'number') {
      values[key] = value;
      continue;
    }
    const number = evaluateNumber(param.value, target, facts);
    if (number === null || number < param.min || number > param.max) return null;
    values[key] = number;
  }
  return values;
}

function predictedEffect(
  step: PlaybookStep,
  target: EntityRef,
  topology: Topology,
  facts: ConditionFacts,
): PlanStep['predict'] {
  const { predict } = step;
  if (predict === null) return null;
  const value = typeof predict.value === 'number' ? predict.value : evaluateNumber(predict.value, target, facts);
  const entity = predict.of === 'target' ? target : queueOf(target, topology);
  // A claim that cannot be put in numbers is not made.
  if (value === null || entity === undefined) return null;
  const { metric, becomes, withinMs, probability } = predict;
  return { entity, metric, becomes, value, withinMs, probability };
}

function queueOf(target: EntityRef, topology: Topology): EntityRef | undefined {
  if (target.kind === 'queue') return target;
  const [queue] = queuesReadBy(topology, new EntityValue(target, topology).workload);
  return queue && { kind: 'queue', id: queue.id };
}

function targetsOf(steps: readonly PlanStep[]): EntityRef[] {
  const unique = new Map(steps.map(({ action: { target } }) => [`${target.kind}/${target.id}`, target]));
  return [...unique.values()];
}

/** Makes a draft a decision's plan. The hash covers everything that an approver agrees to. */
export function finishPlan(draft: PlanDraft, decisionId: DecisionId, revision: number): Plan {
  return { ...draft, decisionId, revision, planHash: hashOf(draft) };
}

function hashOf({ playbook, steps, checks, verification, footprint }: PlanDraft): string {
  // Peers of a workload only keep plans apart: nobody agrees to them.
  const { members: _, ...binding } = footprint;
  const agreed = { playbook, steps, checks, verification, footprint: binding };
  return createHash('sha256').update(canonicalJson(agreed)).digest('hex');
}
