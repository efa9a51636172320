import { hash } from 'node:crypto';
import { type CustomModelScore, scoreCustomModel } from '../../agent/knowledge/own-models.ts';
import type { ModelVersion, RegistryVersion } from '../../model/prediction/own-model.ts';
import { statement } from '../../model/statement.ts';
import type { ModelEntryState } from './entry-state.ts';
import { isSameRegistryVersion, type MlflowClient, ModelRegistryError } from './mlflow.ts';

/**
 * Number of recently unloaded model versions whose status is sent to MLflow again after a restart, in case MLflow was
 * down before.
 */
const unloadedReported = 5;

interface Report {
  readonly registry: RegistryVersion;
  /**
   * MLflow tags, written in order. `verdict` comes last, so that a client that waits for it also finds the other tags.
   */
  readonly tags: Readonly<Record<string, string>>;
  readonly score: CustomModelScore | null;
}

/**
 * Writes the agent's verdict on each model version to MLflow, as tags and run metrics. Only changed values are sent. A
 * failed write is retried on the next poll.
 */
export class MlflowVerdictWriter {
  readonly #mlflow: MlflowClient;
  readonly #prefix: string;
  #written = new Map<string, string>();

  /** @param agent included in the tag keys, so that the agents of several clusters can evaluate the same version */
  constructor(mlflow: MlflowClient, agent: string, entry: string) {
    this.#mlflow = mlflow;
    const safe = agent.replace(/[^\w-]/g, '_').slice(0, 100);
    this.#prefix = `homeostat.${safe === agent ? safe : `${safe}-${hash('sha256', agent).slice(0, 8)}`}.${entry}`;
  }

  async write(state: ModelEntryState): Promise<void> {
    const wanted = reportsOf(state).flatMap((report) => this.#writesOf(report));
    this.#written = new Map(wanted.map(({ key }) => [key, this.#written.get(key) ?? '']));
    for (const { key, value, send } of wanted) {
      if (this.#written.get(key) === value || !state.mayWrite()) continue;
      await send().catch((error) => {
        // Do not retry: a deleted version or run does not come back.
        if (!(error instanceof ModelRegistryError) || error.kind !== 'missing') throw error;
        state.warn(`a verdict was not written: ${error.message}`);
      });
      this.#written.set(key, value);
    }
  }

  #writesOf({ registry, tags, score }: Report) {
    const { model, version, createdAtMs, runId } = registry;
    const id = `${model} ${version} ${createdAtMs}`;
    const writes = Object.entries(tags).map(([name, value]) => {
      return { key: `${id} ${name}`, value, send: () => this.#setTag(registry, name, value) };
    });
    if (runId === null || score?.skillRatio == null) return writes;
    const metrics = {
      [`${this.#prefix}.v${version}.error_vs_naive`]: score.skillRatio,
      [`${this.#prefix}.v${version}.series_served`]: score.serves,
      [`${this.#prefix}.v${version}.series_refused`]: score.refused,
    };
    // The metrics are resent only if this string changes: hourly, or when the number of series that use or rejected the
    // model changes. The score itself changes too often.
    const value = `${Math.floor(score.atMs / 3_600_000)} ${score.serves} ${score.refused}`;
    return [
      { key: `${id} metrics`, value, send: () => this.#mlflow.logMetrics(runId, metrics, score.atMs) },
      ...writes,
    ];
  }

  async #setTag(registry: RegistryVersion, name: string, value: string): Promise<void> {
    if (await isCurrent(this.#mlflow, registry)) await this.#mlflow.setTag(registry, `${this.#prefix}.${name}`, value);
  }
}

/**
 * Whether MLflow still has this exact model version. A model that was deleted and registered again reuses version
 * numbers.
 */
async function isCurrent(mlflow: MlflowClient, registry: RegistryVersion): Promise<boolean> {
  return isSameRegistryVersion(await mlflow.version(registry.model, registry.version), registry);
}

function reportsOf(state: ModelEntryState): Report[] {
  const { task, loaded, unloaded, invalid } = state.now();
  const reportOf = (
    version: ModelVersion,
    verdict: string,
    detail: string,
    score: CustomModelScore | null,
  ): Report[] => {
    const { registry, sha256, overwrittenBy } = version;
    if (registry === null || isSameRegistryVersion(registry, invalid?.registry ?? null)) return [];
    const overwritten = {
      detail: `the artifact changed to SHA-256 ${overwrittenBy}; the new content is not used`,
      verdict: 'overwritten',
    };
    return [{ registry, score, tags: { sha256, ...(overwrittenBy ? overwritten : { detail, verdict }) } }];
  };
  return [
    ...loaded.flatMap((version) => {
      const score = scoreCustomModel(state.knowledge.models, task, version.model);
      const detail = `serves ${score.serves} of ${score.series} series, refused on ${score.refused}`;
      return reportOf(version, score.verdict, detail, score);
    }),
    ...(invalid?.registry
      ? [{ registry: invalid.registry, score: null, tags: { detail: invalid.detail, verdict: 'invalid' } }]
      : []),
    ...unloaded
      .slice(-unloadedReported)
      .flatMap((one) => reportOf(one, one.wasRefused ? 'refused' : 'retired', 'unloaded', null)),
  ];
}

/** Points the MLflow alias to the newest loaded version, once that version has scored best on at least one series. */
export async function setAliasOnPromotedModel(
  state: ModelEntryState,
  mlflow: MlflowClient,
  model: string,
  alias: string,
): Promise<void> {
  const { task, loaded } = state.now();
  const newest = loaded.at(-1);
  if (newest?.registry?.model !== model || newest.isAliased || newest.overwrittenBy) return;
  if (scoreCustomModel(state.knowledge.models, task, newest.model).verdict !== 'promoted') return;
  if (!(await isCurrent(mlflow, newest.registry)) || !state.mayWrite()) return;
  await mlflow.setAlias(newest.registry, alias);
  const why = statement('model-aliased', { alias, registered: model, version: newest.registry.version });
  await state.commit({ event: 'alias-set', why, loaded: loaded.with(-1, { ...newest, isAliased: true }) });
}
