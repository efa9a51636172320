import { createReadStream } from 'node:fs';
import type { AgentState } from '../../agent/agent-state.ts';
import type { CustomModelRunner } from '../../agent/ports.ts';
import type { Config } from '../../config/config.ts';
import type { CustomModelEntry } from '../../config/models.ts';
import { stateFiles } from '../../config/state-files.ts';
import {
  type ConfiguredModel,
  failureModelInputs,
  type ModelVersion,
  type OwnModelRecord,
} from '../../model/prediction/own-model.ts';
import { statement } from '../../model/statement.ts';
import type { LiveAgentApi } from '../live-api.ts';
import { OnnxRunner } from '../onnx/runner.ts';
import { hasOnnxRuntime, onnxRuntimeMissingMessage } from '../onnx/runtime.ts';
import type { TimeSource } from '../system-clock.ts';
import { runWithTimeout } from '../with-timeout.ts';
import { journalledModelEntry, type ModelEntryState } from './entry-state.ts';
import { MlflowClient, ModelRegistryError } from './mlflow.ts';
import { OnnxFileStore } from './model-files.ts';
import { requestRetraining } from './retraining.ts';
import { MlflowVerdictWriter, setAliasOnPromotedModel } from './verdict-writer.ts';
import { ModelVersionLoader, modelVersionOf } from './version-loader.ts';

const commitWithinMs = 60_000;

type SupervisorApi = Pick<LiveAgentApi, 'acting' | 'knowledge' | 'push' | 'onRow'>;

interface Options {
  readonly config: Config;
  readonly time: TimeSource;
  readonly shadows?: boolean | undefined;
  readonly onProblem: (problem: string) => void;
}

interface Followed {
  readonly entry: CustomModelEntry;
  readonly configured: ConfiguredModel;
  readonly loader: ModelVersionLoader;
  readonly writer: MlflowVerdictWriter | null;
  /** Problems found in the last poll. */
  problems: ReadonlySet<string>;
}

/**
 * Returns the name under which a `models:` entry is journalled. If several entries share a name, the later ones get a
 * number, such as `name#2`.
 */
function keyOf(entry: CustomModelEntry, all: readonly CustomModelEntry[]): string {
  const index = all.filter(({ name }) => name === entry.name).indexOf(entry);
  return index === 0 ? entry.name : `${entry.name}#${index + 1}`;
}

/**
 * Runs the processes of custom models, loads new versions from files or MLflow, and writes scores back. The journal
 * records which versions are loaded. Errors are reported and never stop the agent.
 */
export class ModelSupervisor implements CustomModelRunner {
  readonly #options: Options;
  readonly #files: OnnxFileStore;
  readonly #closing = new AbortController();
  readonly #mlflow: MlflowClient | null;
  readonly #followed: Followed[] = [];
  readonly #runners = new Map<string, OnnxRunner>();
  #api: SupervisorApi | null = null;
  #polling: Promise<void> | null = null;
  #cancel = () => {};

  private constructor(options: Options) {
    const { mlflow, stateDir } = options.config;
    this.#options = options;
    this.#files = new OnnxFileStore(stateFiles(stateDir).modelFiles);
    this.#mlflow = mlflow ? new MlflowClient(mlflow, this.#closing.signal) : null;
  }

  /** Creates the supervisor. Reads local model files only, and makes no network calls. */
  static async open(options: Options): Promise<ModelSupervisor> {
    const supervisor = new ModelSupervisor(options);
    const { models } = options.config;
    if (models.length > 0 && !hasOnnxRuntime())
      options.onProblem(`${onnxRuntimeMissingMessage.says}; ${onnxRuntimeMissingMessage.fix}`);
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

  follow(api: SupervisorApi): void {
    this.#api = api;
    const { config, time, onProblem } = this.#options;
    this.#polling = this.#poll(api)
      .catch((error: Error) => void (this.#closing.signal.aborted || onProblem(error.message)))
      .finally(() => {
        this.#polling = null;
        if (this.#closing.signal.aborted) return;
        this.#cancel = time.timer.setAt(time.clock.nowMs() + (config.mlflow?.every ?? 60_000), () => this.follow(api));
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

  async #add(entry: CustomModelEntry): Promise<void> {
    const { name, task, file } = entry;
    const { models, mlflow, cluster, store, edge } = this.#options.config;
    // Ignore an unreadable model file here; the first poll reports it.
    const sha256 = file && (await this.#files.add(() => createReadStream(file)).catch(() => undefined));
    const configured: ConfiguredModel = {
      name: keyOf(entry, models),
      task,
      ...(entry.task === 'forecast'
        ? { inputs: entry.minutes, metrics: entry.metrics }
        : { inputs: failureModelInputs.length }),
      atStart: sha256 ? modelVersionOf(name, sha256, null) : undefined,
    };
    const loader = new ModelVersionLoader(entry, {
      files: this.#files,
      mlflow: this.#mlflow,
      verifyEveryMs: mlflow?.verifyEvery ?? 600_000,
      tryOut: (version) => this.#tryOut(configured, version),
    });
    const writer = mlflow?.report
      ? new MlflowVerdictWriter(this.#mlflow!, (store ?? edge)?.agent ?? cluster.id, name)
      : null;
    this.#followed.push({ entry, configured, loader, writer, problems: new Set() });
  }

  async #poll(api: SupervisorApi): Promise<void> {
    // Run each new model version once on dummy input, so that an incompatible file is reported now rather than at its
    // first real use.
    for (const { configured, version } of api.acting() ? this.#loaded() : [])
      if (!this.#runners.has(version.model))
        void this.#runnerOf(configured, version).run(new Array(configured.inputs).fill(1));
    for (const followed of this.#followed) await this.#pollEntry(api, followed);
    await this.#unloadRemoved(api);
    const loaded = this.#loaded().map(({ version }) => version);
    for (const [name, runner] of this.#runners) {
      if (api.acting() && loaded.some(({ model }) => model === name)) continue;
      runner.stop();
      this.#runners.delete(name);
    }
    // A standby that shares the state directory has no journal, so it cannot know which files are still needed.
    if (api.acting() === null && api.knowledge().ownModels.size === 0) return;
    const needed = [...loaded.map(({ sha256 }) => sha256), ...this.#followed.flatMap(({ loader }) => loader.hashes())];
    await this.#files.keepOnly(new Set(needed));
  }

  /**
   * Runs the periodic tasks of one custom model: load new versions, report scores to MLflow, move the alias and request
   * retraining. Each task runs even if another fails, so that an MLflow outage does not block retraining.
   */
  async #pollEntry(api: SupervisorApi, followed: Followed): Promise<void> {
    const { entry, configured, loader, writer } = followed;
    const { config, onProblem } = this.#options;
    const { signal } = this.#closing;
    const problems = new Set<string>();
    const state = this.#stateOf(api, configured, (problem) => problems.add(problem));
    const { model, promoteAlias } = entry.registry ?? {};
    const parts = [
      () => loader.poll(state),
      () => writer?.write(state),
      () =>
        model && promoteAlias && state.mayWrite() && setAliasOnPromotedModel(state, this.#mlflow!, model, promoteAlias),
      () =>
        config.retrain && requestRetraining(state, entry, { ...config.retrain, clusterId: config.cluster.id, signal }),
    ];
    for (const part of parts) {
      signal.throwIfAborted();
      await Promise.try<unknown, []>(part).catch((error: Error) => {
        problems.add(error instanceof ModelRegistryError ? `${error.message}; ${error.fix}` : error.message);
      });
    }
    signal.throwIfAborted();
    for (const problem of problems.difference(followed.problems))
      onProblem(`${entry.name} (${entry.file ?? 'MLflow'}): ${problem}`);
    followed.problems = problems;
  }

  /**
   * Unloads entries that were removed from the configuration. Otherwise a re-added entry would return with its old
   * versions.
   */
  async #unloadRemoved(api: SupervisorApi): Promise<void> {
    const [agent, { models }] = [api.acting(), this.#options.config];
    for (const record of [...(agent?.knowledge.ownModels.values() ?? [])]) {
      if (record.loaded.length === 0 || models.some((entry) => keyOf(entry, models) === record.name)) continue;
      const why = statement('models-unused', { models: record.loaded.map(({ model }) => model) });
      await this.#commit(api, agent, { ...record, event: 'unloaded', why, loaded: [], invalid: null });
    }
  }

  #stateOf(api: SupervisorApi, configured: ConfiguredModel, warn: ModelEntryState['warn']): ModelEntryState {
    const [agent, knowledge] = [api.acting(), api.knowledge()];
    const holdsLease = () => agent?.guard.lease != null && api.acting() === agent;
    const now = () => journalledModelEntry(knowledge, configured);
    return {
      knowledge,
      nowMs: () => this.#options.time.clock.nowMs(),
      now,
      holdsLease,
      mayWrite: () => holdsLease() && !this.#options.shadows && agent!.guard.stop === null,
      commit: (change) => this.#commit(api, agent, { type: 'own-model', atMs: 0, ...now(), ...change }),
      warn,
    };
  }

  async #commit(api: SupervisorApi, agent: AgentState | null, record: OwnModelRecord): Promise<void> {
    if (agent === null || api.acting() !== agent) throw new Error('the lease was lost during the poll');
    const durable = Promise.withResolvers<void>();
    const stop = api.onRow(({ record: { type } }) => type === 'own-model' && durable.resolve());
    const abort = () => durable.reject(this.#closing.signal.reason);
    this.#closing.signal.throwIfAborted();
    this.#closing.signal.addEventListener('abort', abort);
    api.push({ type: 'own-model', record });
    await runWithTimeout(this.#options.time, commitWithinMs, () => durable.promise).finally(() => {
      stop();
      this.#closing.signal.removeEventListener('abort', abort);
    });
  }

  #loaded() {
    const knowledge = this.#api?.knowledge();
    if (knowledge === undefined || this.#closing.signal.aborted) return [];
    return this.models.flatMap((configured) =>
      journalledModelEntry(knowledge, configured).loaded.map((version) => ({ configured, version })),
    );
  }

  async #tryOut(configured: ConfiguredModel, version: ModelVersion): Promise<string | null> {
    this.#closing.signal.throwIfAborted();
    const problem = await this.#runnerOf(configured, version).tryOut(configured.inputs);
    this.#closing.signal.throwIfAborted();
    return problem;
  }

  #runnerOf({ task }: ConfiguredModel, { model, sha256 }: ModelVersion): OnnxRunner {
    const { time, onProblem } = this.#options;
    const runner =
      this.#runners.get(model) ??
      new OnnxRunner({ file: this.#files.pathOf(sha256), sha256, task }, time, (problem) =>
        onProblem(`${model}: ${problem}`),
      );
    this.#runners.set(model, runner);
    return runner;
  }
}
