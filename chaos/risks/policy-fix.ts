import { parse } from 'yaml';
import type { AgentFiles } from '../../daemon/agent-files.ts';
import { compileAgentFiles, editablePolicyOf } from '../../daemon/portable-agent-files.ts';
import type { ActionSpec } from '../../model/actions.ts';
import { t } from '../../model/messages/language.ts';
import { workloadNeedingDowntime } from '../../model/plans/downtime-hint.ts';
import type { GuardCheck, Verdict } from '../../model/verdict.ts';
import type { ClusterSpec } from '../../sim/cluster/spec.ts';
import type { Fix } from './cluster-fix.ts';
import { workloadsOf } from './cluster-graph.ts';
import type { Play } from './player.ts';

interface Denial {
  readonly verdict: Verdict;
  readonly action: ActionSpec;
}

/** The denied plan with the most direct remedy. `remedies` are the actions that can end the fault. */
export function denialIn({ records, actions }: Play, remedies: readonly string[]): Denial | null {
  const verdicts = records.filter((record) => record.type === 'verdict');
  const denials = records.flatMap((record) => {
    if (record.type !== 'plan' || actions.some(({ decisionId }) => decisionId === record.decisionId)) return [];
    const verdict = verdicts.findLast(({ decisionId }) => decisionId === record.decisionId);
    const action = record.steps.find((step) => remedies.includes(step.action.name))?.action;
    return action && verdict?.effect === 'deny' && verdict.rule !== 'limits.holdDown' ? { verdict, action } : [];
  });
  return denials.toSorted((a, b) => remedies.indexOf(a.action.name) - remedies.indexOf(b.action.name))[0] ?? null;
}

interface PolicyDocument {
  mode?: string;
  limits?: { allowDowntime?: string[] };
  rules?: { readonly id: string; when?: string }[];
}

/** Makes the narrowest edit that passes a check, and describes it. Null for a safety limit, which is never loosened. */
function lift(
  policy: PolicyDocument,
  check: GuardCheck,
  { name, target }: ActionSpec,
  cluster: ClusterSpec,
): string | null {
  if (check.ruleToAdd) {
    policy.rules = [...(policy.rules ?? []), ...parse(check.ruleToAdd)];
    return t`add the rule ${check.ruleToAdd.slice(2)}`;
  }
  if (check.code === 'GUARD_MODE' && policy.mode !== 'propose') {
    policy.mode = 'propose';
    return t`set ${'mode: propose'}`;
  }
  const needsDowntime = workloadNeedingDowntime(check.why);
  const allowed = policy.limits?.allowDowntime ?? [];
  if (needsDowntime !== null && !allowed.includes(needsDowntime)) {
    policy.limits = { ...policy.limits, allowDowntime: [...allowed, needsDowntime] };
    return t`add ${needsDowntime} to limits.allowDowntime`;
  }
  const owner = (target.kind === 'instance' && workloadsOf(cluster, target)[0]?.id) || target.id;
  const rule = policy.rules?.find(({ id }) => check.name === `rule.${id}`);
  if (!rule) return null;
  const exception = `action.name != "${name}" || target.${owner === target.id ? 'id' : 'workload'} != ${JSON.stringify(owner)}`;
  rule.when = rule.when ? `(${rule.when}) && (${exception})` : exception;
  return t`exempt ${name} on ${owner} from rule ${rule.id}`;
}

/** Lifting one denial may uncover the next. */
const roundsMax = 3;

/** Edits a copy of the policy until the agent repairs the fault. */
export function findPolicyFix(
  { files, cluster, remedies }: { files: AgentFiles; cluster: ClusterSpec; remedies: readonly string[] },
  blocked: Play,
  replay: (files: AgentFiles) => Play | null,
): Fix | null {
  const policy = editablePolicyOf(files) as PolicyDocument;
  const steps: string[] = [];
  let denial = denialIn(blocked, remedies);
  for (let round = 0; round < roundsMax && denial; round++) {
    const { verdict, action } = denial;
    const edits = verdict.checks
      .filter(({ effect }) => effect === 'deny')
      .flatMap((check) => lift(policy, check, action, cluster) ?? []);
    const edited = edits.length > 0 && compileAgentFiles(files, JSON.stringify(policy));
    if (!edited) return null;
    steps.push(...edits);
    const played = replay(edited);
    if (played === null) return null;
    if (played.hasRecovered && played.lostMs < blocked.lostMs)
      return { advice: t`Fix in the policy: ${[...new Set(steps)].join('; ')}.`, lostMs: played.lostMs };
    denial = denialIn(played, remedies);
  }
  return null;
}
