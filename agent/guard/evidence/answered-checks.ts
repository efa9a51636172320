import { idsNamed } from '../../../model/cluster/entity-alias.ts';
import { entityKey } from '../../../model/entity.ts';
import { isChosenByRules } from '../../../model/plans/chooser.ts';
import { type GrantKind, grantKinds } from '../../../model/plans/plan-evidence.ts';
import { matchesIdGlob } from '../../../model/strings/glob.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { rolloutSeenWithinMs } from '../../analyze/services/symptoms.ts';
import { affectedWithAncestors, isUndoEffect } from '../effects.ts';
import type { GuardContext } from '../guard-input.ts';

interface Answer {
  readonly by: readonly GrantKind[];
  /** An owner, a team or the platform that writes this key of `limits` keeps the check. */
  readonly unlessWritten?: string;
}

const changes: readonly GrantKind[] = ['hang', 'regression', 'saturation', 'trial'];

/** The checks, by name, that ask an approver what the evidence has already shown. All others bind as they do without it. */
const answers: Readonly<Record<string, Answer>> = {
  origin: { by: grantKinds },
  evidence: { by: grantKinds },
  rehearsal: { by: grantKinds },
  recentChange: { by: ['regression', 'trial'], unlessWritten: 'personQuiet' },
  personChange: { by: changes, unlessWritten: 'personQuiet' },
  giveBack: { by: ['saturation', 'trial'] },
  'stateAfter.downtime': { by: changes },
  'limits.keepHealthy': { by: changes, unlessWritten: 'keepHealthy' },
  'limits.capacityAtOnce': { by: changes, unlessWritten: 'capacityAtOnce' },
  'limits.targetsAtOnce': { by: changes, unlessWritten: 'targetsAtOnce' },
  'limits.oneFailureDomainAtATime': { by: changes, unlessWritten: 'oneFailureDomainAtATime' },
  'limits.holdDown': { by: ['hang'], unlessWritten: 'holdDown' },
};

export function isAnsweredByEvidence(context: GuardContext, { name, effect, why }: GuardCheck): boolean {
  const { granted, plan, facts } = context;
  const answer = answers[name];
  if (granted === undefined || !answer?.by.includes(granted)) return false;
  // Where trials are granted, only the facts count that the conditions read, and not who proposed a repair or why.
  const ignoresSource = facts.evidenceWithoutTrials !== undefined && plan.kind === 'remediation';
  if (!ignoresSource && (plan.trust === 'pushed' || !isChosenByRules(plan))) return false;
  if (answer.unlessWritten && isWritten(answer.unlessWritten, context)) return false;
  // A twin that fits the measurements is still heard.
  if (name === 'rehearsal') return why.code === 'unfit-twin-objects';
  if (name === 'personChange' && isPersonAtWork(context)) return false;
  // The one denial that is lifted is a wait, which the measured time without progress replaces.
  return effect === 'ask' || name === 'limits.holdDown';
}

function isWritten(key: string, { policy, facts }: GuardContext): boolean {
  const ids = facts.evidence?.()?.workloadIds ?? [];
  const isNamed = (pattern: string) =>
    ids.some((id) => matchesIdGlob(id, pattern) || idsNamed([facts.inventory], 'workload', pattern).includes(id));
  return (
    policy.writtenLimits.has(key) ||
    Object.entries(policy.limits.workloads ?? {}).some(([pattern, own]) => key in own && isNamed(pattern))
  );
}

/** Whether somebody has stopped a target, or has restarted or scaled it during the fault. */
function isPersonAtWork({ facts, effects, policy, targets, nowMs }: GuardContext): boolean {
  const affected = affectedWithAncestors(effects);
  const recent = facts.history.flatMap(({ did, target, atMs }) =>
    did?.code === 'changed-by-person' && affected.has(entityKey(target)) && nowMs - atMs < policy.limits.personQuiet
      ? { kind: did.values.did, atMs }
      : [],
  );
  const deploys = recent.filter(({ kind }) => kind === 'version' || kind === 'settings');
  // A symptom that returns keeps its earlier age, but a regression begins with its deploy.
  const onsetMs = Math.max(facts.causeSinceMs, ...(targets.every(isUndoEffect) ? deploys.map(({ atMs }) => atMs) : []));
  // An engine may report the last part of a deploy after its first symptom.
  return recent
    .filter((change) => !deploys.includes(change))
    .some(({ kind, atMs }) => kind === 'stop' || kind === 'other' || atMs > onsetMs + rolloutSeenWithinMs);
}
