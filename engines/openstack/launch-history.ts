import type { NodeGroup } from '../../model/capacity/node-group.ts';
import { t } from '../../model/messages/language.ts';
import { upperMedianOrNull } from '../../model/statistics.ts';
import { novaServerStateOf, serverToGroupMember } from './members.ts';
import type { NovaClient, NovaServer, NovaServerAction } from './nova.ts';
import { OpenStackHttpRejection } from './session.ts';

const samplesMax = 5;
/** How long to avoid a zone after it ran out of capacity, even if the failed server has been removed. */
const avoidZoneMs = 900_000;
/** Server actions that reset `launched_at`. */
const relaunches = /^(unshelve|rebuild|resize|migrate|evacuate)$/;

const launchedAtMs = (server: NovaServer) => server['OS-SRV-USG:launched_at'];

/**
 * What a group's earlier launches show: how long a start takes, which zones are full, and whether an unshelve failed.
 */
export class LaunchHistory {
  readonly #nova: NovaClient;
  /** Cached by server id, until the server's `updated` time changes. */
  readonly #actions = new Map<string, { readonly updated: string; readonly actions: readonly NovaServerAction[] }>();
  #starts: { readonly id: string; readonly createdAtMs: number; readonly ms: number }[] = [];
  readonly #fullAtMs = new Map<string, number>();

  constructor(nova: NovaClient) {
    this.#nova = nova;
  }

  async read(servers: readonly NovaServer[], signal: AbortSignal): Promise<Pick<NodeGroup, 'startMs' | 'failure'>> {
    for (const id of this.#actions.keys()) if (!servers.some((server) => server.id === id)) this.#actions.delete(id);
    const launched = servers.filter((server) => launchedAtMs(server) !== null);
    const unmeasured = launched.slice(0, samplesMax).filter(({ id }) => !this.#starts.some((start) => start.id === id));
    await Promise.all(unmeasured.map((server) => this.#measure(server, signal)));
    const parked = servers.filter(
      (server) => server.status.startsWith('SHELVED') && novaServerStateOf(server) === 'parked',
    );
    const failures = await Promise.all(parked.map((server) => this.#failedUnshelve(server, signal)));
    const failure = failures.flat().sort((a, b) => b.atMs - a.atMs)[0];
    const isCurrent = failure !== undefined && launched.every((server) => launchedAtMs(server)! < failure.atMs);
    return { startMs: upperMedianOrNull(this.#starts.map(({ ms }) => ms)), ...(isCurrent && { failure }) };
  }

  async #measure(server: NovaServer, signal: AbortSignal): Promise<void> {
    const actions = await this.#actionsOf(server, signal);
    const { id, created } = server;
    if (actions.length === 0 || actions.some(({ action }) => relaunches.test(action))) return;
    const start = { id, createdAtMs: created, ms: Math.max(0, launchedAtMs(server)! - created) };
    const starts = [start, ...this.#starts.filter((one) => one.id !== id)];
    this.#starts = starts.sort((a, b) => b.createdAtMs - a.createdAtMs).slice(0, samplesMax);
  }

  /**
   * Detects a failed unshelve from the server's action log. If no host has room, Nova accepts the request but leaves
   * the server shelved and reports no fault.
   */
  async #failedUnshelve(server: NovaServer, signal: AbortSignal): Promise<NonNullable<NodeGroup['failure']>[]> {
    const [last] = await this.#actionsOf(server, signal);
    // Ignore an unshelve that began after the server list was read, because it may still be in progress.
    if (last?.action !== 'unshelve' || last.start_time >= Date.parse(server.updated) + 1_000) return [];
    return [
      { cause: 'no-capacity', detail: t`Nova found no host to unshelve ${server.name} on`, atMs: last.start_time },
    ];
  }

  async #actionsOf({ id, updated }: NovaServer, signal: AbortSignal): Promise<readonly NovaServerAction[]> {
    const known = this.#actions.get(id);
    if (known?.updated === updated) return known.actions;
    const actions = await this.#nova.actions(id, signal).catch((error) => {
      // Assume no actions if Nova rejects the request: the server was deleted, or the agent may not see its action log.
      if (error instanceof OpenStackHttpRejection) return [];
      throw error;
    });
    this.#actions.set(id, { updated, actions });
    return actions;
  }

  noteFullZones(servers: readonly NovaServer[], nowMs: number): void {
    for (const { zone, failure } of servers.map(serverToGroupMember))
      if (zone !== null && failure?.cause === 'no-capacity') this.#fullAtMs.set(zone, nowMs);
  }

  /** The zone with the fewest members, preferring zones that were not full recently. */
  zoneFor(zones: readonly string[], used: readonly (string | null)[], nowMs: number): string | undefined {
    const isFull = (zone: string) => Number(nowMs - (this.#fullAtMs.get(zone) ?? -Infinity) < avoidZoneMs);
    const size = (zone: string) => used.filter((one) => one === zone).length;
    return zones.toSorted((a, b) => isFull(a) - isFull(b) || size(a) - size(b))[0];
  }
}
