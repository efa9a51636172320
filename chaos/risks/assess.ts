import type { AgentFiles } from '../../daemon/agent-files.ts';
import { t } from '../../model/messages/language.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import type { Repair } from '../../model/simulation/risk.ts';
import { isVerdictDueToApproval } from '../../model/verdict.ts';
import { faultKindOf } from '../../sim/faults/catalogue.ts';
import { type Fix, findClusterFix } from './cluster-fix.ts';
import type { Experiment } from './experiments.ts';
import { isCostly, type Play, type Player, play } from './player.ts';
import { denialIn, findPolicyFix } from './policy-fix.ts';
import type { Finding } from './screen.ts';

/** These checks compare with the size of the cluster, so a slice can fail them where the whole would not. */
const clusterWideChecks = ['limits.storm', 'limits.fixable', 'inventory'];

/** Null if the slice does not do, and the whole cluster may not be played. */
function playWithAgent(player: Player, experiment: Experiment, files: AgentFiles, playsAll: boolean): Play | null {
  const [whole, cluster] = [player.scenario.cluster, player.clusterFor(experiment)];
  const played = play(player, experiment, cluster, files);
  const rules = files.policy.rules.filter(({ clauses }) =>
    clauses.some(({ text }) => text.includes('.unhealthyRatio')),
  );
  const isDistorted = played.records.some((record) =>
    record.type === 'verdict'
      ? record.checks.some(({ ok, name }) => !ok && clusterWideChecks.includes(name))
      : record.type === 'plan' &&
        record.steps.some(({ action }) => rules.some(({ actions }) => actions.has(action.name))),
  );
  if (cluster === whole || !isDistorted) return played;
  return playsAll || !isCostly(whole) ? play(player, experiment, whole, files) : null;
}

/** What the wait for an approver costs, where nothing removes the risk. */
function withoutWaiting(player: Player, experiment: Experiment, waited: Play): Fix | null {
  const scenario = { ...player.scenario, people: player.scenario.people.map((person) => ({ ...person, afterMs: 0 })) };
  const { lostMs } = play({ ...player, scenario }, experiment, player.clusterFor(experiment), player.files);
  return lostMs < waited.lostMs ? { advice: t`To shorten it, approve the repair at once.`, lostMs } : null;
}

function repairOf(
  { hasRecovered, isBacklogGrowing, actions, records, lostMs }: Play,
  lostMsNoAgent: number,
): Repair | null {
  if (!hasRecovered || isBacklogGrowing) return null;
  if (actions.length === 0 || lostMs >= lostMsNoAgent) return 'by-itself';
  const wasApproved = records.some(
    (record) =>
      record.type === 'verdict' &&
      isVerdictDueToApproval(record) &&
      actions.some(({ decisionId }) => decisionId === record.decisionId),
  );
  return wasApproved ? 'after-approval' : 'alone';
}

/** Plays a risk with the agent, and searches for the change that removes it. */
export function assess(player: Player, finding: Finding, playsAll = false): Finding {
  const { experiment, risk } = finding;
  if (!risk) return finding;
  const { files } = player;
  const cluster = player.clusterFor(experiment);
  const replay = (used: AgentFiles) => playWithAgent(player, experiment, used, playsAll);
  const played = replay(files);
  if (played === null) return finding;
  const remedies = faultKindOf(experiment.kind).addressedBy;
  const repaired = repairOf(played, risk.sloMsLostNoAgent);
  const denial = repaired ? null : denialIn(played, remedies);
  const inPolicy = () =>
    denial && (playsAll || !isCostly(cluster)) ? findPolicyFix({ files, cluster, remedies }, played, replay) : null;
  const sooner = () =>
    repaired === 'after-approval' && !player.isLarge ? withoutWaiting(player, experiment, played) : null;
  const fix = findClusterFix(player, experiment, cluster) ?? inPolicy() ?? sooner();
  const noFix =
    played.lostMs === 0 ? t`No change is needed while the agent runs.` : t`No change that removes it was found.`;
  return {
    ...finding,
    risk: {
      ...risk,
      sloMsLost: played.lostMs,
      repair: repaired ?? (denial ? 'blocked' : 'no'),
      actions: [...new Set(played.actions.map(({ spec }) => `${spec.name} ${spec.target.id}`))],
      blockedBy: denial?.verdict.rule ?? null,
      blockedWhy: denial && renderStatement(denial.verdict.why).replace(/\.$/, ''),
      advice: fix?.advice ?? noFix,
      sloMsLostWithAdvice: fix?.lostMs ?? null,
    },
  };
}
