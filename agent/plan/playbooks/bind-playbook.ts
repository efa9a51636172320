import { createHash } from 'node:crypto';
import type { ActionSpec, RiskClass } from '../../../model/actions.ts';
import { canonicalJson } from '../../../model/collections/canonical-json.ts';
import { type DecisionId, type EntityKey, type EntityRef, entityKey } from '../../../model/entity.ts';
import type { Diagnosis, Incident, RankedCause } from '../../../model/incident.ts';
import { isPageOnlyPlan, isPreparationStep, type Plan, type PlanStep, runsInTurn } from '../../../model/plan.ts';
import { writtenClaimsOf } from '../../../model/plans/chooser.ts';
import { isContainmentPlan } from '../../../model/security/containment-kinds.ts';
import type { Signal } from '../../../model/signal.ts';
import { statement, verbatimStatement } from '../../../model/statement.ts';
import type { AnalysisState } from '../../analyze/analysis-state.ts';
import { restsOnText } from '../../analyze/signals/trust.ts';
import { unhealthyInstances } from '../../analyze/unhealthy.ts';
import { blastRadiusOf } from '../../guard/blast-radius.ts';
import { planFootprintOf } from '../../guard/footprint.ts';
import { inverseActionOf } from '../../guard/inverse-action.ts';
import { lastExitsOfStoppedInstances } from '../../knowledge/exits.ts';
import type { Hold, Knowledge } from '../../knowledge/knowledge.ts';
import { isInInventory } from '../../monitor/inventory-index.ts';
import type { Monitor } from '../../monitor/monitor.ts';
import { executingIntegrationOf } from '../../monitor/owners.ts';
import { type Topology, topologyOf } from '../../monitor/topology.ts';
import { type ContainmentScope, type ContainmentTarget, containmentTargetOf } from '../candidates/containment.ts';
import { withJobRestoreDetails } from '../candidates/restore-facts.ts';
import { conditionFacts, evaluateCondition, type PlaybookConditionFacts } from '../conditions/conditions.ts';
import { isPredictedCause, preventionOf, unnamedLeaks } from '../prevention/bind.ts';
import { describeRestoredCapacity } from '../rehearsal/restored-capacity.ts';
import { withRevertedFields } from '../vetoes/reverts.ts';
import { buildActionForTarget } from './bind-action.ts';
import { bindParams, predictedEffect } from './bind-values.ts';
import { entityHasName } from './entity-names.ts';
import type { Playbook, PlaybookStep } from './playbook.ts';
import { entityMatchesRoles, selectEntities } from './select.ts';
import { signalTriggerMatches } from './signal-trigger.ts';
import { withRestartDelay, withStopTimeout } from './stop-timeout.ts';
import { triggerSelectsCause, triggerSelectsTarget } from './trigger-selector.ts';
import { eligibleCausesFor, isFallbackPlaybookFor, isPlaybookTriggeredBy } from './triggers.ts';

/** A plan that has not become a decision yet. */
export type PlanDraft = Omit<Plan, 'decisionId' | 'revision' | 'planHash'>;

export interface PlanDraftingInput {
  readonly incident: Incident;
  readonly diagnosis: Diagnosis;
  readonly monitor: Monitor;
  readonly analysis: AnalysisState;
  readonly signals?: readonly Signal[];
  readonly knowledge?: Knowledge;
  readonly playbooks: readonly Playbook[];
  readonly holds: readonly Hold[];
  readonly nowMs: number;
  /** How many instances may be started at once now. */
  readonly atOnce: number;
  /** Targets to leave out of the plan, because the guard blocks them. */
  readonly without?: ReadonlySet<EntityKey>;
  /** If set, the plan may include only these targets. */
  readonly only?: ReadonlySet<EntityKey>;
  /** Maximum number of replicas that a scale-out may add, if its playbook marks it as `reducible`. */
  readonly increaseMax?: number;
  readonly containment?: ContainmentScope;
}

export interface PlanDrafts {
  /** The drafted plans, best first. */
  readonly drafts: readonly PlanDraft[];
}

/** Matches playbooks to the diagnosed causes. Pure: the same cluster and diagnosis give the same plans and hashes. */
export function proposePlans(input: PlanDraftingInput): PlanDrafts {
  const { inventory } = input.monitor;
  if (inventory === null) return { drafts: [] };
  const topology = topologyOf(inventory);
  const facts = conditionFacts(input);
  const drafts: PlanDraft[] = [];
  for (const cause of input.diagnosis.causes) {
    for (const playbook of input.playbooks) {
      const isListed =
        isPlaybookTriggeredBy(playbook, cause) && eligibleCausesFor(playbook, input.diagnosis).includes(cause);
      if (!isListed && !isFallbackPlaybookFor(playbook, cause, input.diagnosis)) continue;
      if (playbook.trigger.fallback && isPredictedCause(cause)) continue;
      const draft = draftPlan(input, playbook, cause, topology, facts);
      if (draft !== null) drafts.push(draft);
    }
  }
  for (const cause of unnamedLeaks(input.incident, input.diagnosis, facts)) {
    const timed = input.playbooks.filter((playbook) => playbook.due && isPlaybookTriggeredBy(playbook, cause));
    drafts.push(...timed.flatMap((playbook) => draftPlan(input, playbook, cause, topology, facts) ?? []));
  }
  for (const { diagnosis, playbook, cause } of signalTriggerMatches(input, facts.signals)) {
    const draft = draftPlan({ ...input, diagnosis }, playbook, cause, topology, facts);
    if (draft !== null) drafts.push(draft);
  }
  return { drafts: withoutDuplicates(rank(withoutShadowed(drafts, input.playbooks), input.playbooks)) };
}

const actionsOf = ({ steps }: PlanDraft) => canonicalJson(steps.map(({ action }) => action));

/** Drops a general playbook's draft if an engine-specific playbook takes the same actions on the same targets. */
function withoutShadowed(drafts: readonly PlanDraft[], playbooks: readonly Playbook[]): readonly PlanDraft[] {
  if (drafts.length < 2) return drafts;
  const specific = new Set(playbooks.filter(({ trigger }) => trigger.engine !== null).map(({ name }) => name));
  if (!drafts.some(({ playbook }) => specific.has(playbook))) return drafts;
  const covered = new Set(drafts.filter(({ playbook }) => specific.has(playbook)).map(actionsOf));
  return drafts.filter(
    (draft) => specific.has(draft.playbook) || isPageOnlyPlan(draft) || !covered.has(actionsOf(draft)),
  );
}

/** If several causes lead to the same plan, keeps the one with the highest confidence. */
function withoutDuplicates(drafts: readonly PlanDraft[]): PlanDraft[] {
  return drafts.filter(
    (draft, index) =>
      !drafts.some(
        (other, i) => i < index && other.playbook === draft.playbook && actionsOf(other) === actionsOf(draft),
      ),
  );
}

export const riskClassOrder: readonly RiskClass[] = ['safe', 'low', 'high', 'severe'];

const containsLater = (draft: PlanDraft): number =>
  isContainmentPlan(draft) ? riskClassOrder.indexOf(draft.risk) : riskClassOrder.length;

/**
 * Sorts plans that change something before those that only page. Ties go to the more likely cause, then the owner's
 * playbook, then the lower risk, then the smaller blast radius.
 */
function rank(drafts: readonly PlanDraft[], playbooks: readonly Playbook[]): PlanDraft[] {
  const preferred = (draft: PlanDraft) =>
    Number(playbooks.some(({ name, isPreferred }) => isPreferred && name === draft.playbook));
  const pages = (draft: PlanDraft) => (isPageOnlyPlan(draft) ? 1 : 0);
  // Reverting a configuration change needs approval, so it sorts after plans such as a version rollback that may need
  // none.
  const reverts = ({ steps }: PlanDraft) => Number(steps.some(({ action }) => action.name === 'change.revert'));
  return drafts.toSorted(
    (a, b) =>
      pages(a) - pages(b) ||
      // Log text must not hold up a plan that rests on measurements.
      Number(a.trust === 'pushed') - Number(b.trust === 'pushed') ||
      // Containing an intrusion comes first, because a restart would destroy the evidence. The least risky containment
      // leads, so that it does not wait for a riskier one's approval.
      containsLater(a) - containsLater(b) ||
      reverts(a) - reverts(b) ||
      b.cause.confidence - a.cause.confidence ||
      preferred(b) - preferred(a) ||
      riskClassOrder.indexOf(a.risk) - riskClassOrder.indexOf(b.risk) ||
      a.blastRadius.capacityRatio - b.blastRadius.capacityRatio ||
      (a.playbook < b.playbook ? -1 : 1),
  );
}

/** A playbook's draft for a cause; null if the playbook does not apply. */
function draftPlan(
  input: PlanDraftingInput,
  playbook: Playbook,
  cause: RankedCause,
  topology: Topology,
  facts: PlaybookConditionFacts,
): PlanDraft | null {
  if (!isFallbackPlaybookFor(playbook, cause, input.diagnosis) && !appliesTo(playbook, cause, topology, facts))
    return null;
  if (!triggerSelectsCause(playbook, cause.entity, topology, input.incident.severity)) return null;
  const steps = bindSteps(input, playbook, cause, topology, facts);
  if (steps === null) return null;
  const actions = steps.map((step) => step.action);
  if (!actions.every((action) => hasIntegrationForPlaybookAction(input.monitor, playbook, action))) return null;
  const { inventory } = topology;
  const unhealthy = unhealthyInstances(inventory, facts.signals);
  const targets = targetsOf(steps).map((target) => target.id);
  const gain = describeRestoredCapacity(actions, topology, unhealthy);
  return {
    type: 'plan',
    kind: 'remediation',
    incidentId: input.incident.id,
    atMs: input.nowMs,
    playbook: playbook.name,
    cause: { ...pick(cause), signals: cause.evidenceFor.filter((one) => one.signalId !== null).length },
    summary: withJobRestoreDetails(
      withRevertedFields(
        statement('playbook-for', { text: playbook.summary.replace(/\.$/, ''), targets }),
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
    ...preventionOf(playbook, cause, input.incident, facts),
    cooldownMs: playbook.trigger.cooldownMs,
    ...(playbook.trigger.backOffMs !== undefined && { backOffMs: playbook.trigger.backOffMs }),
    risk: playbook.risk,
    blastRadius: blastRadiusOf(actions, { inventory, unhealthyInstances: unhealthy }),
    footprint: planFootprintOf(actions, inventory),
    ...lastExitsOfStoppedInstances([cause.entity, ...targetsOf(steps)], topology.instances),
    rehearsal: { status: 'none', why: statement('no-twin') },
    ...(gain === null ? {} : { gain }),
    origin: 'rules',
    trust:
      restsOnText(cause, input.incident, input.knowledge?.signals.values() ?? []) && !isPageOnlyPlan({ steps })
        ? 'pushed'
        : (input.incident.trust ?? 'engine'),
  };
}

/** Whether an integration can execute the action and, for an engine-specific playbook, is of that engine's kind. */
export function hasIntegrationForPlaybookAction(
  monitor: Monitor,
  { trigger: { engine } }: Playbook,
  action: ActionSpec,
): boolean {
  const actuator = executingIntegrationOf(monitor, action);
  return monitor.integrations.some(({ name, kind = name }) => name === actuator && (engine ?? kind) === kind);
}

function pick({ kind, entity, confidence }: RankedCause) {
  return { kind, entity, confidence };
}

function appliesTo(
  { trigger, diagnose }: Playbook,
  cause: RankedCause,
  topology: Topology,
  facts: PlaybookConditionFacts,
): boolean {
  const exists = cause.entity.kind === 'resource' || isInInventory(cause.entity, topology.inventory);
  if (cause.confidence < trigger.minConfidence || !exists) return false;
  if (!entityMatchesRoles(trigger.roles, cause.entity, topology)) return false;
  if (trigger.names?.some((name) => entityHasName(cause.entity, name, topology)) === false) return false;
  const held = diagnose.of.filter((one) => evaluateCondition(one, cause.entity, facts).value === true);
  return held.length >= diagnose.require;
}

/** Turns each playbook step into one plan step per target. A target that fails the playbook's checks is skipped. */
function bindSteps(
  { incident, diagnosis, without, only, atOnce, increaseMax, containment }: PlanDraftingInput,
  playbook: Playbook,
  cause: RankedCause,
  topology: Topology,
  facts: PlaybookConditionFacts,
): PlanStep[] | null {
  const steps: PlanStep[] = [];
  // Log text adds no target to the plan for a confirmed cause.
  const causes = eligibleCausesFor(playbook, diagnosis).filter(({ suspected }) => cause.suspected || !suspected);
  const containmentTarget = containmentTargetOf(playbook, cause, facts, containment);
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
      passesChecks: (target) => allHold(playbook.checks, target, facts),
      suspect: containmentTarget?.target,
      without,
    }).filter((target) => triggerSelectsTarget(playbook, target, topology, incident.severity));
    if (targets.length > param.maxItems) return null;
    const due = targets.filter((target) => allHold(step.when ?? [], target, facts));
    if (step.when !== undefined && due.length === 0) continue;
    const bound = due
      .filter((target) => !without?.has(entityKey(target)) && (only?.has(entityKey(target)) ?? true))
      .map((target) =>
        bindPlaybookStep(
          playbook,
          withIncidentSeverity(withContainmentParams(step, containmentTarget), incident),
          target,
          targets.length > 1,
          topology,
          facts,
        ),
      )
      .filter((one) => one !== null)
      .map((one) => (step.reducible ? reduced(one, increaseMax, topology) : one));
    if (bound.length === 0) return null;
    steps.push(...bound.map((one) => withRestartDelay(withStopTimeout(one, topology, facts.signals), topology)));
  }
  return steps;
}

/**
 * Adds the addresses, accounts or processes to contain to a step's parameters. Parameters that the playbook sets take
 * precedence.
 */
function withContainmentParams(step: PlaybookStep, containmentTarget: ContainmentTarget | null): PlaybookStep {
  return step.action === containmentTarget?.action
    ? { ...step, params: { ...containmentTarget.params, ...step.params } }
    : step;
}

/** A page has its incident's severity, unless the playbook sets one. */
function withIncidentSeverity(step: PlaybookStep, { severity }: Incident): PlaybookStep {
  return step.action === 'person.page' ? { ...step, params: { severity, ...step.params } } : step;
}

function allHold(conditions: readonly string[], target: EntityRef, facts: PlaybookConditionFacts): boolean {
  return conditions.every((condition) => evaluateCondition(condition, target, facts).value === true);
}

function reduced(step: PlanStep, increaseMax: number | undefined, { workloads }: Topology): PlanStep {
  const { action } = step;
  if (increaseMax === undefined || action.name !== 'workload.scale') return step;
  const to = Math.min(action.params.to, (workloads.get(action.target.id)?.desired ?? 0) + increaseMax);
  return { ...step, action: { ...action, params: { to } } };
}

export function bindPlaybookStep(
  playbook: Playbook,
  step: PlaybookStep,
  target: EntityRef,
  several: boolean,
  topology: Topology,
  facts: PlaybookConditionFacts,
): PlanStep | null {
  if (!isPreparationStep(step) && !allHold(playbook.checks, target, facts)) return null;
  const params = bindParams(playbook, step, target, facts);
  const action =
    params === null
      ? null
      : buildActionForTarget(
          { name: step.action, definition: step.definition },
          target,
          params,
          topology,
          facts.knowledge,
        );
  if (action === null) return null;
  const { noUndoReason, until } = step;
  const inverse =
    noUndoReason === null ? inverseActionOf(action, topology) : { undo: null, reason: verbatimStatement(noUndoReason) };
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

function targetsOf(steps: readonly PlanStep[]): EntityRef[] {
  const unique = new Map(steps.map(({ action: { target } }) => [`${target.kind}/${target.id}`, target]));
  return [...unique.values()];
}

/** Turns a draft into a decision's plan. The hash covers everything that an approver agrees to. */
export function finalizePlan(draft: PlanDraft, decisionId: DecisionId, revision: number): Plan {
  return { ...draft, ...(runsInTurn(draft) && { inTurn: true }), decisionId, revision, planHash: hashOf(draft) };
}

/** By the JSON of what is hashed. An open incident gets the same drafts in every tick. */
const recentHashes = new Map<string, string>();
const recentHashesMax = 64;

function hashOf(draft: PlanDraft): string {
  const { playbook, steps, checks, verification, footprint } = draft;
  // Leave `members` out of the hash, so that a change among other replicas does not invalidate an approval. It only
  // serves to keep concurrent plans apart.
  const { members: _, ...binding } = footprint;
  // An approver also relies on what the model says that its steps are for, and what they may lose.
  const written = writtenClaimsOf(draft);
  const agreed = { playbook, steps, checks, verification, footprint: binding, ...(written && { written }) };
  const text = JSON.stringify(agreed);
  if (recentHashes.size >= recentHashesMax) recentHashes.clear();
  const hash = recentHashes.get(text) ?? createHash('sha256').update(canonicalJson(agreed)).digest('hex');
  recentHashes.set(text, hash);
  return hash;
}
