import { lostMinutesAtCost, sumScalerScores } from '../capacity/simulate-scalers.ts';
import { judgedTraces, type ScoredTrace, validationTraces } from '../capacity/traces.ts';
import { type BenchRow, goalRow } from '../pair.ts';
import { homeostatNodeScaler, referenceNodeScalers, simulateNodeScalers } from './simulate-node-scalers.ts';

const agents = [
  homeostatNodeScaler('default limits', {}),
  homeostatNodeScaler('no daily node budget', { nodeDisruption: { perDay: 1_000 } }),
];

/** Uses the traces of the `scaling` benchmark. Needs `--data`. */
export const nodeScalingRows = (dataRoot?: string): BenchRow[] =>
  dataRoot === undefined ? [] : goalRows('', judgedTraces(dataRoot));

export const nodeValidationRows = (dataRoot?: string): BenchRow[] =>
  validationTraces(dataRoot).flatMap(([label, traces]) => goalRows(label, traces));

function goalRows(label: string, traces: readonly ScoredTrace[]): BenchRow[] {
  const scores = sumScalerScores(
    traces.map(({ rows, scoredFrom }) => simulateNodeScalers(rows, scoredFrom, [...agents, ...referenceNodeScalers])),
  );
  const others = scores.splice(agents.length);
  const rivals = {
    'the best pending-pod autoscaler': others,
    'one with default delays': others.filter(({ setting }) => setting.endsWith(' 5m 10m')),
  };
  const row = (name: string, unit: string, figure: number, reference: number) =>
    goalRow(`NODES ${label}${name}`, unit, figure, reference, traces.length);
  return [
    ...scores.flatMap(({ setting, lostMinutes, memberHours }, i) =>
      Object.entries(rivals).map(([rival, theirs]) =>
        row(
          `${i === 0 ? '' : `${setting}, `}SLO minutes lost against ${rival} at equal node-hours (goal 0.5)`,
          'minutes',
          lostMinutes,
          lostMinutesAtCost(memberHours, theirs),
        ),
      ),
    ),
    row(
      'cost with the daily node budget against without',
      'node-hours',
      scores[0]!.memberHours,
      scores[1]!.memberHours,
    ),
  ];
}
