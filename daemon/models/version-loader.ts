import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { scoreCustomModel } from '../../agent/knowledge/own-models.ts';
import type { CustomModelEntry } from '../../config/models.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import type { ModelVersion, RegistryVersion } from '../../model/prediction/own-model.ts';
import { statement } from '../../model/statement.ts';
import type { ModelEntryChange, ModelEntryState } from './entry-state.ts';
import { isSameRegistryVersion, type MlflowClient, ModelRegistryError, type RegisteredModelVersion } from './mlflow.ts';
import type { OnnxFileStore } from './model-files.ts';
import { loadedModelVersionsMax, modelVersionsToKeepLoaded } from './retention.ts';

/**
 * Number of unloaded model versions whose file hashes are remembered. If one is loaded again, its hash reveals whether
 * the file was overwritten in the meantime.
 */
const unloadedMax = 30;

export interface ModelVersionLoaderPorts {
  readonly files: OnnxFileStore;
  readonly mlflow: MlflowClient | null;
  readonly verifyEveryMs: number;
  /**
   * Runs the version once.
   * @returns why it cannot be used, or null
   */
  tryOut(version: ModelVersion): Promise<string | null>;
}

export function modelVersionOf(name: string, sha256: string, registry: RegistryVersion | null): ModelVersion {
  return { model: `${name}@${sha256.slice(0, 8)}`, sha256, registry };
}

/**
 * Loads the current version of one custom model from its MLflow alias or its file. On failure, the versions already
 * loaded stay in use.
 */
export class ModelVersionLoader {
  readonly #entry: CustomModelEntry;
  readonly #ports: ModelVersionLoaderPorts;
  /** Cache of the last read of each source, keyed by version or by the file's size and timestamps. */
  readonly #read = new Map<string, { readonly atMs: number; readonly sha256: string; problem?: string | null }>();

  constructor(entry: CustomModelEntry, ports: ModelVersionLoaderPorts) {
    this.#entry = entry;
    this.#ports = ports;
  }

  /**
   * Checks for a new model version and verifies the loaded ones. A standby only downloads the files, to have them when
   * it takes over.
   */
  async poll(state: ModelEntryState): Promise<void> {
    for (const [key, { atMs }] of this.#read)
      if (Math.abs(state.nowMs() - atMs) >= this.#ports.verifyEveryMs) this.#read.delete(key);
    try {
      await (this.#entry.registry ? this.#followAlias(state, this.#entry.registry) : this.#followFile(state));
    } catch (error) {
      // If the alias is missing, only warn, and go on to verify the loaded versions.
      if (!(error instanceof ModelRegistryError) || error.kind !== 'missing') throw error;
      state.warn(`${error.message}; ${error.fix}`);
    }
    for (const version of state.now().loaded) await this.#verify(state, version);
    if (!state.holdsLease()) return;
    const { loaded } = state.now();
    const retained = loaded.length > 1 ? modelVersionsToKeepLoaded(loaded.at(-1)!, loaded, cardsOf(state)) : null;
    if (retained !== null) await unloadOthers(state, [...retained, loaded.at(-1)!]);
  }

  async #followFile(state: ModelEntryState): Promise<void> {
    const file = this.#entry.file!;
    const { size, mtimeMs, ctimeMs, ino } = await stat(file);
    const read = await this.#fetch(state, `${ino} ${size} ${mtimeMs} ${ctimeMs}`, () => createReadStream(file));
    if (state.holdsLease()) await this.#load(state, modelVersionOf(this.#entry.name, read.sha256, null), read);
  }

  async #followAlias(
    state: ModelEntryState,
    { model, alias }: NonNullable<CustomModelEntry['registry']>,
  ): Promise<void> {
    if (!state.holdsLease()) return;
    const target = await this.#ports.mlflow!.resolve(model, alias);
    const { source: _, ...registry } = target;
    const read = await this.#download(state, target).catch(async (error) => {
      if (!(error instanceof ModelRegistryError) || error.kind !== 'unusable') throw error;
      return reject(state, registry, `${error.message}; ${error.fix}`);
    });
    if (read === undefined) return;
    const { loaded, unloaded } = state.now();
    const known = [...loaded, ...unloaded].find((one) => isSameRegistryVersion(one.registry, registry));
    if (known !== undefined && (await detectOverwrite(state, known, read.sha256))) return;
    const version = {
      ...modelVersionOf(this.#entry.name, read.sha256, registry),
      ...(known?.isAliased && { isAliased: true as const }),
    };
    await this.#load(state, version, read);
  }

  async #verify(state: ModelEntryState, known: ModelVersion): Promise<void> {
    const { registry } = known;
    const { mlflow } = this.#ports;
    if (registry === null || mlflow === null || this.#read.has(keyOf(registry))) return;
    try {
      const found = await mlflow.version(registry.model, registry.version);
      if (!isSameRegistryVersion(found, registry)) return;
      const { sha256 } = await this.#download(state, found);
      if (state.holdsLease()) await detectOverwrite(state, known, sha256);
    } catch (error) {
      if (!(error instanceof ModelRegistryError) || (error.kind !== 'missing' && error.kind !== 'unusable'))
        throw error;
      state.warn(`${known.model} cannot be verified, and runs from its stored copy: ${error.message}`);
    }
  }

  #download(state: ModelEntryState, version: RegisteredModelVersion) {
    return this.#fetch(state, keyOf(version), () => this.#ports.mlflow!.download(version, this.#entry.registry?.path));
  }

  async #fetch(state: ModelEntryState, key: string, bytes: () => AsyncIterable<Buffer>) {
    const read = this.#read.get(key) ?? { atMs: state.nowMs(), sha256: await this.#ports.files.add(bytes) };
    this.#read.set(key, read);
    return read;
  }

  /** Hashes of the stored files that this loader may still need. */
  hashes(): string[] {
    return [...this.#read.values()].map(({ sha256 }) => sha256);
  }

  /**
   * Loads a model version after a trial run.
   * @param read caches the trial's result, so that a broken file does not start a process on every poll
   */
  async #load(state: ModelEntryState, version: ModelVersion, read: { problem?: string | null }): Promise<void> {
    const { model, sha256, registry } = version;
    const { name, task, inputs, loaded, unloaded, invalid } = state.now();
    const record = state.knowledge.ownModels.get(name);
    const newest = loaded.at(-1);
    const isNewest =
      newest?.sha256 === sha256 && (isSameRegistryVersion(newest.registry, registry) || newest.registry === registry);
    if (isNewest && invalid === null && record?.task === task && record.inputs === inputs) return;
    if ([...loaded, ...unloaded].some((one) => one.model === model && one.sha256 !== sha256))
      return reject(state, registry, `another file was loaded as ${model} before; train it again`);
    if (!loaded.some((one) => one.model === model)) {
      if (read.problem === undefined) read.problem = await this.#ports.tryOut(version);
      if (read.problem !== null) return reject(state, registry, read.problem);
    }
    const retained = modelVersionsToKeepLoaded(version, loaded, cardsOf(state));
    if (retained === null)
      return state.warn(
        `${model} is not loaded yet: the limit is ${loadedModelVersionsMax} versions, and the loaded ones are pinned`,
      );
    const why = statement('model-loaded', { model, ...sourceOf(registry) });
    await state.commit({ event: 'loaded', why, invalid: null, ...withLoaded(state, [...retained, version]) });
  }
}

const keyOf = ({ model, version, createdAtMs }: RegistryVersion) => `${model} ${version} ${createdAtMs}`;
const cardsOf = ({ knowledge }: ModelEntryState) => [...knowledge.models.values()];
const sourceOf = (registry: RegistryVersion | null) => ({
  registered: registry?.model ?? null,
  version: registry?.version ?? null,
});

/**
 * Returns the new lists of loaded and unloaded model versions, given that exactly the versions in `next` will be
 * loaded.
 */
function withLoaded(
  state: ModelEntryState,
  next: readonly ModelVersion[],
): Pick<ModelEntryChange, 'loaded' | 'unloaded'> {
  const { task, loaded, unloaded } = state.now();
  const isGone = ({ registry, sha256 }: ModelVersion) =>
    !next.some((one) => (registry === null ? one.sha256 === sha256 : isSameRegistryVersion(one.registry, registry)));
  const leaving = loaded.map((one) => {
    return { ...one, wasRefused: scoreCustomModel(state.knowledge.models, task, one.model).verdict === 'refused' };
  });
  return { loaded: next, unloaded: [...unloaded, ...leaving].filter(isGone).slice(-unloadedMax) };
}

async function unloadOthers(state: ModelEntryState, next: readonly ModelVersion[]): Promise<void> {
  const models = state.now().loaded.flatMap((one) => (next.includes(one) ? [] : one.model));
  if (models.length === 0) return;
  await state.commit({ event: 'unloaded', why: statement('models-unused', { models }), ...withLoaded(state, next) });
}

async function reject(state: ModelEntryState, registry: RegistryVersion | null, detail: string): Promise<undefined> {
  const why = statement('model-invalid', { ...sourceOf(registry), detail });
  state.warn(renderStatement(why));
  const { invalid } = state.now();
  const isKnown =
    invalid !== null &&
    (registry === null ? invalid.registry === null : isSameRegistryVersion(invalid.registry, registry));
  if (!isKnown) await state.commit({ event: 'invalid', why, invalid: { registry, detail } });
}

/**
 * Compares a version's current content in the registry with what was loaded from it.
 * @returns whether they differ
 */
async function detectOverwrite(state: ModelEntryState, known: ModelVersion, sha256: string): Promise<boolean> {
  const overwrittenBy = sha256 === known.sha256 ? undefined : sha256;
  const values = { model: known.model, registered: known.registry!.model, version: known.registry!.version };
  const why = overwrittenBy
    ? statement('model-overwritten', { ...values, found: sha256.slice(0, 8) })
    : statement('model-restored', values);
  if (overwrittenBy) state.warn(renderStatement(why));
  if (overwrittenBy !== known.overwrittenBy) {
    const { loaded, unloaded } = state.now();
    const marked = <Version extends ModelVersion>(one: Version) =>
      isSameRegistryVersion(one.registry, known.registry) ? { ...one, overwrittenBy } : one;
    const event = overwrittenBy ? 'overwritten' : 'restored';
    await state.commit({ event, why, loaded: loaded.map(marked), unloaded: unloaded.map(marked) });
  }
  return overwrittenBy !== undefined;
}
