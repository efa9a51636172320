import { hash } from 'node:crypto';
import { type ModelScore, scoreOf } from '../../agent/knowledge/own-models.ts';
import type { ModelVersion, RegistryVersion } from '../../model/own-model.ts';
import { stated } from '../../model/statement.ts';
import type { EntryState } from './entry-state.ts';
import { isSameVersion, type Mlflow, RegistryError } from './mlflow.ts';

/** After a restart, so many of the last unloaded versions are written again, in case the registry was down. */
const unloadedReported = 5;

interface Report {
  readonly registry: RegistryVersion;
  /** `verdict` comes last: whoever waits for it finds the others. */
  readonly tags: Readonly<Record<string, string>>;
  readonly score: ModelScore | null;
}

/**
 * Brings the tags of an entry's versions and the metrics of their runs up to what the journal says. It writes only what
 * differs from its last successful write, so the next poll is the retry.
 */
export class VerdictWriter {
  readonly #mlflow: Mlflow;
  readonly #prefix: string;
  #written = new Map<string, string>();

  /** @param agent its keys carry this name, so that the agents of several clusters can judge one version */
  constructor(mlflow: Mlflow, agent: string, entry: string) {
    this.#mlflow = mlflow;
    const safe = agent.replace(/[^\w-]/g, '_').slice(0, 100);
    this.#prefix = `homeostat.${safe === agent ? safe : `${safe}-${hash('sha256', agent).slice(0, 8)}`}.${entry}`;
  }

  async write(state: EntryState): Promise<void> {
    const wanted = reportsOf(state).flatMap((report) => this.#writesOf(report));
    this.#written = new Map(wanted.map(({ key }) => [key, this.#written.get(key) ?? '']));
    for (const { key, value, send } of wanted) {
      if (this.#written.get(key) === value || !state.mayWrite()) continue;
      await send().catch((error) => {
        // A deleted version or run does not come back.
        if (!(error instanceof RegistryError) || error.kind !== 'missing') throw error;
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
    // With many series some card is always new: write hourly, and when a count changes.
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

/** Whether its number still names this version, and not one of a model that was registered again. */
async function isCurrent(mlflow: Mlflow, registry: RegistryVersion): Promise<boolean> {
  return isSameVersion(await mlflow.version(registry.model, registry.version), registry);
}

function reportsOf(state: EntryState): Report[] {
  const { task, loaded, unloaded, invalid } = state.now();
  const reportOf = (version: ModelVersion, verdict: string, detail: string, score: ModelScore | null): Report[] => {
    const { registry, sha256, overwrittenBy } = version;
    if (registry === null || isSameVersion(registry, invalid?.registry ?? null)) return [];
    const overwritten = {
      detail: `the artifact changed to SHA-256 ${overwrittenBy}; the new content is not used`,
      verdict: 'overwritten',
    };
    return [{ registry, score, tags: { sha256, ...(overwrittenBy ? overwritten : { detail, verdict }) } }];
  };
  return [
    ...loaded.flatMap((version) => {
      const score = scoreOf(state.knowledge.models, task, version.model);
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

/** Points `alias` to the newest version once that has won a series by its score. */
export async function setPromoteAlias(state: EntryState, mlflow: Mlflow, model: string, alias: string): Promise<void> {
  const { task, loaded } = state.now();
  const newest = loaded.at(-1);
  if (newest?.registry?.model !== model || newest.isAliased || newest.overwrittenBy) return;
  if (scoreOf(state.knowledge.models, task, newest.model).verdict !== 'promoted') return;
  if (!(await isCurrent(mlflow, newest.registry)) || !state.mayWrite()) return;
  await mlflow.setAlias(newest.registry, alias);
  const why = stated('model-aliased', { alias, registered: model, version: newest.registry.version });
  await state.commit({ event: 'alias-set', why, loaded: loaded.with(-1, { ...newest, isAliased: true }) });
}
