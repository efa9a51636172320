/**
 * `npm run campaign -- reach --all | SCENARIO...`: with no triggers and no generic mitigations, checks that the
 * oracle's action is among the offered candidate actions, and that an approved proposal of it resolves the scenario.
 * The oracle is slow, so its actions are read from docs/measurements/oracle.md, which `campaign:limit --write` records
 * from the same seed.
 */

import { parseArgs } from 'node:util';
import { openIncidents } from '../../agent/knowledge/incident-queries.ts';
import { runWithoutAgent } from '../../chaos/suite/baseline.ts';
import { brokenInvariants } from '../../chaos/suite/invariants.ts';
import { parseDurationMs } from '../../config/units.ts';
import type { IncidentId } from '../../model/entity.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import type { CandidateAction } from '../../model/plans/proposal.ts';
import { signalTraits } from '../../model/signal.ts';
import { sloLossSampleIntervalMs } from '../../sim/truth.ts';
import { builtInScenario } from '../investigations/simulated.ts';
import { readOracleResults } from './oracle-results.ts';
import { approver, ProposalRun, proposer } from './proposal-run.ts';

const goal = 0.9;
/** The operator lists the candidate actions at this interval, in ms, and proposes each at most `triesMax` times. */
const pollEveryMs = 30_000;
const triesMax = 2;
/** No SLO may be violated for this long before the end, ms. */
const healthyForMs = 2 * 60_000;
/** A third operator, because reclaiming a disk takes the approvals of both others. */
const by = 'token:local';

interface OracleAction {
  /** When the oracle did it, ms after the start. Before that, its fault has not begun. */
  readonly atMs: number;
  readonly action: string;
  readonly target: string;
  /** The replica count of a scale-out. */
  readonly to: string | undefined;
  rank: number | null;
  tries: number;
  hasSucceeded: boolean;
}

const { seed, results: oracleResults } = readOracleResults();
/** The scenarios in which the oracle acts and then loses no SLO time. */
const fixable = new Map(
  Object.entries(oracleResults)
    .filter(([, { sloMsLost }]) => sloMsLost === 0)
    .map(([scenario, { log }]) => [scenario, log] as const),
);

function actionsIn(actionLog: readonly string[]): OracleAction[] {
  return actionLog.map((line) => {
    const [action = '', target = '', param, value] = line.split(': ')[1]!.split(' ');
    // Playbooks start a stopped instance by restarting it.
    const named = action === 'instance.start' ? 'instance.restart' : action;
    const atMs = parseDurationMs(line.split(': ')[0]!.replace('min', 'm').replaceAll(' ', ''))!;
    return {
      atMs,
      action: named,
      target,
      to: param === 'to' ? value : undefined,
      rank: null,
      tries: 0,
      hasSucceeded: false,
    };
  });
}

const matchesCandidate = ({ action, target }: OracleAction, move: CandidateAction) =>
  move.action === action && move.target.endsWith(`/${target}`);

/**
 * Proposes the oracle's actions that are on offer, two together if the guard allows.
 * @returns whether an MCP client could have proposed them too; null if nothing was proposed
 */
function proposeOffered(run: ProposalRun, incidentId: IncidentId, wanted: readonly OracleAction[]): boolean | null {
  const moves = run.candidateActions(incidentId);
  const isViolated = run.shell.agent.analysis.slos.some(({ good }) => good === false);
  const offered = wanted
    .filter(
      ({ atMs, tries, hasSucceeded }) =>
        run.world.startMs + atMs <= run.nowMs && tries < triesMax && (!hasSucceeded || isViolated),
    )
    .filter((one) => moves.some((move) => matchesCandidate(one, move)));
  for (const one of offered) one.rank ??= moves.findIndex((move) => matchesCandidate(one, move)) + 1;
  const groups = [...(offered.length > 1 ? [offered.slice(0, 2)] : []), ...offered.map((one) => [one])];
  for (const group of groups) {
    // The oracle's count was chosen a second after the fault; a second try takes the default that is offered now.
    for (const isOracles of group.some(({ to, tries }) => to !== undefined && tries === 0) ? [true, false] : [false]) {
      const steps = group.map(({ action, target, to }) => [action, target, ...(isOracles && to ? [to] : [])].join(':'));
      const asks = (origin: 'person' | 'mcp') => {
        const checked = run.propose(incidentId, steps, { by, origin, dryRun: true });
        return checked.ok && checked.proposed!.effect === 'ask';
      };
      if (!asks('person')) continue;
      const byProgram = asks('mcp');
      const result = run.propose(incidentId, steps, { by });
      const decision = result.ok ? run.knowledge.decisions.get(result.proposed!.decisionId!) : undefined;
      if (decision?.approval == null) continue;
      for (const operator of [approver, proposer]) run.answer(decision.id, operator);
      run.until(() => decision.outcome !== null || decision.actions.size > 0, 60_000);
      run.until(() => !run.shell.agent.executions.has(decision.id), 3 * 60_000);
      for (const one of group) {
        one.tries += 1;
        one.hasSucceeded = decision.outcome?.result === 'succeeded';
      }
      return byProgram;
    }
  }
  return null;
}

function runScenario(name: string) {
  const scenario = builtInScenario(name);
  const wanted = actionsIn(fixable.get(name)!);
  const run = new ProposalRun(scenario, seed);
  const byProgram: boolean[] = [];
  const isDone = () => wanted.every(({ tries }) => tries >= triesMax);
  const lastFaultAtMs = run.world.startMs + Math.max(...scenario.faults.map(({ atMs }) => atMs));
  const hasBeenTried = () => run.nowMs > lastFaultAtMs && wanted.every(({ tries }) => tries > 0);
  const isIdle = () => openIncidents(run.knowledge).length + run.shell.agent.executions.plans().length === 0;
  while (run.nowMs < run.world.endMs && !(hasBeenTried() && isIdle())) {
    for (const { id, openedAtMs, signalIds } of openIncidents(run.run(pollEveryMs).knowledge)) {
      if (run.nowMs - openedAtMs < pollEveryMs || isDone()) continue;
      // An incident that is only about log lines or missing telemetry is not the one to remediate.
      const signals = signalIds.flatMap((one) => run.knowledge.signals.get(one) ?? []);
      if (signals.every(({ kind }) => ['text', 'view'].includes(signalTraits[kind].from))) continue;
      byProgram.push(...[proposeOffered(run, id, wanted) ?? []].flat());
    }
  }
  // Nothing more would be proposed, and the cluster alone is much faster to simulate.
  if (isIdle()) run.shell.stop();
  run.world.runUntilMs(Math.max(run.nowMs, run.world.endMs));
  const { lossCurve, sloMsLost, faults } = run.world.truth;
  const isHealthy = lossCurve.at(-1) === lossCurve.at(-1 - healthyForMs / sloLossSampleIntervalMs);
  const broken = brokenInvariants(run.finish());
  const aloneMs = runWithoutAgent(scenario, seed).baseline.sloMsLost;
  const hasHelped =
    aloneMs > 0
      ? sloMsLost < aloneMs
      : faults.every(({ fault, state }) => state === 'mitigated' || fault.kind.startsWith('telemetry'));
  const outcomes = [...run.knowledge.decisions.values()].flatMap(({ outcome }) => outcome?.result ?? []);
  const offered = wanted.some(({ rank }) => rank !== null);
  const resolved = isHealthy && hasHelped && outcomes.includes('succeeded');
  const ranks = wanted.map(
    ({ action, target, rank }) => `${action} ${target} ${rank === null ? 'not offered' : `A${rank}`}`,
  );
  const lost = `${Math.round(sloMsLost / 1_000)} s lost of ${Math.round(aloneMs / 1_000)} s`;
  console.log(
    `${name}: ${resolved ? 'resolved' : 'NOT RESOLVED'}, ${lost}; ${[...ranks, ...outcomes, ...broken].join(', ')}`,
  );
  for (const { id, outcome } of resolved ? [] : run.knowledge.decisions.values())
    if (outcome !== null) console.log(`  ${id}: ${renderStatement(outcome.why)}`);
  return { offered, resolved, byProgram: resolved && !byProgram.includes(false), broken: broken.length > 0 };
}

const { values, positionals } = parseArgs({ options: { all: { type: 'boolean' } }, allowPositionals: true });
const names = values.all ? [...fixable.keys()] : positionals;
if (names.length === 0 || names.some((name) => !fixable.has(name))) {
  console.error(`usage: --all, or some of: ${[...fixable.keys()].join(', ')}`);
  process.exit(2);
}
const results = names.map(runScenario);
const count = (what: keyof (typeof results)[number]) => results.filter((result) => result[what]).length;
console.log(
  `reach: of ${names.length} scenarios, the oracle's move is offered in ${count('offered')} and resolves ${count('resolved')}; ` +
    `the guard would have allowed a program the same proposals in ${count('byProgram')} of those`,
);
process.exitCode = count('resolved') >= goal * names.length && count('broken') === 0 ? 0 : 11;
