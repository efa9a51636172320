import { customCommandText } from '../../../model/actions/custom-action.ts';
import { actionEntryOf, type CustomActionSpec, isCustomAction, type RiskClass } from '../../../model/actions.ts';
import { entityKey } from '../../../model/entity.ts';
import { type Inventory, isInstanceReady } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { Plan, PlanStep, Proposer, Verification } from '../../../model/plan.ts';
import { containmentKindLiftedBy } from '../../../model/security/containment-kinds.ts';
import { type Signal, signalTraits } from '../../../model/signal.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import { showsFault } from '../../analyze/signals/meaning.ts';
import { unhealthyInstances } from '../../analyze/unhealthy.ts';
import { blastRadiusOf } from '../../guard/blast-radius.ts';
import { disruptionOf } from '../../guard/disruption.ts';
import { planFootprintOf } from '../../guard/footprint.ts';
import { lastExitsOfStoppedInstances } from '../../knowledge/exits.ts';
import { commandPlaceOf } from '../../monitor/command-place.ts';
import { graphRehearsalOfActions } from '../candidates/patch-plan.ts';
import { withJobRestoreDetails } from '../candidates/restore-facts.ts';
import { finalizePlan, riskClassOrder } from '../playbooks/bind-playbook.ts';
import { withRevertedFields } from '../vetoes/reverts.ts';
import type { CandidatePlanStep } from './bind-candidate.ts';
import type { ProposalContext } from './context.ts';

/** Minimum delay before a proposal is verified. A playbook may set a longer one. */
const afterMsMin = 10_000;
const withinMsMin = 5 * 60_000;
const steadyMs = 45_000;
const plainPause = { cooldownMs: 10 * 60_000, backOffMs: 60_000 };

/** Builds a plan from candidate actions. It gets its decision id when it is journaled. */
export function composeProposalPlan(
  context: ProposalContext,
  candidates: readonly CandidatePlanStep[],
  proposer: Proposer,
  clears: readonly Signal[] = defaultClears(context, candidates),
): Plan {
  const { incident, topology, facts, nowMs } = context;
  const { inventory } = topology;
  const actions = candidates.map(({ step }) => step.action);
  const targets = actions.map(({ target }) => target);
  const pauses = candidates.map(({ playbook }) => playbook?.trigger ?? plainPause);
  const draft = {
    type: 'plan',
    kind: 'proposal',
    incidentId: incident.id,
    atMs: nowMs,
    playbook: 'proposal',
    cause: causeOf(context, candidates),
    summary: withJobRestoreDetails(
      withRevertedFields(summaryOf(candidates, proposer, inventory), actions, inventory),
      actions,
      inventory,
    ),
    steps: stepsOf(context, candidates),
    checks: [],
    verification: verificationOf(candidates, clears),
    cooldownMs: Math.max(...pauses.map(({ cooldownMs }) => cooldownMs)),
    backOffMs: Math.max(...pauses.map(({ cooldownMs, backOffMs = cooldownMs }) => backOffMs)),
    risk: highestRisk(candidates),
    blastRadius: blastRadiusOf(actions, {
      inventory,
      unhealthyInstances: unhealthyInstances(inventory, facts.signals),
    }),
    footprint: planFootprintOf(actions, inventory),
    ...lastExitsOfStoppedInstances(targets, topology.instances),
    rehearsal: { status: 'none', why: statement('no-twin') },
    ...graphRehearsalOfActions(
      actions,
      inventory,
      clears.flatMap(({ condition }) => condition ?? []),
    ),
    // A proposal from an MCP client counts as LLM-made, so that policy rules about LLM plans apply to it.
    origin: proposer.source === 'person' ? 'person' : 'model',
    proposal: {
      ...proposer,
      steps: candidates.map(({ step: { action }, value, playbook }) => ({
        action: action.name,
        target: entityKey(action.target),
        value,
        playbook: playbook?.name ?? null,
      })),
      clears: clears.map(({ id, kind, entity, metric }) => ({ id, kind, entity, metric })),
    },
    trust: incident.trust ?? 'engine',
  } as const;
  return finalizePlan(draft, 'D-0', 1);
}

function highestRisk(candidates: readonly CandidatePlanStep[]): RiskClass {
  return riskClassOrder[
    Math.max(...candidates.map(({ step }) => riskClassOrder.indexOf(actionEntryOf(step.action).risk)))
  ]!;
}

/** The cause recorded in the proposal's plan: the diagnosed cause that it targets, or else the leading cause. */
export function causeOf(
  { diagnosis, incident }: ProposalContext,
  candidates: readonly CandidatePlanStep[],
): Plan['cause'] {
  const causes = diagnosis?.causes.filter(({ suspected }) => !suspected) ?? [];
  const targets = candidates.map(({ step }) => entityKey(step.action.target));
  const cause = causes.find(({ entity }) => targets.includes(entityKey(entity))) ?? causes[0];
  if (cause === undefined) return { kind: 'undiagnosed', entity: incident.entity, confidence: 0, signals: 0 };
  const { kind, entity, confidence, evidenceFor } = cause;
  return { kind, entity, confidence, signals: evidenceFor.filter(({ signalId }) => signalId !== null).length };
}

/** The summary shown to approvers. It excludes the proposer's reason, which is untrusted text. */
function summaryOf(
  candidates: readonly CandidatePlanStep[],
  { source, by, remembered, leftOut, written }: Proposer,
  inventory: Inventory,
): Statement {
  const does = candidates.map(({ step }) => statement('action', { spec: step.action }));
  const those = (which: (candidate: CandidatePlanStep) => boolean) =>
    does.filter((_, index) => which(candidates[index]!));
  const [unchecked, final] = [
    those(
      ({ playbook, step }) =>
        playbook === null && step.action.name !== 'resource.patch' && !isCustomAction(step.action),
    ),
    those(({ step }) => step.undo === null),
  ];
  return statement('each', {
    all: [
      remembered
        ? statement('remembered-repair', { decision: remembered, does })
        : statement('proposed-by', { source, person: by?.id ?? null, does }),
      ...(leftOut ? [templated(phrase('not restarted: {0}'), leftOut.join(', '))] : []),
      ...(unchecked.length === 0 || written ? [] : [statement('no-playbook-covers', { does: unchecked })]),
      ...candidates
        .map(({ step }) => step.action)
        .filter(isCustomAction)
        .flatMap((action) => declarationOf(action, inventory)),
      ...(final.length === 0 || written?.kind === 'reading' ? [] : [statement('cannot-be-undone', { does: final })]),
    ],
  });
}

/** A proposer who may approve sees the summary, and not the card, before the command to approve. */
function declarationOf(action: CustomActionSpec, inventory: Inventory): Statement[] {
  const { definition, params } = action;
  const template = definition.kind === 'exec' ? phrase('runs: {0}') : phrase('sends: {0}');
  return [
    templated(template, customCommandText(definition, params.values)),
    ...commandPlaceOf(action, inventory).map((text) => templated('{0}', text)),
    ...(definition.effects === null
      ? [templated(phrase('no effects are declared, so it counts as interrupting'))]
      : []),
  ];
}

export const isTemporary = ({ playbook }: CandidatePlanStep) => playbook?.verify.afterwards === 'undo';

function stepsOf(context: ProposalContext, candidates: readonly CandidatePlanStep[]): PlanStep[] {
  return candidates.map((candidate, index) => ({
    ...candidate.step,
    id: `step-${index + 1}`,
    ...readinessGate(context, candidate, candidates.slice(index + 1)),
    ...(candidates.some(isTemporary) && !isTemporary(candidate) && { stays: true as const }),
  }));
}

/** Makes the plan wait for added replicas to be ready before a later step disrupts the existing ones. */
function readinessGate(
  { topology }: ProposalContext,
  { step: { action } }: CandidatePlanStep,
  later: readonly CandidatePlanStep[],
) {
  if (action.name !== 'workload.scale') return {};
  const members = topology.instancesOfWorkload.get(action.target.id) ?? [];
  const added = action.params.to - members.length;
  const taken = later.flatMap(({ step }) => disruptionOf(step.action, topology.inventory).instanceIds);
  if (added <= 0 || !members.some(({ id }) => taken.includes(id))) return {};
  return {
    until: [`workload.ready(target.workload) >= ${members.filter(isInstanceReady).length + added}.0`],
    expect: [],
  };
}

function verificationOf(candidates: readonly CandidatePlanStep[], clears: readonly Signal[]): Verification {
  const own = candidates.flatMap(({ playbook }) => playbook?.verify ?? []);
  return {
    afterMs: Math.max(afterMsMin, ...own.map(({ afterMs }) => afterMs)),
    withinMs: Math.max(withinMsMin, ...own.map(({ withinMs }) => withinMs)),
    expect: [],
    clears: clears.map(({ id }) => id),
    ...(candidates.some(({ mustLast }) => mustLast) && { steadyMs }),
    ...(own.some(({ inconclusive }) => inconclusive === 'hold') && { inconclusive: 'hold' as const }),
    ...(candidates.some(isTemporary) && { afterwards: 'undo' as const }),
  };
}

const serviceSymptoms: ReadonlySet<Signal['kind']> = new Set(['slo-burn', 'slo-at-risk', 'backlog-growing']);
export const isServiceSymptom = ({ kind }: Signal): boolean => serviceSymptoms.has(kind);

/**
 * The signals that must clear for a proposal to succeed, if the proposer names none. Signals about the service and the
 * plan's targets are preferred, because others can outlast a good fix: a node stays down after its work has moved.
 */
function defaultClears({ signals }: ProposalContext, candidates: readonly CandidatePlanStep[]): readonly Signal[] {
  // Lifting a block cures nothing, so it is verified by the firewall alone.
  if (candidates.every(({ step }) => containmentKindLiftedBy(step.action.name) === 'block')) return [];
  const isMeasured = ({ kind }: Signal) => !['view', 'text'].includes(signalTraits[kind]?.from);
  const faults = signals.filter((signal) => showsFault(signal, 'any'));
  const actions = candidates
    .map(({ step }) => step.action)
    .filter(({ name }) => name !== 'node.drain' && name !== 'node.cordon');
  const targets = new Set(actions.map(({ target }) => entityKey(target)));
  const own = faults
    .filter(isMeasured)
    .filter(({ kind, entity }) => serviceSymptoms.has(kind) || targets.has(entityKey(entity)));
  return own.length > 0 ? own : faults.length > 0 ? faults : signals;
}
