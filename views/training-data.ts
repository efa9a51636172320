import { readFailureSamples } from '../agent/analyze/predict/failure/samples.ts';
import { forecastStepMs } from '../agent/analyze/predict/models/step-history.ts';
import { readStoredMinutes } from '../agent/analyze/predict/models/stored-state.ts';
import type { Knowledge } from '../agent/knowledge/knowledge.ts';
import { entityKey } from '../model/entity.ts';
import type { Incident } from '../model/incident.ts';
import { failureHorizonMs, failureModelInputs, forecastHorizonMinutes } from '../model/prediction/own-model.ts';

/** One value of a training row; null if unknown. */
export type TrainingCell = string | number | null;

export interface TrainingData {
  /** Columns starting with `x` are the model's inputs, in order; those starting with `y` are its targets. */
  readonly columns: readonly string[];
  readonly rows: Iterable<readonly TrainingCell[]>;
}

export interface TrainingSource {
  readonly knowledge: Knowledge;
  /** The contents of the model store: saved model state by series key. */
  readonly learned: ReadonlyMap<string, string>;
  readonly sinceMs: number;
}

export interface ForecastLayout {
  readonly minutes: number;
  readonly metrics: readonly string[] | undefined;
  readonly series: string | null;
  /** Minutes between two rows of a series. */
  readonly stride: number;
}

const labelColumns = ['incident', 'feedback', 'cause'];

/**
 * Builds training data for a forecast model, with one row per series every `stride` minutes. Rows with no measurement
 * in the following hour are skipped.
 */
export function forecastTrainingData(source: TrainingSource, layout: ForecastLayout): TrainingData {
  const numbered = (prefix: string, length: number) => Array.from({ length }, (_, i) => prefix + (i + 1));
  return {
    columns: [
      'time',
      'series',
      ...numbered('x', layout.minutes),
      ...numbered('y', forecastHorizonMinutes),
      ...labelColumns,
    ],
    rows: forecastRows(source, layout),
  };
}

function* forecastRows({ knowledge, learned, sinceMs }: TrainingSource, layout: ForecastLayout) {
  const { minutes, metrics, series, stride } = layout;
  const isWanted = (key: string) =>
    (series ?? key) === key && (metrics?.some((one) => key.endsWith(`:${one}`)) ?? true);
  for (const key of [...learned.keys()].filter(isWanted).sort()) {
    const stored = readStoredMinutes(learned.get(key)!);
    if (stored === null) continue;
    const { firstStep, values, measured } = stored;
    const labelsOf = labels(knowledge, ({ entity, signalIds }) => {
      return key.startsWith(`${entityKey(entity)}:`) || signalIds.some((id) => id.includes(`:${key}`));
    });
    for (let end = minutes; end < values.length; end++) {
      const atMs = (firstStep + end) * forecastStepMs;
      if (atMs < sinceMs || (firstStep + end) % stride !== 0 || measured[end - 1] === null) continue;
      const outcomes = Array.from({ length: forecastHorizonMinutes }, (_, i) => measured[end + i] ?? null);
      if (outcomes.every((value) => value === null)) continue;
      const input = values.slice(end - minutes, end);
      yield [
        new Date(atMs).toISOString(),
        key,
        ...input,
        ...outcomes,
        ...labelsOf(atMs, forecastHorizonMinutes * forecastStepMs),
      ];
    }
  }
}

export function failureTrainingData({ knowledge, learned, sinceMs }: TrainingSource): TrainingData {
  const samples = readFailureSamples(learned).filter(({ atMs }) => atMs >= sinceMs);
  const labelsByNode = new Map<string, ReturnType<typeof labels>>();
  const rows = samples.map(({ atMs, nodeId, input, failed, weight }) => {
    const node = entityKey({ kind: 'node', id: nodeId });
    const labelsOf = labelsByNode.get(node) ?? labels(knowledge, ({ entity }) => entityKey(entity) === node);
    labelsByNode.set(node, labelsOf);
    const outcome = failed === null ? null : Number(failed);
    return [new Date(atMs).toISOString(), node, ...input, outcome, weight, ...labelsOf(atMs, failureHorizonMs)];
  });
  const inputs = failureModelInputs.map((name, i) => `x${i + 1}_${name}`);
  return { columns: ['time', 'node', ...inputs, 'y', 'weight', ...labelColumns], rows };
}

/**
 * Returns a function that gives a training row's label columns: the incident that was open during the predicted period,
 * and the operator's feedback on it. If several incidents match, one with feedback is preferred.
 */
function labels({ incidents, feedback }: Knowledge, isAbout: (incident: Incident) => boolean) {
  const about = [...incidents.values()]
    .filter(isAbout)
    .sort((a, b) => Number(feedback.has(b.id)) - Number(feedback.has(a.id)));
  return (atMs: number, horizonMs: number): TrainingCell[] => {
    const id = about.find((one) => one.openedAtMs <= atMs + horizonMs && (one.resolvedAtMs ?? atMs) >= atMs)?.id;
    return id === undefined
      ? [null, null, null]
      : [id, feedback.get(id)?.says ?? null, feedback.get(id)?.cause ?? null];
  };
}
