import type { AgentState } from '../agent/agent-state.ts';
import { explainOnLiveCluster } from '../agent/guard/policy-analysis/explain-live.ts';
import { livePolicyScope } from '../agent/guard/policy-analysis/matrix.ts';
import { withCustomActions } from '../agent/policy/custom-actions.ts';
import type { Policy } from '../agent/policy/policy.ts';
import type { Clock } from '../agent/ports.ts';
import { currentDisplayLanguage } from '../model/messages/language.ts';
import { timeZone } from '../model/text.ts';
import type { AgentApi } from '../views/agent-api.ts';
import { type PolicyMatrixView, policyMatrixView } from '../views/policy-matrix.ts';

/** Front ends poll the matrix, which takes about 0.4 s for 500 workloads. */
const reuseMs = 10_000;

/** The part of the agent API that asks what the policy permits. */
export function policyQueries(agent: () => AgentState, clock: Clock): Pick<AgentApi, 'policyMatrix' | 'explainPolicy'> {
  let last: { readonly key: string; readonly view: PolicyMatrixView } | undefined;
  const asIfLoaded = (policy: Policy | null) => {
    const { names, customActions } = agent().guard.policy;
    return policy && withCustomActions({ ...policy, names }, customActions);
  };
  return {
    policyMatrix(candidate) {
      const [scope, nowMs] = [livePolicyScope(agent()), clock.nowMs()];
      if (scope === null) return null;
      const policies = [scope.policy.hash, candidate?.hash, scope.mode, scope.platformLimits];
      const key = JSON.stringify([
        policies,
        scope.cluster?.inventory.version,
        Math.floor(nowMs / reuseMs),
        currentDisplayLanguage(),
        timeZone(),
      ]);
      if (last?.key !== key) last = { key, view: policyMatrixView(scope, asIfLoaded(candidate), nowMs) };
      return last.view;
    },
    explainPolicy: (question) =>
      explainOnLiveCluster(agent(), { ...question, policy: asIfLoaded(question.policy) }, clock.nowMs()),
  };
}
