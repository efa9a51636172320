import { hash } from 'node:crypto';
import type { CustomModelEntry, RetrainConfig } from '../../config/models.ts';
import { exponentialBackoffMs } from '../../model/backoff.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import type { ModelChange } from '../../model/prediction/model-card.ts';
import type { RetrainingRequest } from '../../model/prediction/own-model.ts';
import { statement } from '../../model/statement.ts';
import { sendToReceiver } from '../../notifiers/send.ts';
import type { ModelEntryState } from './entry-state.ts';

const attemptsMax = 5;
/** Delay before the first retry; doubles with each attempt. */
const retryAfterMs = 60_000;
/** Drift older than this does not trigger retraining, for example when the webhook is first configured. */
const staleMs = 86_400_000;
const seriesMax = 20;

/**
 * Calls the retraining webhook if drift occurred after the last request and `minInterval` has passed. Each attempt is
 * journalled before it is sent, so neither a restart nor a takeover can exceed the rate.
 */
export async function requestRetraining(
  state: ModelEntryState,
  entry: CustomModelEntry,
  config: RetrainConfig & { readonly clusterId: string; readonly signal: AbortSignal },
): Promise<void> {
  const retraining = state.mayWrite() ? nextAttempt(state, entry, config) : null;
  if (retraining === null) return;
  const { id, series, attempts, requestedAtMs } = retraining;
  await state.commit({ event: 'retraining', why: statement('retraining-requested', { series, attempts }), retraining });
  if (!state.mayWrite()) return;
  const { name, task, inputs, loaded } = state.now();
  const body = {
    type: 'retrain',
    id,
    cluster: config.clusterId,
    requestedAt: new Date(requestedAtMs).toISOString(),
    name,
    task,
    inputs,
    series,
    registeredModel: entry.registry?.model ?? null,
    loaded: loaded.map(({ sha256, registry }) => ({
      sha256,
      version: registry?.version ?? null,
      runId: registry?.runId ?? null,
    })),
  };
  const headers = { 'content-type': 'application/json', 'idempotency-key': id };
  const detail = await sendToReceiver(config, config.url, {
    headers,
    body: JSON.stringify(body),
    bytesMax: 0,
    signal: config.signal,
  }).then(
    ({ ok, status }) => (ok ? null : `HTTP ${status}`),
    (error: Error) => error.message,
  );
  const why =
    detail === null
      ? statement('retraining-delivered')
      : statement('retraining-failed', { detail, attempts, attemptsMax });
  if (detail !== null) state.warn(renderStatement(why));
  await state.commit({ event: 'retraining', why, retraining: { ...retraining, isDelivered: detail === null } });
}

function nextAttempt(
  state: ModelEntryState,
  entry: CustomModelEntry,
  { minInterval, clusterId }: { readonly minInterval: number; readonly clusterId: string },
): RetrainingRequest | null {
  const [last, nowMs] = [state.now().retraining, state.nowMs()];
  if (last !== null && !last.isDelivered && last.attempts < attemptsMax) {
    const isDue = nowMs - last.attemptedAtMs >= exponentialBackoffMs(retryAfterMs, last.attempts - 1);
    return isDue ? { ...last, attempts: last.attempts + 1, attemptedAtMs: nowMs } : null;
  }
  if (last !== null && nowMs - last.attemptedAtMs < minInterval) return null;
  // Consider recent model drift since the last request. If that request was never delivered, include the drift that it
  // reported too.
  const sinceMs = Math.max(nowMs - Math.max(staleMs, 2 * minInterval), last?.isDelivered ? last.requestedAtMs : 0);
  const drifts = state.knowledge.modelChanges.filter((change) => change.atMs > sinceMs && isDrift(change, entry));
  if (drifts.length === 0) return null;
  const series = [...new Set(drifts.map((change) => change.series))].slice(-seriesMax);
  const id = hash('sha256', `${clusterId} ${entry.name} ${nowMs}`).slice(0, 16);
  return { id, requestedAtMs: nowMs, series, attempts: 1, attemptedAtMs: nowMs, isDelivered: false };
}

/**
 * Whether a recorded change shows that this custom model has drifted and needs retraining. Being replaced by a
 * better-scoring model counts too, because failure prediction has no drift test.
 */
function isDrift({ task, series, change, from, why }: ModelChange, entry: CustomModelEntry): boolean {
  if (task !== entry.task) return false;
  if (change === 'demoted')
    return from?.startsWith(`${entry.name}@`) === true && why.code !== 'model-unloaded' && why.code !== 'model-silent';
  const metrics = entry.task === 'forecast' ? entry.metrics : undefined;
  return change === 'drifted' && (metrics?.some((metric) => series.endsWith(`:${metric}`)) ?? true);
}
