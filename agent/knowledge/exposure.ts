import type { ExposureRecord, OpenUpdate } from '../../model/patching/exposure.ts';
import { type PatchUrgency, patchUrgencies } from '../../model/patching/patch.ts';
import { dayMs } from '../../model/time.ts';

/** One host's pending security updates, and their history over the last two weeks. */
export interface HostSecurityUpdateHistory {
  readonly last: ExposureRecord;
  /**
   * Periods with the same urgency, oldest first; each lasts until the next begins. `urgency` is that of the most urgent
   * pending update, or null if none was pending.
   */
  readonly spans: readonly { readonly fromMs: number; readonly urgency: PatchUrgency | null }[];
  readonly closed: readonly (Pick<OpenUpdate, 'package' | 'urgency' | 'firstSeenAtMs'> & { readonly atMs: number })[];
}

/** Two weeks are retained, because the weekly report compares with the previous week. */
const retentionMs = 15 * dayMs;
/** A host that stops reporting keeps its last exposure for this long, and then counts as retired. */
export const hostRetiredAfterMs = 7 * dayMs;

export function rememberHostSecurityUpdates(
  hosts: Map<string, HostSecurityUpdateHistory>,
  record: ExposureRecord,
): void {
  const { atMs, nodeId, updates } = record;
  const known = hosts.get(nodeId);
  const spans = [...(known?.spans ?? [])];
  if (known !== undefined && atMs - known.last.atMs > hostRetiredAfterMs)
    spans.push({ fromMs: known.last.atMs + hostRetiredAfterMs, urgency: null });
  const urgency = patchUrgencies.findLast((one) => updates.some((update) => update.urgency === one)) ?? null;
  if (spans.at(-1)?.urgency !== urgency) spans.push({ fromMs: atMs, urgency });
  const closedNow = (known?.last.updates ?? [])
    .filter((was) => !updates.some((one) => one.package === was.package))
    .map((was) => ({ package: was.package, urgency: was.urgency, firstSeenAtMs: was.firstSeenAtMs, atMs }));
  // Drop an update from the closed list if it is pending again after a rollback.
  const closed = (known?.closed ?? []).filter(
    (was) =>
      atMs - was.atMs < retentionMs &&
      !updates.some((one) => one.package === was.package && one.firstSeenAtMs <= was.atMs),
  );
  hosts.set(nodeId, {
    last: record,
    spans: spans.filter((_, index) => atMs - (spans[index + 1]?.fromMs ?? atMs) < retentionMs),
    closed: [...closed, ...closedNow],
  });
  for (const [id, { last }] of hosts) if (atMs - last.atMs > hostRetiredAfterMs + retentionMs) hosts.delete(id);
}
