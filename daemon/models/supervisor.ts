import { createReadStream } from 'node:fs';
import type { AgentState } from '../../agent/loop.ts';
import type { Inference } from '../../agent/ports.ts';
import type { Config } from '../../config/config.ts';
import type { ModelEntry } from '../../config/models.ts';
import { stateFiles } from '../../config/state-files.ts';
import { type ConfiguredModel, type ModelVersion, type OwnModelRecord, symptomOrder } from '../../model/own-model.ts';
import { stated } from '../../model/statement.ts';
import { inTime } from '../in-time.ts';
import type { LiveFace } from '../live-face.ts';
import { Runner } from '../onnx/runner.ts';
import { hasOnnxRuntime, onnxRuntimeMissing } from '../onnx/runtime.ts';
import type { Time } from '../system-clock.ts';
import { type EntryState, entryIn } from './entry-state.ts';
import { Mlflow, RegistryError } from './mlflow.ts';
import { ModelFiles } from './model-files.ts';
import { requestRetraining } from './retraining.ts';
import { setPromoteAlias, VerdictWriter } from './verdict-writer.ts';
import { VersionLoader, versionOf } from './version-loader.ts';

const commitWithinMs = 60_000;

type Face = Pick<LiveFace, 'acting' | 'knowledge' | 'push' | 'onRow'>;

interface Options {
  readonly config: Config;
  readonly time: Time;
  readonly shadows?: boolean | undefined;
  readonly onProblem: (problem: string) => void;
}

interface Followed {
  readonly entry: ModelEntry;
  readonly configured: ConfiguredModel;
  readonly loader: VersionLoader;
  readonly writer: VerdictWriter | null;
  /** Those of the last poll. */
  problems: ReadonlySet<string>;
}

/** Its name in the journal. Files may share a name, so the later ones are numbered. */
function keyOf(entry: ModelEntry, all: readonly ModelEntry[]): string {
  const place = all.filter(({ name }) => name === entry.name).indexOf(entry);
  return place === 0 ? entry.name : `${entry.name}#${place + 1}`;
}

/**
 * Everything about own models that takes I/O: their processes, their sources and what is written back. The journal says
 * which versions are loaded, and nothing here can keep the agent from running.
 */
export class ModelSupervisor implements Inference {
  readonly #options: Options;
  readonly #files: ModelFiles;
  readonly #closing = new AbortController();
  readonly #mlflow: Mlflow | null;
  readonly #followed: Followed[] = [];
  readonly #runners = new Map<string, Runner>();
  #face: Face | null = null;
  #polling: Promise<void> | null = null;
  #cancel = () => {};

  private constructor(options: Options) {
    const { mlflow, stateDir } = options.config;
    this.#options = options;
    this.#files = new ModelFiles(stateFiles(stateDir).modelFiles);
    this.#mlflow = mlflow ? new Mlflow(mlflow, this.#closing.signal) : null;
  }

  /** Reads local files, and connects to nothing. */
  static async open(options: Options): Promise<ModelSupervisor> {
    const supervisor = new ModelSupervisor(options);
    const { models } = options.config;
    if (models.length > 0 && !hasOnnxRuntime())
      options.onProblem(`${onnxRuntimeMissing.says}; ${onnxRuntimeMissing.fix}`);
    else for (const entry of models) await supervisor.#add(entry);
    return supervisor;
  }

  get models(): ConfiguredModel[] {
    return this.#followed.map(({ configured }) => configured);
  }

  /** Whether a poll or an inference is under way. */
  get isBusy(): boolean {
    return this.#polling !== null || this.#runners.values().some((runner) => runner.isBusy);
  }

  follow(face: Face): void {
    this.#face = face;
    const { config, time, onProblem } = this.#options;
    this.#polling = this.#poll(face)
      .catch((error: Error) => void (this.#closing.signal.aborted || onProblem(error.message)))
      .finally(() => {
        this.#polling = null;
        if (this.#closing.signal.aborted) return;
        this.#cancel = time.timer.setAt(time.clock.nowMs() + (config.mlflow?.every ?? 60_000), () => this.follow(face));
      });
  }

  infer(model: string, input: readonly number[], done: (output: readonly number[] | null) => void): void {
    const found = this.#loaded().find(({ version }) => version.model === model);
    void Promise.resolve(found ? this.#runnerOf(found.configured, found.version).run(input) : null).then(done);
  }

  async close(): Promise<void> {
    this.#closing.abort();
    this.#cancel();
    for (const runner of this.#runners.values()) runner.stop();
    await this.#polling;
  }

  async #add(entry: ModelEntry): Promise<void> {
    const { name, task, file } = entry;
    const { models, mlflow, cluster, store, edge } = this.#options.config;
    // The first poll reports a file that cannot be read.
    const sha256 = file && (await this.#files.add(() => createReadStream(file)).catch(() => undefined));
    const configured: ConfiguredModel = {
      name: keyOf(entry, models),
      task,
      ...(entry.task === 'forecast'
        ? { inputs: entry.minutes, metrics: entry.metrics }
        : { inputs: symptomOrder.length }),
      atStart: sha256 ? versionOf(name, sha256, null) : undefined,
    };
    const loader = new VersionLoader(entry, {
      files: this.#files,
      mlflow: this.#mlflow,
      verifyEveryMs: mlflow?.verifyEvery ?? 600_000,
      tryOut: (version) => this.#tryOut(configured, version),
    });
    const writer = mlflow?.report ? new VerdictWriter(this.#mlflow!, (store ?? edge)?.agent ?? cluster.id, name) : null;
    this.#followed.push({ entry, configured, loader, writer, problems: new Set() });
  }

  async #poll(face: Face): Promise<void> {
    // So that a file that does not fit is reported now, and not when there is enough history for it.
    for (const { configured, version } of face.acting() ? this.#loaded() : [])
      if (!this.#runners.has(version.model))
        void this.#runnerOf(configured, version).run(new Array(configured.inputs).fill(1));
    for (const followed of this.#followed) await this.#pollEntry(face, followed);
    await this.#unloadRemoved(face);
    const loaded = this.#loaded().map(({ version }) => version);
    for (const [name, runner] of this.#runners) {
      if (face.acting() && loaded.some(({ model }) => model === name)) continue;
      runner.stop();
      this.#runners.delete(name);
    }
    // A standby that shares the state directory has no journal to go by.
    if (face.acting() === null && face.knowledge().ownModels.size === 0) return;
    const needed = [...loaded.map(({ sha256 }) => sha256), ...this.#followed.flatMap(({ loader }) => loader.hashes())];
    await this.#files.keepOnly(new Set(needed));
  }

  /** Each part runs whatever the others do: a registry that is down must not hold up the webhook. */
  async #pollEntry(face: Face, followed: Followed): Promise<void> {
    const { entry, configured, loader, writer } = followed;
    const { config, onProblem } = this.#options;
    const { signal } = this.#closing;
    const problems = new Set<string>();
    const state = this.#stateOf(face, configured, (problem) => problems.add(problem));
    const { model, promoteAlias } = entry.registry ?? {};
    const parts = [
      () => loader.poll(state),
      () => writer?.write(state),
      () => model && promoteAlias && state.mayWrite() && setPromoteAlias(state, this.#mlflow!, model, promoteAlias),
      () =>
        config.retrain && requestRetraining(state, entry, { ...config.retrain, clusterId: config.cluster.id, signal }),
    ];
    for (const part of parts) {
      signal.throwIfAborted();
      await Promise.try<unknown, []>(part).catch((error: Error) => {
        problems.add(error instanceof RegistryError ? `${error.message}; ${error.fix}` : error.message);
      });
    }
    signal.throwIfAborted();
    for (const problem of problems.difference(followed.problems))
      onProblem(`${entry.name} (${entry.file ?? 'MLflow'}): ${problem}`);
    followed.problems = problems;
  }

  /** Otherwise an entry that is configured again would come back with its old versions. */
  async #unloadRemoved(face: Face): Promise<void> {
    const [agent, { models }] = [face.acting(), this.#options.config];
    for (const record of [...(agent?.knowledge.ownModels.values() ?? [])]) {
      if (record.loaded.length === 0 || models.some((entry) => keyOf(entry, models) === record.name)) continue;
      const why = stated('models-unused', { models: record.loaded.map(({ model }) => model) });
      await this.#commit(face, agent, { ...record, event: 'unloaded', why, loaded: [], invalid: null });
    }
  }

  #stateOf(face: Face, configured: ConfiguredModel, warn: EntryState['warn']): EntryState {
    const [agent, knowledge] = [face.acting(), face.knowledge()];
    const holdsLease = () => agent?.guard.lease != null && face.acting() === agent;
    const now = () => entryIn(knowledge, configured);
    return {
      knowledge,
      nowMs: () => this.#options.time.clock.nowMs(),
      now,
      holdsLease,
      mayWrite: () => holdsLease() && !this.#options.shadows && agent!.guard.stop === null,
      commit: (change) => this.#commit(face, agent, { type: 'own-model', atMs: 0, ...now(), ...change }),
      warn,
    };
  }

  async #commit(face: Face, agent: AgentState | null, record: OwnModelRecord): Promise<void> {
    if (agent === null || face.acting() !== agent) throw new Error('the lease was lost during the poll');
    const durable = Promise.withResolvers<void>();
    const stop = face.onRow(({ record: { type } }) => type === 'own-model' && durable.resolve());
    const abort = () => durable.reject(this.#closing.signal.reason);
    this.#closing.signal.throwIfAborted();
    this.#closing.signal.addEventListener('abort', abort);
    face.push({ type: 'own-model', record });
    await inTime(this.#options.time, commitWithinMs, () => durable.promise).finally(() => {
      stop();
      this.#closing.signal.removeEventListener('abort', abort);
    });
  }

  #loaded() {
    const knowledge = this.#face?.knowledge();
    if (knowledge === undefined || this.#closing.signal.aborted) return [];
    return this.models.flatMap((configured) =>
      entryIn(knowledge, configured).loaded.map((version) => ({ configured, version })),
    );
  }

  async #tryOut(configured: ConfiguredModel, version: ModelVersion): Promise<string | null> {
    this.#closing.signal.throwIfAborted();
    const problem = await this.#runnerOf(configured, version).tryOut(configured.inputs);
    this.#closing.signal.throwIfAborted();
    return problem;
  }

  #runnerOf({ task }: ConfiguredModel, { model, sha256 }: ModelVersion): Runner {
    const { time, onProblem } = this.#options;
    const runner =
      this.#runners.get(model) ??
      new Runner({ file: this.#files.pathOf(sha256), sha256, task }, time, (problem) =>
        onProblem(`${model}: ${problem}`),
      );
    this.#runners.set(model, runner);
    return runner;
  }
}
