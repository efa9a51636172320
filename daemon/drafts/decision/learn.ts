import { parsePlaybook } from '../../../agent/plan/playbooks/playbook.ts';
import { runPlaybookTests } from '../../../agent/plan/playbooks/playbook-tests.ts';
import { type EntityRef, entityKey, isSameEntity } from '../../../model/entity.ts';
import { type CauseKind, causeTraits, diagnosisConfidenceMin } from '../../../model/incident.ts';
import { t, term } from '../../../model/messages/language.ts';
import { isWrittenAction } from '../../../model/plans/written-steps.ts';
import { canSignalTriggerAction, signalTraits } from '../../../model/signal.ts';
import { formatAction } from '../../../model/text.ts';
import type { DecisionView } from '../../../views/decision.ts';
import type { IncidentView } from '../../../views/incident.ts';
import { type DraftPlaybook, playbookYaml } from '../playbook-text.ts';
import {
  type DecisionEvidence,
  findWorkloadIdInEvidence,
  type IncidentSignalRef,
  incidentSignalsOf,
} from './evidence.ts';
import { decisionFixtureOf } from './fixture.ts';
import { type GeneralizedStep, generalizeDecisionSteps } from './generalize.ts';

export interface LearnedPlaybook {
  readonly name: string;
  /** `playbook.yaml`, and the fixture of its tests. */
  readonly files: Readonly<Record<string, string>>;
  /** Notes for the reviewer. */
  readonly notes: readonly string[];
}

/** The playbook's trigger: a diagnosed cause, or else signals. */
interface Anchor {
  readonly entity: EntityRef;
  readonly cause?: CauseKind;
  readonly signals: readonly IncidentSignalRef[];
}

const fixtureName = 'fault.jsonl';

/** Returns the reason why no playbook can be learned from a decision, or null if the decision ran and helped. */
export function whyPlaybookCannotBeLearned({
  id,
  state,
  plan,
  actions,
  outcome,
  relapsed,
}: DecisionView): string | null {
  if (actions.length === 0) return t`${id} did not run: its state is ${term(state)}`;
  if (outcome === null) return t`${id} has no outcome yet: its state is ${term(state)}`;
  if (outcome.result !== 'succeeded')
    return t`${id} did not help: its outcome is ${term(outcome.result)}: ${outcome.why}`;
  if (relapsed) return t`${id} did not help: the fault came back soon after it`;
  if (plan.steps.some(({ action }) => isWrittenAction(action.name)))
    return t`${id} is a written repair, which no playbook may hold; \`homeostat keep\` keeps the one that ended an incident`;
  if (plan.steps.every(({ action }) => action.name === 'person.page'))
    return t`${id} only paged, and remediated nothing`;
  return plan.cause.kind.startsWith('planned-') ? t`${id} was a planned change, and remediated no fault` : null;
}

/** Checks that the incident was resolved, because a plan can pass its own verification while the fault continues. */
function whyNotResolved({ id, plan, outcome }: DecisionView, incident: IncidentView): string | null {
  const { resolution = 'recovered', resolvedAtMs, signals } = incident;
  const ran = ['acting', 'verifying', 'succeeded', 'failed', 'inconclusive'];
  const isElsewhere = (does: string) =>
    plan.cause.entity.kind === 'instance' && /^instance\./.test(does) && !does.includes(plan.cause.entity.id);
  const later = incident.decisions.find(
    ({ atMs, state, does }) =>
      atMs >= outcome!.atMs && ran.includes(state) && !does.startsWith('person.page') && !isElsewhere(does),
  );
  if (later !== undefined) return t`${id} did not resolve ${incident.id}: ${later.id} was needed afterwards`;
  if (resolvedAtMs !== null)
    return ['recovered', 'merged'].includes(resolution)
      ? null
      : t`${id} did not resolve ${incident.id}: the incident was closed as ${term(resolution)}`;
  const raised = signals.find(({ kind, severity }) => severity !== 'info' && signalTraits[kind]?.alone !== 'hint');
  return raised === undefined
    ? null
    : t`${id} has not resolved ${incident.id} yet: the signal ${raised.id} is still raised`;
}

/**
 * Derives a tested playbook that would reproduce a decision, or returns the reason why there is none.
 * @param declared the causes that integrations and the configuration declare
 */
export function learnPlaybookFrom(
  evidence: DecisionEvidence,
  name: string | null,
  declared: readonly string[],
): LearnedPlaybook | string {
  const { decision, incident } = evidence;
  const refusal = whyPlaybookCannotBeLearned(decision) ?? whyNotResolved(decision, incident);
  if (refusal !== null) return refusal;
  const anchors = anchorsOf(evidence);
  if (anchors.length === 0) return t`${incident.id} had no diagnosed cause, and no signal that may trigger an action`;
  for (const anchor of anchors) {
    const steps = generalizeDecisionSteps(anchor.entity, evidence);
    if (steps !== null)
      return tested(
        draftOf(anchor, steps, evidence, name),
        decisionFixtureOf(anchor.entity, steps, evidence),
        decision,
        declared,
      );
  }
  return t`the targets of ${decision.id} cannot be derived from the cause or the signals of ${incident.id}`;
}

/**
 * Lists possible triggers for the playbook, best first: the diagnosed cause, then the incident's signals. A signal
 * ranks higher if it points to a specific fault or concerns an entity that the plan acted on.
 */
function anchorsOf(evidence: DecisionEvidence): Anchor[] {
  const { cause, steps, proposal } = evidence.decision.plan;
  const all = incidentSignalsOf(evidence);
  const isDiagnosed = cause.kind !== 'undiagnosed' && cause.kind !== 'signal-match';
  const diagnosed = {
    entity: cause.entity,
    cause: cause.kind,
    signals: all.filter(({ entity }) => isSameEntity(entity, cause.entity)).slice(0, 5),
  };
  const isWeak = ({ kind }: IncidentSignalRef) =>
    signalTraits[kind].from === 'level' || signalTraits[kind].alone !== undefined;
  // The incident lists every signal that it ever had. Prefer those that were raised at planning time and that the plan
  // cleared.
  const wasCleared = ({ kind, entity }: IncidentSignalRef) =>
    proposal?.clears.some((one) => one.kind === kind && isSameEntity(one.entity, entity));
  const rank = (signal: IncidentSignalRef) =>
    Number(!wasCleared(signal)) / 2 +
    4 * Number(signalTraits[signal.kind].alone === 'hint') +
    2 * Number(!steps.some(({ action }) => isSameEntity(action.target, signal.entity))) +
    Number(isWeak(signal));
  const burn = all.filter(({ kind }) => kind === 'slo-burn').slice(0, 1);
  const signalled = all
    .filter(({ kind }) => canSignalTriggerAction(kind))
    .toSorted((a, b) => rank(a) - rank(b))
    // A weak signal, such as an anomaly, is a poor reason to act. If the incident also had an SLO burn signal, the
    // trigger requires both.
    .map((signal) => ({ entity: signal.entity, signals: [signal, ...(isWeak(signal) ? burn : [])] }));
  return [...(isDiagnosed ? [diagnosed] : []), ...signalled];
}

function triggerOf(
  { entity, cause, signals }: Anchor,
  steps: readonly GeneralizedStep[],
  evidence: DecisionEvidence,
): object {
  const { confidence } = evidence.decision.plan.cause;
  const workload = findWorkloadIdInEvidence(entity, evidence);
  const role = evidence.inventory?.workloads.find(({ id }) => id === workload)?.role;
  const name = ['queue', 'replica-group'].includes(entity.kind) ? entity.id : workload;
  // Limit the playbook to this entity's name if a step selects its target by name or the workload's role is unknown.
  // Otherwise it applies to all workloads with the same role.
  const isNamed = role === undefined || steps.some(({ targets }) => targets?.from === 'named');
  return {
    ...(cause === undefined
      ? { signals: signals.map(({ kind, metric }) => (metric === undefined ? kind : { kind, metric })) }
      : { causes: [cause] }),
    ...(isNamed ? name !== null && { names: [name] } : { roles: [role] }),
    ...(cause !== undefined &&
      confidence < diagnosisConfidenceMin && { minConfidence: Math.floor(confidence * 10) / 10 }),
  };
}

function draftOf(
  anchor: Anchor,
  steps: readonly GeneralizedStep[],
  evidence: DecisionEvidence,
  name: string | null,
): DraftPlaybook {
  const { id, plan } = evidence.decision;
  const { entity, cause, signals } = anchor;
  const fault = cause ?? signals[0]!.kind;
  const given = { ...(cause && { cause, confidence: plan.cause.confidence }), entity, signals };
  const planned = steps.flatMap(({ actions }) =>
    actions.map(({ name: action, target }) => ({ action, target: target.id })),
  );
  // Decide whether the playbook should verify that its triggering signal clears. It should if the last step acts on
  // that signal's entity, except for a node, which may stay unhealthy after its work has moved.
  const isOnTrigger = cause === undefined && entity.kind !== 'node' && steps.at(-1)!.targets?.from === 'cause';
  return {
    name: name ?? `on-${fault}-${steps.map(({ action }) => action.split('.')[1]).join('-')}`,
    summary: `On ${fault}: ${steps.map(({ action }) => action).join(', then ')}`.slice(0, 200),
    trigger: triggerOf(anchor, steps, evidence),
    triggerComment: t`${evidence.incident.id}: ${fault} of ${entityKey(entity)}`,
    steps: steps.map((step) => ({ ...step, comments: [`${id}: ${step.actions.map(formatAction).join(', ')}`] })),
    expect: [
      ...(isOnTrigger ? [`!signal.raised(target, "${fault}")`] : []),
      ...(cause !== undefined && causeTraits[cause]?.generic ? ['slo.recovering("$slo")'] : []),
    ],
    tests: [
      { name: `plans what ${id} did`, fixture: fixtureName, given, expect: { plan: planned } },
      { name: 'abstains without the fault', fixture: fixtureName, given: { entity }, expect: 'abstain' },
    ],
    header: [
      t`Learned from ${id} (${plan.playbook}, origin ${plan.proposal?.source ?? plan.origin}). Review every step before you load it.`,
    ],
    footer: notesOn(anchor, evidence),
  };
}

function notesOn({ cause }: Anchor, { decision: { id, plan }, incident }: DecisionEvidence): string[] {
  const earlier = incident.decisions.filter(
    ({ atMs, state, does }) => atMs < plan.atMs && state === 'succeeded' && !does.startsWith('person.page'),
  );
  return [
    ...(cause === undefined
      ? [t`Other faults may raise the same signals: narrow the trigger, or require an approval in the policy.`]
      : []),
    ...(cause !== undefined && causeTraits[cause]?.generic
      ? [t`It runs only under a policy with genericMitigations: true.`]
      : []),
    ...earlier.map((one) => t`${one.id} ran before ${id} and may have helped too: ${one.does}`),
  ];
}

/**
 * Finishes a draft playbook by running its tests; failing tests are left out. Also adds those pre-checks of the
 * original plan that pass on the test fixture.
 */
function tested(
  draft: DraftPlaybook,
  fixture: string,
  { id, plan }: DecisionView,
  declared: readonly string[],
): LearnedPlaybook {
  const passes = (one: DraftPlaybook) => {
    const parsed = parsePlaybook(playbookYaml(one), 'playbook.yaml', declared);
    return parsed.ok && runPlaybookTests(parsed.playbook, () => fixture).every(({ ok }) => ok);
  };
  const { name } = draft;
  if (!passes(draft)) {
    const notes = [...draft.footer, t`It has no test: the journal lacks the data to plan ${id} again.`];
    return { name, files: { 'playbook.yaml': playbookYaml({ ...draft, tests: [], footer: notes }) }, notes };
  }
  const all = plan.steps.at(-1)!.checks ?? plan.checks;
  const checks = all.filter((check) => passes({ ...draft, checks: [check] }));
  const dropped = all.filter((check) => !checks.includes(check));
  const notes = [
    ...draft.footer,
    ...dropped.map((check) => t`${id} also checked this, which the fixture cannot show: ${check}`),
  ];
  return {
    name,
    files: { 'playbook.yaml': playbookYaml({ ...draft, checks, footer: notes }), [fixtureName]: fixture },
    notes,
  };
}
