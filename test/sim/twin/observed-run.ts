import { takeClusterSnapshot } from '../../../agent/monitor/cluster-snapshot.ts';
import { attachAgentToSimulation } from '../../../chaos/run.ts';
import { loadDemoAgentFiles } from '../../../cli/commands/demo/demo.ts';
import type { Plan } from '../../../model/plan.ts';
import type { ClusterSnapshot } from '../../../model/simulation/cluster-snapshot.ts';
import type { SimWorld } from '../../../sim/world.ts';
import { createSimWorld } from '../../../sim/world.ts';
import { scenarioOf, type WorldOptions } from '../world-of.ts';

export interface ObservedRun {
  readonly world: SimWorld;
  readonly plans: readonly Plan[];
  snapshot(): ClusterSnapshot;
  /** Runs the cluster to that minute, with the agent in observe mode. */
  runTo(minute: number): void;
  /** The actual SLO time lost in the 30 minutes after the plan, in ms. Stops the agent. */
  reallyLostAfter(plan: Plan): number;
}

/**
 * A cluster in which the real agent plans and rehearses but never acts, so that the run shows the cost of doing
 * nothing.
 */
export function observedRun(options: WorldOptions): ObservedRun {
  const world = createSimWorld({ scenario: scenarioOf({ duration: '2h', ...options }), seed: options.seed ?? 1 });
  const { policy, playbooks } = loadDemoAgentFiles();
  const plans: Plan[] = [];
  const lostAt = new Map<Plan, number>();
  const shell = attachAgentToSimulation(world, {
    policy: { ...policy, mode: 'observe' },
    playbooks,
    onRow: ({ record }) => {
      if (record.type !== 'plan') return;
      plans.push(record);
      lostAt.set(record, world.truth.sloMsLost);
    },
  });
  return {
    world,
    plans,
    snapshot: () => takeClusterSnapshot(shell.agent.monitor, world.slos, world.clock.nowMs())!,
    runTo: (minute) => world.runUntilMs(world.startMs + minute * 60_000),
    reallyLostAfter(plan) {
      shell.stop();
      world.runUntilMs(plan.atMs + 30 * 60_000);
      return world.truth.sloMsLost - lostAt.get(plan)!;
    },
  };
}
