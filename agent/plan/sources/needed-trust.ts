import { canonicalJson } from '../../../model/collections/canonical-json.ts';
import type { Diagnosis, RankedCause } from '../../../model/incident.ts';
import { isPageOnlyPlan } from '../../../model/plan.ts';
import type { Signal } from '../../../model/signal.ts';
import { activeSignals } from '../../analyze/run-detectors.ts';
import { countsAs, isEngineSignal, isPushed, managedContext } from '../../analyze/signals/trust.ts';
import { recoveryBatchSize } from '../../guard/recovery-pace.ts';
import { actionHistory } from '../../knowledge/action-history.ts';
import { engineReported, hasQueriedEvidence, withPushedTelemetry } from '../../monitor/evidence.ts';
import { withAliasedHolds } from '../../monitor/find-entities.ts';
import type { PlanDraft, PlanDraftingInput } from '../playbooks/bind-playbook.ts';
import type { Situation } from '../situation.ts';

type Evidence = Pick<PlanDraftingInput, 'diagnosis' | 'monitor' | 'analysis'> & { readonly signals: readonly Signal[] };

/**
 * Drafts an incident's plans on all evidence. A draft's trust is the weakest evidence that it needs: it is drafted again
 * without queried data, then without log text, and has the first level at which it still stands (docs/adr/0012).
 */
export function withNeededTrust(
  situation: Situation,
  draftOn: (input: PlanDraftingInput) => readonly PlanDraft[],
): readonly PlanDraft[] {
  const { agent, incident, diagnosis } = situation;
  const { monitor, analysis, pushed } = agent;
  const signals = activeSignals(analysis);
  const current = withoutEndedFindings(diagnosis, isPushed(incident) ? activeSignals(pushed) : signals);
  const whole: Evidence = { diagnosis: current, monitor, analysis, signals };
  const on = (evidence: Partial<Evidence>) => draftOn(draftingInput(situation, { ...whole, ...evidence }));
  if (isPushed(incident))
    return on({
      monitor: withPushedTelemetry(monitor),
      analysis: pushed,
      signals: [...whole.signals, ...activeSignals(pushed)],
    });
  const drafts = on({});
  if (drafts.length === 0 || !hasQueriedEvidence(monitor)) return drafts;
  const proven = incident.trust === 'queried' ? [] : on(restrictedTo('engine', whole));
  let withoutText: readonly PlanDraft[] | undefined;
  return drafts.map((draft): PlanDraft => {
    if (draft.trust === 'pushed') return draft;
    const ofEngines = proven.find((other) => isPartOf(other, draft));
    if (ofEngines !== undefined) return ofEngines;
    withoutText ??= on(restrictedTo('queried', whole));
    const queried = isPageOnlyPlan(draft) ? draft : withoutText.find((other) => isPartOf(other, draft));
    return queried === undefined ? { ...draft, trust: 'pushed' } : { ...queried, trust: 'queried' };
  });
}

/** A diagnosis stays while a backlog drains, but a profile's finding that has ended needs no repair. */
function withoutEndedFindings(diagnosis: Diagnosis, raised: readonly Signal[]): Diagnosis {
  const hasEnded = ({ condition }: RankedCause) =>
    condition?.program !== undefined && !raised.some((signal) => signal.condition?.key === condition.key);
  if (!diagnosis.causes.some(hasEnded)) return diagnosis;
  return {
    ...diagnosis,
    causes: diagnosis.causes.map((cause) => (hasEnded(cause) ? { ...cause, confidence: 0 } : cause)),
  };
}

function restrictedTo(trust: keyof typeof countsAs, { diagnosis, monitor, analysis, signals }: Evidence): Evidence {
  const known = [...signals, ...(analysis.incidents.cases.get(diagnosis.incidentId)?.signals.values() ?? [])];
  const weaker = new Set<string | null>(known.filter((signal) => !countsAs[trust](signal)).map(({ id }) => id));
  const causes = diagnosis.causes
    .map((cause) => ({
      ...cause,
      confidence: cause.confidenceOn?.[trust] ?? cause.confidence,
      evidenceFor: cause.evidenceFor.filter(({ signalId }) => !weaker.has(signalId)),
    }))
    .filter(({ confidence }) => confidence > 0);
  const left = { diagnosis: { ...diagnosis, causes }, signals: signals.filter(countsAs[trust]) };
  if (trust === 'queried') return { ...left, monitor, analysis };
  const engine = engineReported(monitor);
  const context = analysis.context && managedContext(analysis.context, engine);
  return { ...left, monitor: engine, analysis: { ...analysis, context, slos: analysis.slos.filter(isEngineSignal) } };
}

/** Whether a draft takes some or all of another's actions. Weaker evidence that only adds targets must not hold it up. */
function isPartOf(part: PlanDraft, whole: PlanDraft): boolean {
  const actions = new Set(whole.steps.map(({ action }) => canonicalJson(action)));
  return part.playbook === whole.playbook && part.steps.every(({ action }) => actions.has(canonicalJson(action)));
}

function draftingInput({ agent, incident, nowMs }: Situation, evidence: Evidence): PlanDraftingInput {
  const { options, knowledge } = agent;
  const { playbooks } = options;
  const holds = withAliasedHolds(agent.monitor.observedInventory, [...knowledge.holds.values()]).filter(
    (hold) => hold.untilMs > nowMs,
  );
  const { atFirst } = agent.guard.policy.limits.recovery;
  const atOnce = recoveryBatchSize(actionHistory(knowledge, nowMs), atFirst, nowMs);
  const containment = { policy: agent.guard.policy, knowledge };
  return { knowledge, ...evidence, incident, holds, nowMs, atOnce, containment, playbooks };
}

/** All the evidence, and the part of it that a draft claims to need. What speaks against the draft in either counts. */
export function evidenceBehind(
  { trust }: PlanDraft,
  { agent: { monitor, analysis }, diagnosis }: Situation,
): Evidence[] {
  const whole: Evidence = { diagnosis, monitor, analysis, signals: activeSignals(analysis) };
  return trust === 'pushed' || !hasQueriedEvidence(monitor) ? [whole] : [whole, restrictedTo(trust, whole)];
}
