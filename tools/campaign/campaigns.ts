export interface Campaign {
  /** Arguments of `node`, from the root of the checkout. */
  readonly script: string;
  /** The smallest count that shows anything. A campaign without one has a fixed size, and takes no time budget. */
  readonly countMin?: number;
  /** Whether it takes `--seeds A..B` in place of `--seed` and `--count`. */
  readonly takesRange?: true;
}

export const campaigns: Readonly<Record<string, Campaign>> = {
  advice: { script: 'test/campaign/advice.ts' },
  approvals: { script: 'test/campaign/approvals.ts', countMin: 1_000 },
  attacker: { script: 'test/campaign/attacker.ts', countMin: 100 },
  bugs: { script: 'test/bugs/main.ts' },
  calibration: { script: 'test/campaign/calibration.ts', countMin: 4 },
  crash: { script: 'test/campaign/crash.ts', countMin: 3 },
  failover: { script: 'test/campaign/failover.ts', countMin: 2 },
  generated: { script: 'test/campaign/generated.ts', countMin: 4, takesRange: true },
  guard: { script: 'test/campaign/guard.ts', countMin: 5_000 },
  hostile: { script: 'test/campaign/hostile.ts', countMin: 120 },
  interleavings: { script: 'test/campaign/interleavings.ts', countMin: 200 },
  judge: { script: 'test/campaign/judge.ts', countMin: 100 },
  limit: { script: 'test/campaign/limit.ts', countMin: 1 },
  'long-run': { script: 'test/campaign/long-run.ts' },
  night: { script: 'test/night/main.ts', countMin: 100 },
  parsers: { script: 'test/campaign/parse.ts', countMin: 100_000 },
  past: { script: 'bench/replay/main.ts' },
  patches: { script: 'test/campaign/hostile-patches.ts', countMin: 1_000 },
  postmortems: { script: 'test/campaign/postmortems.ts', countMin: 1 },
  proposals: { script: 'test/campaign/proposals.ts', countMin: 200 },
  reach: { script: 'test/campaign/reach.ts' },
  replay: { script: 'test/campaign/replay.ts', countMin: 200 },
  restart: { script: 'test/campaign/restart.ts', countMin: 2 },
  scenarios: { script: 'cli/main.ts chaos run sim/scenarios', countMin: 1, takesRange: true },
  sensors: { script: 'test/campaign/sensors.ts', countMin: 3 },
  suite: { script: 'test/campaign/suite.ts' },
  system: { script: 'cli/main.ts chaos campaign', countMin: 10, takesRange: true },
  tamper: { script: 'test/campaign/tamper.ts', countMin: 10 },
  tokens: { script: 'test/campaign/tokens.ts' },
  undo: { script: 'test/campaign/undo.ts', countMin: 1 },
};
