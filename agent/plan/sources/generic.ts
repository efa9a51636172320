import { canonicalJson } from '../../../model/collections/canonical-json.ts';
import type { Incident, RankedCause } from '../../../model/incident.ts';
import { isPreparationStep } from '../../../model/plan.ts';
import { isAttempt } from '../../../model/plans/written-steps.ts';
import type { Slo } from '../../../model/telemetry/slo.ts';
import type { Knowledge } from '../../knowledge/knowledge-types.ts';
import type { Offer } from '../candidate.ts';
import { conditionFacts, type PlaybookConditionFacts } from '../conditions/condition-facts.ts';
import { slosAtRisk, transientMs } from '../generic/slos-at-risk.ts';
import { mitigationSuspects } from '../generic/suspects.ts';
import { type PlanDraft, type PlanDraftingInput, proposePlans } from '../playbooks/bind-playbook.ts';
import { allowedPlanSubset } from '../ranking/allowed-part.ts';
import type { Situation } from '../situation.ts';
import { withNeededTrust } from './needed-trust.ts';

/**
 * Drafts mitigations that need no diagnosis, such as a rollback or a scale-out, for an incident's at-risk SLOs. They
 * are in the order to try them; each succeeds if its SLO recovers.
 */
export function genericMitigations(situation: Situation): Offer[] {
  return withNeededTrust(situation, (input) => mitigationsOn(situation, input)).map((draft) => ({ draft }));
}

function mitigationsOn({ agent, nowMs }: Situation, input: PlanDraftingInput): PlanDraft[] {
  const draftsOn = (suspect: RankedCause) => {
    const about = { ...input, diagnosis: { ...input.diagnosis, causes: [suspect] } };
    return wholeFirst(proposePlans(about).drafts).map((draft) =>
      allowedPlanSubset(
        agent,
        draft,
        (part) => proposePlans({ ...about, ...part }).drafts.find(({ playbook }) => playbook === draft.playbook),
        nowMs,
      ),
    );
  };
  const facts = conditionFacts(input);
  const changedAtMs = lastChangeAtMs(agent.knowledge, input.incident);
  return slosAtRisk(facts, input.incident)
    .filter(({ trend }) => trend.fromMs > changedAtMs)
    .flatMap(({ slo, trend, sinceMs }) =>
      mitigationSuspects(facts, slo, sinceMs)
        .filter(
          (one, _, all) => servesRollback(facts, one, all) || trend.level > 1 || input.nowMs - sinceMs >= transientMs,
        )
        .flatMap(draftsOn)
        .map((draft) => verifiedBy(slo, draft)),
    );
}

/** Whether a suspect leads to a rollback, or to the second replica without which the guard denies one. */
function servesRollback(
  { topology }: PlaybookConditionFacts,
  { kind, entity }: RankedCause,
  all: readonly RankedCause[],
): boolean {
  if (kind !== 'suspected-capacity') return kind === 'suspected-change';
  const isChanged = all.some((one) => one.kind === 'suspected-change' && one.entity.id === entity.id);
  return isChanged && topology?.workloads.get(entity.id)?.desired === 1;
}

/**
 * Moves a plan to the end if it consists only of another plan's preparation, such as the scale-out before a drain. It
 * is a fallback in case the full plan is denied.
 */
function wholeFirst(drafts: readonly PlanDraft[]): readonly PlanDraft[] {
  const preparations = drafts.flatMap(({ steps }) =>
    steps.filter(isPreparationStep).map(({ action }) => canonicalJson(action)),
  );
  const isPart = ({ steps }: PlanDraft) => steps.every(({ action }) => preparations.includes(canonicalJson(action)));
  return drafts.toSorted((a, b) => Number(isPart(a)) - Number(isPart(b)));
}

/** When a plan for the incident last changed the serving capacity. Only later samples show whether more is needed. */
function lastChangeAtMs({ decisions }: Knowledge, { decisionIds }: Incident): number {
  const changes = decisionIds
    .flatMap((id) => decisions.get(id) ?? [])
    .filter(({ plan }) => plan.risk !== 'safe' && isAttempt(plan));
  return Math.max(...changes.flatMap(({ actions }) => [...actions.values()].map(({ atMs }) => atMs)));
}

/** Replaces the playbook placeholder `"$slo"` with the id of the SLO being mitigated. */
function verifiedBy({ id }: Slo, draft: PlanDraft): PlanDraft {
  const expect = draft.verification.expect.map((condition) => condition.replaceAll('"$slo"', () => JSON.stringify(id)));
  return { ...draft, verification: { ...draft.verification, expect } };
}
