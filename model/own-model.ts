import type { EntityRef } from './entity.ts';
import type { Statement } from './statement.ts';

/** A user's ONNX model that competes as a challenger (docs/own-models.md). */
export interface OwnModel {
  /** With the beginning of its file's SHA-256, so that another file starts without a score: `orders@1f0c9a2e`. */
  readonly name: string;
  readonly task: 'forecast' | 'failure';
  /** How many numbers it is given: the last minutes of a series, or the symptoms of a node. */
  readonly inputs: number;
  /** What it forecasts; absent: everything. */
  readonly metrics?: readonly string[] | undefined;
}

/** An entry of `models:`; its `name` has no hash. */
export interface ConfiguredModel extends OwnModel {
  /** Its file at start-up, which runs until the journal knows the entry: a champion keeps its place across an upgrade. */
  readonly atStart?: ModelVersion | undefined;
}

export interface RegistryVersion {
  /** The registered model. */
  readonly model: string;
  readonly version: string;
  readonly runId: string | null;
  /** A model that was deleted and registered again reuses its version numbers. */
  readonly createdAtMs: number;
}

/** The bytes of one ONNX file, and where they came from. */
export interface ModelVersion {
  /** As it competes: `orders@1f0c9a2e`. */
  readonly model: string;
  readonly sha256: string;
  /** Null for a local file. */
  readonly registry: RegistryVersion | null;
  /** SHA-256 of the other bytes that the registry now has under this version. They are never run. */
  readonly overwrittenBy?: string | undefined;
  /** `promoteAlias` was set to it. That happens once, so that its owner can move the alias again. */
  readonly isAliased?: true;
}

/** One request for retraining. Its attempts share the id. */
export interface Retraining {
  readonly id: string;
  readonly requestedAtMs: number;
  readonly series: readonly string[];
  readonly attempts: number;
  readonly attemptedAtMs: number;
  readonly isDelivered: boolean;
}

/** The whole state of one entry of `models:`, written with every change. */
export interface OwnModelRecord {
  readonly type: 'own-model';
  readonly atMs: number;
  readonly event: 'loaded' | 'unloaded' | 'invalid' | 'overwritten' | 'restored' | 'alias-set' | 'retraining';
  readonly why: Statement;
  readonly name: string;
  readonly task: OwnModel['task'];
  readonly inputs: number;
  /** Oldest first. The last is what the alias or the file last pointed to. */
  readonly loaded: readonly ModelVersion[];
  /** Oldest first; bounded. */
  readonly unloaded: readonly (ModelVersion & { readonly wasRefused: boolean })[];
  /** What the alias or the file points to, if that cannot be run. */
  readonly invalid: { readonly registry: RegistryVersion | null; readonly detail: string } | null;
  readonly retraining: Retraining | null;
}

/** What an own model said about a decision's subject when the plan was made. */
export interface ModelOutput extends Pick<ModelVersion, 'model' | 'sha256' | 'registry'> {
  readonly atMs: number;
  readonly entity: EntityRef;
  /** Of a forecast. */
  readonly metric: string | null;
  /** Of a failure prediction. */
  readonly probability: number | null;
  /** The plan follows from it. Otherwise it is context: operators saw it, and no rule read it. */
  readonly isBasis: boolean;
}

/** The versions of an entry that compete. Those that were loaded for another task or input size no longer fit. */
export function loadedVersions(
  configured: ConfiguredModel,
  record: OwnModelRecord | undefined,
): readonly ModelVersion[] {
  if (record?.task === configured.task && record.inputs === configured.inputs) return record.loaded;
  return configured.atStart === undefined ? [] : [configured.atStart];
}

/** @param records the newest of each entry, by its name */
export function competingModels(
  configured: readonly ConfiguredModel[],
  records: ReadonlyMap<string, OwnModelRecord>,
): OwnModel[] {
  return configured.flatMap((entry) => {
    const { name, task, inputs, metrics } = entry;
    return loadedVersions(entry, records.get(name)).map(({ model }) => ({ name: model, task, inputs, metrics }));
  });
}

/** What a failure model is given, in this order. */
export const symptomOrder = [
  'diskErrorsPerMinute',
  'networkErrorsPerMinute',
  'instanceEnds',
  'temperatureCel',
  'temperatureAheadCel',
] as const;

/** A forecast model returns one value for each of them. */
export const minutesAhead = 60;

/** A failure model returns the probability of a failure within this time. */
export const failureHorizonMs = 30 * 60_000;

/** After this the others go on without it. */
export const answerWithinMs = 10_000;
