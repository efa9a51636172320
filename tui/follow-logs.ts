import { escapeForDisplay } from '../model/text.ts';
import type { LogsView } from '../views/logs.ts';
import { fetchErrorText } from './api-client.ts';
import { poll } from './poll.ts';
import type { TuiDataSource } from './source.ts';

/**
 * Poll interval per log source, ms. A workload with five sources is polled five times less often, which keeps the
 * request rate constant.
 */
const pollIntervalMs = 1_000;

/** Polls an entity's recent log lines; returns a function that stops polling. */
export function followLogs(source: TuiDataSource, entity: string, onLogs: (logs: LogsView) => void): () => void {
  const read = (): Promise<LogsView> =>
    source.logs(entity).catch((error) => ({ tails: [], leftOut: 0, problem: escapeForDisplay(fetchErrorText(error)) }));
  return poll(read, (logs) => pollIntervalMs * Math.max(1, logs.tails.length), onLogs);
}
