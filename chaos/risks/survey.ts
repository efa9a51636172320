import type { AgentFiles } from '../../daemon/agent-files.ts';
import { type PortableAgentFiles, portableAgentFiles } from '../../daemon/portable-agent-files.ts';
import { currentDisplayLanguage, type DisplayLanguage, t } from '../../model/messages/language.ts';
import type { RiskReport, UnknownRisk } from '../../model/simulation/risk.ts';
import type { WorkloadSpec } from '../../sim/cluster/spec.ts';
import type { Scenario } from '../../sim/scenario.ts';
import { runOnWorkerPool, siblingWorkerUrl } from '../suite/worker-pool.ts';
import { scopeOf } from './blind-spots.ts';
import { instanceCount } from './cluster-graph.ts';
import { allExperiments, type Experiment } from './experiments.ts';
import { createPlayer, failsWithoutFault, type Player } from './player.ts';
import type { Finding } from './screen.ts';

export interface SurveySettings {
  readonly scenario: Scenario;
  readonly files: PortableAgentFiles;
  readonly language: DisplayLanguage;
  readonly playsAll: boolean;
  readonly comparisons: Player['comparisons'];
}

interface SurveyOptions {
  readonly playsAll?: boolean;
  /** Returns the function to call after each fault of the stage. */
  readonly onStage?: (title: string, faults: number) => () => void;
}

/** Runs with the agent, times the instances in each. One unit takes about 60 ms of CPU. */
const agentBudget = 4_000;

/** Plays every fault without the agent, and then the risks with it, on all cores. */
export async function surveyRisks(
  scenario: Scenario,
  files: AgentFiles,
  { playsAll = false, onStage }: SurveyOptions = {},
): Promise<RiskReport> {
  const player = createPlayer(scenario, files);
  const settings: SurveySettings = {
    scenario,
    playsAll,
    comparisons: player.comparisons,
    files: portableAgentFiles(files),
    language: currentDisplayLanguage(),
  };
  const stage = (title: string, tasks: readonly (Experiment | Finding)[]): Promise<Finding[]> =>
    runOnWorkerPool(
      siblingWorkerUrl(import.meta.url, 'worker'),
      settings,
      tasks,
      onStage?.(title, tasks.length) ?? (() => {}),
    );
  const { experiments, uncovered } = plannedExperiments(player);
  const screened = await stage(t`without the agent`, experiments);
  const worst = worstWithin(player, screened, playsAll ? Number.POSITIVE_INFINITY : agentBudget);
  const report = riskReport(player, [
    ...(await stage(t`with the agent`, worst)),
    ...screened.filter((finding) => !worst.includes(finding)),
  ]);
  const gaps = (scenario.unmodelled ?? []).map(({ target, why }) => ({
    fault: 'any' as const,
    target,
    alike: [],
    why,
  }));
  return { ...report, unknown: [...report.unknown, ...uncovered, ...gaps] };
}

/** No fault can show on a service that has neither load nor an SLO that needs it, so it is listed once and not played. */
export function plannedExperiments(player: Player): { experiments: Experiment[]; uncovered: UnknownRisk[] } {
  const { scenario, files, graph, busySlots } = player;
  const needed = new Set([...graph.needs.values()].flatMap((ids) => [...ids]));
  const hasLoad = ({ id, requestsPerS, consumes }: WorkloadSpec) => requestsPerS || consumes || busySlots.get(id);
  const idle = scenario.cluster.workloads.filter(
    (workload) => needed.size > 0 && workload.replicas > 0 && !needed.has(workload.id) && !hasLoad(workload),
  );
  const isOnIdle = (experiment: Experiment) =>
    ['instance', 'workload'].includes(experiment.target.kind) &&
    scopeOf(player, experiment).hit.every((workload) => idle.includes(workload));
  return {
    experiments: allExperiments(scenario.cluster, files.policy.text).filter((experiment) => !isOnIdle(experiment)),
    uncovered: idle.map(({ id }) => ({ fault: 'any', target: id, alike: [], why: t`no SLO covers it` })),
  };
}

/**
 * The risks that fit a budget: the worst, then those that lose most for their cost. The budget counts work and not time,
 * so that every machine gives the same report.
 */
export function worstWithin(player: Player, findings: readonly Finding[], budget: number): Finding[] {
  let left = budget;
  const byLoss = findings
    .flatMap((finding) =>
      finding.risk
        ? { finding, lostMs: finding.risk.sloMsLost, cost: instanceCount(player.clusterFor(finding.experiment)) }
        : [],
    )
    .toSorted((a, b) => b.lostMs - a.lostMs);
  const byYield = byLoss.slice(1).toSorted((a, b) => b.lostMs / b.cost - a.lostMs / a.cost);
  return [...byLoss.slice(0, 1), ...byYield].flatMap(({ finding, cost }) => {
    if (cost > left) return [];
    left -= cost;
    return finding;
  });
}

export function riskReport(player: Player, findings: readonly Finding[]): RiskReport {
  const { scenario, files, horizonMs } = player;
  return {
    risks: findings
      .flatMap(({ risk }) => risk ?? [])
      .toSorted((a, b) => b.sloMsLost - a.sloMsLost || b.sloMsLostNoAgent - a.sloMsLostNoAgent),
    headroom: findings.flatMap(({ headroom }) => headroom ?? []).toSorted((a, b) => a.factor - b.factor),
    unknown: findings.flatMap(({ unknown }) => unknown ?? []),
    assumed: scenario.assumed ?? [],
    holds: findings
      .flatMap(({ harmless }) => harmless ?? [])
      .toSorted((a, b) => (a.breaksAtLoad ?? Number.MAX_VALUE) - (b.breaksAtLoad ?? Number.MAX_VALUE)),
    cluster: scenario.name,
    policy: files.policy.name,
    warnings: scenario.cluster.slos
      .filter(({ id }) => failsWithoutFault(player, id))
      .map(({ id }) => t`${id} is left out, because it is missed even without a fault.`),
    horizonMs,
  };
}
