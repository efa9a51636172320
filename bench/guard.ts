import { performance } from 'node:perf_hooks';
import type { GuardInput } from '../agent/guard/decide.ts';
import { guardInputForExplain } from '../agent/guard/policy-analysis/explain.ts';
import {
  compileBenchPolicy,
  decideWithPlainRules,
  decideWithPolicy,
  type PlainRequest,
  plainRequests,
} from './guard-rules.ts';
import { type BenchRow, runPairs } from './pair.ts';

/*
 * Goal P11: time to evaluate 100 rules, from plan and facts to effect, compared with a plain loop. Both must give the
 * same answers before anything is timed.
 */

const roundsOurs = 20;
/** Rounds for the p99.9: a million guard decisions over all pairs. */
const roundsOursRare = 200;

export function benchGuard(): readonly BenchRow[] {
  const policy = compileBenchPolicy();
  const inputs = plainRequests.map((request) => inputOf(request, policy));
  assertEqualAnswers(inputs);
  const ours = () => nsPerDecision(inputs, decideWithPolicy, roundsOurs);
  const rows = [
    runPairs({
      name: 'P11 guard, 100 rules: time per decision beside a bare rule loop',
      unit: 'ns',
      candidate: ours,
      reference: () => nsPerDecision(plainRequests, decideWithPlainRules, roundsOurs),
    }),
    runPairs({
      name: 'P11 guard, 100 rules: p99.9 of one decision beside a bare rule loop',
      unit: 'us',
      candidate: () => microsecondsP999(inputs, decideWithPolicy, roundsOursRare),
      reference: () => microsecondsP999(plainRequests, decideWithPlainRules, roundsOursRare),
    }),
  ];
  if (allowed === 0) throw new Error('no decision was counted');
  return rows;
}

function inputOf(request: PlainRequest, policy: ReturnType<typeof compileBenchPolicy>): GuardInput {
  const facts = {
    'target.role': request.role,
    'diagnosis.confidence': request.confidence / 100,
    'diagnosis.signals': request.signals,
  };
  return guardInputForExplain(request.action, 'target', policy, facts)!;
}

function assertEqualAnswers(inputs: readonly GuardInput[]): void {
  plainRequests.forEach((request, index) => {
    const ours = decideWithPolicy(inputs[index]!);
    if (ours !== decideWithPlainRules(request)) {
      throw new Error(`the answers differ for ${JSON.stringify(request)}`);
    }
  });
}

// Counts the results, so that the JIT compiler cannot optimize the work away.
let allowed = 0;

function nsPerDecision<Item>(items: readonly Item[], decide: (item: Item) => boolean, rounds: number): number {
  const startedMs = performance.now();
  for (let round = 0; round < rounds; round++) {
    for (const item of items) if (decide(item)) allowed += 1;
  }
  return ((performance.now() - startedMs) * 1e6) / (rounds * items.length);
}

/** The array of timings is preallocated, so that array growth and garbage collection are not measured. */
function microsecondsP999<Item>(items: readonly Item[], decide: (item: Item) => boolean, rounds: number): number {
  const takenMs = new Float64Array(rounds * items.length);
  let taken = 0;
  for (let round = 0; round < rounds; round++) {
    for (const item of items) {
      const startedMs = performance.now();
      if (decide(item)) allowed += 1;
      takenMs[taken++] = performance.now() - startedMs;
    }
  }
  return takenMs.sort()[Math.floor(taken * 0.999)]! * 1000;
}

if (import.meta.main) console.log(JSON.stringify(benchGuard(), null, 2));
