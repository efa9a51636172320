import { entityKey } from '../../../model/entity.ts';
import type { Incident, RankedCause } from '../../../model/incident.ts';
import { isPage, isPreparation } from '../../../model/plan.ts';
import type { Slo } from '../../../model/slo.ts';
import { canonicalJson } from '../../knowledge/chain.ts';
import type { Knowledge } from '../../knowledge/knowledge.ts';
import type { Redraft } from '../allowed-part.ts';
import { type ConditionFacts, conditionFacts } from '../condition-facts.ts';
import { type PlanDraft, type ProposeInput, proposePlans } from '../propose.ts';
import { isAtRisk, type SloTrend, sloTrend } from './slo-trend.ts';
import { suspectsFor } from './suspects.ts';

interface SloAtRisk {
  readonly slo: Slo;
  readonly trend: SloTrend;
  /** Onset of the first signal about it. */
  readonly sinceMs: number;
}

/** A stutter is over within this time. Until then only a violation, or a suspected change, is acted on. */
const transientMs = 60_000;

/** The SLOs at risk whose signals belong to an incident, the longest suffering first. */
export function slosAtRisk(facts: ConditionFacts, incident: Incident): SloAtRisk[] {
  const own = facts.signals.filter(({ id }) => incident.signalIds.includes(id));
  return (facts.analysis.scene?.slos ?? [])
    .flatMap((slo) => {
      const onsets = own.filter(({ entity }) => entityKey(entity) === entityKey(slo.entity)).map((one) => one.sinceMs);
      const trend = onsets.length === 0 ? null : sloTrend(facts, slo);
      return trend !== null && isAtRisk(trend) ? [{ slo, trend, sinceMs: Math.min(...onsets) }] : [];
    })
    .sort((a, b) => a.sinceMs - b.sinceMs);
}

/** Generic mitigations for the SLOs of an incident, in the order in which to try them. Each is verified by its SLO. */
export function genericDrafts(
  input: ProposeInput,
  knowledge: Knowledge,
  partOf: (whole: PlanDraft, redraft: Redraft) => PlanDraft,
): PlanDraft[] {
  const draftsOn = (suspect: RankedCause) => {
    const about = { ...input, diagnosis: { ...input.diagnosis, causes: [suspect] } };
    return wholeFirst(proposePlans(about).drafts).map((draft) =>
      partOf(draft, (part) =>
        proposePlans({ ...about, ...part }).drafts.find(({ playbook }) => playbook === draft.playbook),
      ),
    );
  };
  const facts = conditionFacts(input);
  const changedAtMs = lastChangeAtMs(knowledge, input.incident);
  return slosAtRisk(facts, input.incident)
    .filter(({ trend }) => trend.fromMs > changedAtMs)
    .flatMap(({ slo, trend, sinceMs }) =>
      suspectsFor(facts, slo, sinceMs)
        .filter(({ kind }) => kind === 'suspected-change' || trend.level > 1 || input.nowMs - sinceMs >= transientMs)
        .flatMap(draftsOn)
        .map((draft) => verifiedBy(slo, draft)),
    );
}

/** A plan that only does what another one prepares with is the fallback for a policy that does not allow the whole. */
function wholeFirst(drafts: readonly PlanDraft[]): readonly PlanDraft[] {
  const preparations = drafts.flatMap(({ steps }) =>
    steps.filter(isPreparation).map(({ action }) => canonicalJson(action)),
  );
  const isPart = ({ steps }: PlanDraft) => steps.every(({ action }) => preparations.includes(canonicalJson(action)));
  return drafts.toSorted((a, b) => Number(isPart(a)) - Number(isPart(b)));
}

/** When a plan for the incident last changed what serves: only samples since then show whether more is needed. */
function lastChangeAtMs({ decisions }: Knowledge, { decisionIds }: Incident): number {
  const changes = decisionIds
    .flatMap((id) => decisions.get(id) ?? [])
    .filter(({ plan }) => plan.risk !== 'safe' && !isPage(plan));
  return Math.max(...changes.flatMap(({ actions }) => [...actions.values()].map(({ atMs }) => atMs)));
}

/** A playbook writes `"$slo"` for the id of the SLO that it is run for. */
function verifiedBy({ id }: Slo, draft: PlanDraft): PlanDraft {
  const expect = draft.verification.expect.map((condition) => condition.replaceAll('"$slo"', () => JSON.stringify(id)));
  return { ...draft, verification: { ...draft.verification, expect } };
}
