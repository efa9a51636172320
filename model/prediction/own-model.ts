import type { EntityRef } from '../entity.ts';
import type { Statement } from '../statement.ts';

/**
 * A user-supplied ONNX model. It runs beside the built-in models, and replaces them where it predicts better
 * (docs/integrations/own-models.md).
 */
export interface OwnModel {
  /**
   * The model's name plus a prefix of its file's SHA-256, such as `orders@1f0c9a2e`. A changed file gets a new name,
   * and so a fresh score.
   */
  readonly name: string;
  readonly task: 'forecast' | 'failure';
  /**
   * The number of input values. A forecast model takes one per minute of recent history; a failure model takes one per
   * entry of `failureModelInputs`.
   */
  readonly inputs: number;
  /** The metrics that the model forecasts; all if absent. */
  readonly metrics?: readonly string[] | undefined;
}

/** A model as configured under `models:`. Its `name` has no hash suffix. */
export interface ConfiguredModel extends OwnModel {
  /**
   * The version of the model's file when the agent started. Used until the journal has a record of this model, so that
   * the model stays in use after a Homeostat upgrade.
   */
  readonly atStart?: ModelVersion | undefined;
}

export interface RegistryVersion {
  /** The name of the registered model. */
  readonly model: string;
  readonly version: string;
  readonly runId: string | null;
  /**
   * When the version was registered. This tells versions apart if a model was deleted and registered again, which
   * reuses version numbers.
   */
  readonly createdAtMs: number;
}

/** Identifies one ONNX file by its hash and its source. */
export interface ModelVersion {
  /** This version's unique name: the configured name plus a hash prefix, such as `orders@1f0c9a2e`. */
  readonly model: string;
  readonly sha256: string;
  /** Null for a local file. */
  readonly registry: RegistryVersion | null;
  /**
   * If the registry's artifact was overwritten after loading, the SHA-256 of the new content. That content is never
   * run.
   */
  readonly overwrittenBy?: string | undefined;
  /**
   * True once the agent has set the configured registry alias (`promoteAlias`) on this version. It does so only once,
   * so that the model's owner can move the alias later.
   */
  readonly isAliased?: true;
}

/** A request to retrain a model. All delivery attempts use the same id. */
export interface RetrainingRequest {
  readonly id: string;
  readonly requestedAtMs: number;
  readonly series: readonly string[];
  readonly attempts: number;
  readonly attemptedAtMs: number;
  readonly isDelivered: boolean;
}

/** The journal record of one user-supplied model's complete state. Written on every change. */
export interface OwnModelRecord {
  readonly type: 'own-model';
  readonly atMs: number;
  readonly event: 'loaded' | 'unloaded' | 'invalid' | 'overwritten' | 'restored' | 'alias-set' | 'retraining';
  readonly why: Statement;
  readonly name: string;
  readonly task: OwnModel['task'];
  readonly inputs: number;
  /** The loaded versions, oldest first. The last is what the alias or the file last pointed to. */
  readonly loaded: readonly ModelVersion[];
  /** A bounded list of unloaded versions, oldest first. */
  readonly unloaded: readonly (ModelVersion & { readonly wasRefused: boolean })[];
  /** Set if the version that the registry alias or local file points to cannot be run. */
  readonly invalid: { readonly registry: RegistryVersion | null; readonly detail: string } | null;
  readonly retraining: RetrainingRequest | null;
}

/** What a user-supplied model predicted about one of a plan's entities when the plan was made. */
export interface ModelOutput extends Pick<ModelVersion, 'model' | 'sha256' | 'registry'> {
  readonly atMs: number;
  readonly entity: EntityRef;
  /** Set for a forecast. */
  readonly metric: string | null;
  /** Set for a failure prediction. */
  readonly probability: number | null;
  /** True if the plan was based on this output; false if it was only shown to operators as context. */
  readonly isBasis: boolean;
}

/** The loaded versions of a configured model. Versions loaded for a different task or input size are ignored. */
export function loadedModelVersions(
  configured: ConfiguredModel,
  record: OwnModelRecord | undefined,
): readonly ModelVersion[] {
  if (record?.task === configured.task && record.inputs === configured.inputs) return record.loaded;
  return configured.atStart === undefined ? [] : [configured.atStart];
}

/**
 * Lists all loaded versions of the user-supplied models. Each is scored against the other models separately.
 * @param records the newest record of each configured model, by name
 */
export function competingModels(
  configured: readonly ConfiguredModel[],
  records: ReadonlyMap<string, OwnModelRecord>,
): OwnModel[] {
  return configured.flatMap((entry) => {
    const { name, task, inputs, metrics } = entry;
    return loadedModelVersions(entry, records.get(name)).map(({ model }) => ({ name: model, task, inputs, metrics }));
  });
}

/** The inputs of a failure model, in order. */
export const failureModelInputs = [
  'diskErrorsPerMinute',
  'networkErrorsPerMinute',
  'instanceEnds',
  'temperatureCel',
  'temperatureAheadCel',
] as const;

/** A forecast model returns one value for each of this many minutes ahead. */
export const forecastHorizonMinutes = 60;

/** A failure model returns the probability of a failure within this time. */
export const failureHorizonMs = 30 * 60_000;

/** Timeout for one inference, after which the other models continue without its result. */
export const inferenceTimeoutMs = 10_000;
