import type { FinishedSimulation } from '../../../chaos/run.ts';
import { runWithoutAgent } from '../../../chaos/suite/baseline.ts';
import { type ChaosRunScore, type NoAgentBaseline, scoreChaosRun } from '../../../chaos/suite/score.ts';
import { runReactive } from '../../../chaos/suite/task.ts';
import type { DemoPlanner } from '../../../daemon/demo-planner.ts';
import { createTrueSeriesRecorder, type TrueSeriesRecorder } from '../../../sim/series-log.ts';
import type { GroundTruth } from '../../../sim/truth.ts';
import type { Knowledge } from '../../../views/agent-api.ts';

/** A simulated night with the agent, and the same night without it and with ordinary automation. */
export interface DemoComparison {
  readonly run: FinishedSimulation;
  readonly preset: string;
  readonly planner: DemoPlanner;
  readonly knowledge: Knowledge;
  readonly scored: ChaosRunScore;
  readonly series: TrueSeriesRecorder;
  readonly reactive: GroundTruth;
  readonly without: NoAgentBaseline & { readonly series: TrueSeriesRecorder };
}

export function compareWithBaselines(
  run: FinishedSimulation,
  series: TrueSeriesRecorder,
): Omit<DemoComparison, 'preset' | 'planner' | 'knowledge'> {
  const baselineSeries = createTrueSeriesRecorder();
  const { baseline } = runWithoutAgent(run.world.scenario, run.world.seed, baselineSeries.watch);
  const reactive = runReactive(run.world.scenario, run.world.seed).world.truth;
  return {
    run,
    reactive,
    scored: scoreChaosRun(run, {
      ...baseline,
      sloMsLostReactive: reactive.sloMsLost,
      replicaMsReactive: reactive.replicaMs,
    }),
    series,
    without: { ...baseline, series: baselineSeries },
  };
}
