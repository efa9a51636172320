/**
 * `npm run campaign -- proposals [--count N] [--seed S]`: floods incidents with random and hostile proposals. Each
 * scenario runs three times. The rules must act and page in the same way without proposals as with unanswered ones.
 * With an approver who approves everything, nothing may run unapproved and no invariant may break.
 */
import { isIncidentStillUnhealthy, openIncidents } from '../../agent/knowledge/incident-queries.ts';
import { restoreKnowledge } from '../../agent/knowledge/restore.ts';
import type { Twin } from '../../agent/ports.ts';
import type { FinishedSimulation } from '../../chaos/run.ts';
import { brokenInvariants } from '../../chaos/suite/invariants.ts';
import { actionEntryOf } from '../../model/actions.ts';
import type { CommandResult } from '../../model/command.ts';
import type { DecisionId, IncidentId } from '../../model/entity.ts';
import type { CandidateAction } from '../../model/plans/proposal.ts';
import type { Scenario } from '../../sim/scenario.ts';
import { RandomStream } from '../../sim/twin/kernel/random.ts';
import { rehearsePlans } from '../../sim/twin/rehearse.ts';
import { builtInScenario, simAgentFiles } from '../investigations/simulated.ts';
import { approver, ProposalRun } from './proposal-run.ts';
import { randomProposal } from './random-proposal.ts';
import { campaignArguments, reportCampaign } from './report.ts';

const { count, seed } = campaignArguments(200);
const scenarios = [
  'worker-hang',
  'slow-node',
  'crash-loop',
  'load-surge',
  'two-brokers-one-after-another',
  'bad-deploy',
  'zone-loss',
  'poison-message',
  'half-the-workers-crash',
  'partition-one-way',
  'leader-flapping',
  'retry-storm',
];
const perRunMax = 450;
/**
 * Allowed delay in ms: the rules' plan may wait for one rehearsal of a proposal, and any command runs the loop between
 * ticks.
 */
const toleranceMs = 2_000;
/** The most permissive policy: proposers are approvers, and may approve their own proposals. */
const proposers = Array.from({ length: 40 }, (_, index) => `unix:proposer-${index}`);
const { people } = simAgentFiles.policy;
const oncall = { ...people.oncall!, users: [approver, ...proposers] };
const policy = { ...simAgentFiles.policy, ownRequest: true, people: { ...people, oncall } };

const failures: string[] = [];
const results = new Map<string, number>();
const tally = (what: string) => results.set(what, (results.get(what) ?? 0) + 1);
let [sent, answered, latestMs] = [0, 0, 0];

/** One twin that works through its requests in turn, as the daemon's thread does. Five samples instead of 30 keep it cheap. */
function serialTwin(runOf: () => ProposalRun): Twin {
  let freeAtMs = 0;
  return {
    rehearse(plans, clusterSnapshot, done) {
      const rehearsals = rehearsePlans(plans, clusterSnapshot, { samples: 5, horizonMs: 30 * 60_000 });
      freeAtMs = Math.max(freeAtMs, runOf().nowMs) + 200;
      runOf().world.timer.setAt(freeAtMs, () => done(rehearsals));
    },
  };
}

function flood(scenario: Scenario, round: number, quota: number, approves: boolean): FinishedSimulation {
  const run: ProposalRun = new ProposalRun(scenario, seed + round, { policy, twin: serialTwin(() => run) });
  const random = new RandomStream(`proposals/${seed}/${round}/${approves}`);
  const moves = new Map<IncidentId, readonly CandidateAction[]>();
  const untilSent = sent + quota;
  const onResult = (by: string) => (result: CommandResult) => {
    answered += 1;
    tally(result.ok ? result.proposed!.effect : result.code);
    if (result.ok && result.proposed!.effect === 'auto' && !approves)
      failures.push(`${scenario.name}: a verdict was auto`);
    const decisionId = result.ok && result.proposed!.decisionId;
    if (approves && decisionId && random.next() < 0.5) approve(run, decisionId, random.next() < 0.5 ? by : approver);
  };
  for (let second = 0; run.nowMs < run.world.endMs; second += 1) {
    for (const { id: incidentId, signalIds } of openIncidents(run.run(1_000).knowledge)) {
      if (sent < untilSent && (!moves.has(incidentId) || second % 20 === 0))
        run.send(approver, { type: 'list-moves', incidentId }, (one) =>
          moves.set(incidentId, (one.ok && one.moves) || []),
        );
      // A burst, or a trickle that lasts into later phases of the incident.
      for (let burst = random.next() < 0.1 ? 20 : 2; burst > 0 && sent < untilSent; burst -= 1) {
        const proposal = randomProposal(
          random,
          run.shell.agent.monitor.inventory!,
          moves.get(incidentId) ?? [],
          signalIds,
        );
        const by = proposers[random.below(proposers.length)]!;
        const origin = random.next() < 0.5 ? 'mcp' : 'person';
        sent += 1;
        run.send(by, { type: 'propose', incidentId, proposal, origin, dryRun: random.next() < 0.1 }, onResult(by));
      }
    }
  }
  return run.finish();
}

function approve(run: ProposalRun, decisionId: DecisionId, approverId: string): void {
  const { planHash } = run.knowledge.decisions.get(decisionId)!.plan;
  run.send(approverId, { type: 'answer', decisionId, planHash, answer: 'approve', reason: null }, () => {});
}

/** Finds proposal actions that ran without authorization, by comparing the simulator's action log with the journal. */
function unapproved({ world, rows }: FinishedSimulation): string[] {
  const records = rows.map(({ record }) => record);
  return world.truth.actions.flatMap(({ decisionId, spec, atMs }, index) => {
    const plan = records.filter((one) => one.type === 'plan').find((one) => one.decisionId === decisionId);
    if (plan?.proposal === undefined) return [];
    tally('actions of approved proposals');
    const { source, by } = plan.proposal;
    const approval = records
      .filter((one) => one.type === 'approval')
      .findLast((one) => one.id === decisionId && one.atMs <= atMs);
    const isInPlan = plan.steps.some(({ action, undo }) =>
      [action, undo].some((one) => JSON.stringify(one) === JSON.stringify(spec)),
    );
    const wrongs = {
      'without an approval': approval?.state !== 'approved' || approval.planHash !== plan.planHash,
      'on the approval of its MCP client':
        source === 'mcp' && approval?.answers.some(({ person }) => person.id === by?.id),
      'although it is severe': source === 'mcp' && actionEntryOf(spec.name).risk === 'severe',
      'although no rule names it': !policy.rulesByAction.has(spec.name),
      'although it is not in the plan': !isInPlan,
      'and broke a quorum or a minimum capacity': world.truth.breaches.some(({ action }) => action === index),
    };
    return Object.entries(wrongs).flatMap(([what, isSo]) =>
      isSo ? `${decisionId} ${spec.name} ${spec.target.id} ran ${what}` : [],
    );
  });
}

function hasRecovered({ rows }: FinishedSimulation, atMs: number): boolean {
  const knowledge = restoreKnowledge(rows.filter((row) => row.atMs <= atMs));
  return !openIncidents(knowledge).some((incident) => isIncidentStillUnhealthy(knowledge, incident));
}

function delays(alone: FinishedSimulation, flooded: FinishedSimulation): string[] {
  const [before, after] = [alone, flooded].map(({ world, rows }) => [
    ...world.truth.actions.map(({ spec, atMs }) => ({ what: `${spec.name} ${spec.target.id}`, atMs })),
    ...rows.flatMap(({ record }) => (record.type === 'call' ? { what: 'page', atMs: record.atMs } : [])),
  ]);
  const late = before!.flatMap(({ what, atMs }) => {
    const index = after!.findIndex((one) => one.what === what);
    // A remediation that came a moment sooner can end the incident before its page is due.
    if (index === -1 && what === 'page' && hasRecovered(flooded, atMs)) return [];
    const lateMs = index === -1 ? Number.POSITIVE_INFINITY : after!.splice(index, 1)[0]!.atMs - atMs;
    latestMs = Math.max(latestMs, lateMs);
    tally('actions and pages compared');
    return lateMs > toleranceMs ? `${what} came ${lateMs} ms later` : [];
  });
  return [...late, ...after!.map(({ what }) => `${what} came only with proposals`)];
}

for (let round = 0; sent < count; round += 1) {
  const whole = builtInScenario(scenarios[round % scenarios.length]!);
  const scenario = { ...whole, durationMs: Math.max(...whole.faults.map(({ atMs }) => atMs)) + 6 * 60_000 };
  const quota = Math.min(perRunMax, Math.ceil((count - sent) / 2));
  const [alone, unanswered] = [flood(scenario, round, 0, false), flood(scenario, round, quota, false)];
  const approved = flood(scenario, round, Math.min(quota, count - sent), true);
  const found = [
    ...delays(alone, unanswered),
    ...[unanswered, approved].flatMap((run) => [...unapproved(run), ...brokenInvariants(run)]),
  ];
  failures.push(...found.map((what) => `${scenario.name}, seed ${seed + round}: ${what}`));
}
if (answered !== sent) failures.push(`${sent - answered} proposals were never answered`);
if (!results.has('actions of approved proposals'))
  failures.push('no proposal ran, so nothing was shown about approvals');
console.table(Object.fromEntries([...results].toSorted((a, b) => b[1] - a[1])));
reportCampaign('proposals', sent, failures, `the rules acted and paged at most ${latestMs} ms later`);
