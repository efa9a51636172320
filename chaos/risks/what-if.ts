import type { EntityRef } from '../../model/entity.ts';
import { t } from '../../model/messages/language.ts';
import type { WhatIfQuestion, WhatIfResult } from '../../model/simulation/risk.ts';
import type { ClusterSpec } from '../../sim/cluster/spec.ts';
import { assess } from './assess.ts';
import { reachable, workloadsOf } from './cluster-graph.ts';
import { type Experiment, type InjectedFault, loadOn, loadSources, losses, lossFaults } from './experiments.ts';
import type { Player } from './player.ts';
import { screen } from './screen.ts';
import { riskReport, worstWithin } from './survey.ts';

/** Somebody waits for the answer, so only the worst few risks are played with the agent. */
const [agentBudget, agentRunsMax] = [200, 3];
const loadFactorMax = 100;

/** Plays the part of `chaos risks` that a question is about. */
export function answerWhatIf(
  player: Player,
  question: WhatIfQuestion,
  captureWarnings: readonly string[] = [],
): WhatIfResult {
  if (question.type === 'load' && question.factor > loadFactorMax)
    return { ok: false, why: t`at most ${loadFactorMax}x the load is simulated` };
  const screened = experimentsFor(player, question).map((experiment) => screen(player, experiment));
  if (screened.length === 0)
    return {
      ok: false,
      why: question.type === 'load' ? t`no load on it is known` : t`the simulator does not model it`,
    };
  const worst = worstWithin(player, screened, agentBudget).slice(0, agentRunsMax);
  const report = riskReport(
    player,
    screened.map((finding) => (worst.includes(finding) ? assess(player, finding) : finding)),
  );
  return { ok: true, report: { ...report, warnings: [...captureWarnings, ...report.warnings] } };
}

function experimentsFor({ scenario: { cluster }, files, graph }: Player, question: WhatIfQuestion): Experiment[] {
  if (question.type === 'each') return losses(cluster, question.kind, files.policy.text);
  const atOnce = ([first, ...together]: InjectedFault[]) => (first ? [{ ...first, together }] : []);
  if (question.type === 'loss') {
    const faults = question.entities.map((entity) => lossOf(cluster, entity));
    return faults.some(({ length }) => length === 0) ? [] : atOnce(faults.flat());
  }
  const { entities, factor } = question;
  if (question.type === 'slowdown') {
    const isModelled = entities.every(
      (entity) => entity.kind === 'workload' && workloadsOf(cluster, entity).length > 0,
    );
    return isModelled ? atOnce(entities.map((target) => ({ kind: 'slow-service', target, params: { factor } }))) : [];
  }
  const all = loadSources(cluster);
  const named = all.filter((source) => entities.some(({ kind, id }) => kind === source.kind && id === source.id));
  if (named.length > 0 && named.length === entities.length)
    return atOnce(named.map((source) => loadOn(source, factor)));
  const connected = reachable(
    graph.neighbours,
    entities.flatMap((entity) => workloadsOf(cluster, entity)),
  );
  const sources = all.filter(
    (source) => entities.length === 0 || workloadsOf(cluster, source).some(({ id }) => connected.has(id)),
  );
  if (sources.length > 1 && sources.length === all.length) return [loadOn({ kind: 'cluster', id: cluster.id }, factor)];
  // A queue's messages follow its producer's requests, so raising both would count twice.
  const callers = sources.filter(({ kind }) => kind === 'workload');
  return atOnce((callers.length > 0 ? callers : sources).map((source) => loadOn(source, factor)));
}

function lossOf(cluster: ClusterSpec, target: EntityRef): InjectedFault[] {
  const [workload] = workloadsOf(cluster, target);
  const { kind } = target;
  if (!workload) return [];
  if (kind === 'instance' || kind === 'node' || kind === 'zone') return [{ kind: lossFaults[kind], target }];
  if (kind !== 'workload') return [];
  return (workload.instances ?? []).map(({ id }) => ({ kind: lossFaults.instance, target: { kind: 'instance', id } }));
}
