import { t } from '../model/messages/language.ts';
import { escapeForDisplay } from '../model/text.ts';
import type { PolicyMatrixView } from '../views/policy-matrix.ts';
import { fetchErrorText } from './api-client.ts';
import { poll } from './poll.ts';
import type { TuiDataSource } from './source.ts';

/** The matrix of a large cluster is costly, and seldom changes. */
const pollIntervalMs = 10_000;

/** Polls the policy matrix, or the reason why there is none; returns a function that stops polling. */
export function followPolicy(source: TuiDataSource, onRead: (matrix: PolicyMatrixView | string) => void): () => void {
  const read = async () =>
    (await source.policyMatrix().catch((error) => escapeForDisplay(fetchErrorText(error)))) ??
    t`no inventory of the cluster yet`;
  return poll(read, () => pollIntervalMs, onRead);
}
