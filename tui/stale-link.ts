import { t } from '../model/messages/language.ts';
import type { ConnectionStatus, UiSnapshot } from './view-model/ui-snapshot.ts';

export const statusAgeMaxMs = 10_000;

/**
 * Returns a function that reports the link as lost while no new status arrives. A hung daemon or a dropped VPN leaves
 * the event stream open.
 */
export function watchForStaleLink() {
  let last: { status: UiSnapshot['status']; atMs: number } = { status: null, atMs: 0 };
  return (link: ConnectionStatus, status: UiSnapshot['status'], nowMs: number): ConnectionStatus => {
    if (status !== last.status) last = { status, atMs: nowMs };
    if (status === null || nowMs - last.atMs <= statusAgeMaxMs) return link;
    return { ...link, state: 'lost', sinceMs: last.atMs, why: link.why ?? t`the daemon has stopped responding` };
  };
}
