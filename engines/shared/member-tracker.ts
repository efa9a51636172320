import { lookup } from 'node:dns/promises';
import { setTimeout } from 'node:timers/promises';
import { z } from 'zod';
import type { IntegrationStateStore } from '../../agent/ports.ts';
import type { EngineCondition } from '../../model/conditions/engine-condition.ts';
import type { EntityRef } from '../../model/entity.ts';
import { type EntityIdentity, type WorkloadRole, workloadRoles } from '../../model/inventory.ts';
import { callBudgetUsedUpMessage, RequestRejected, type RestClient } from '../../net/rest-client.ts';

/*
 * Tracks an engine's members, which are its server processes, such as brokers or workers (docs/engines/README.md). To
 * use it in an integration:
 * 1. Create `new MemberTracker(storeSection(store, 'members'))`. The store lets it notice a process that died while the
 * agent was down.
 * 2. On every poll, pass all listed processes to `observe`, and add the result to the inventory. Use
 * `probeCoordinators` to include standby masters.
 * 3. Set `server` in the integration's definition, so that each process is matched to its container or pod.
 * A process that is unreachable or no longer listed is reported as `member-down`.
 */

/**
 * How long a process is still reported as down after its engine stops listing it. Its incident stays open even after
 * that.
 */
const unlistedRetentionMs = 3_600_000;
/** How long a poll waits to re-resolve a known host name; a dead server's lookup may take seconds to fail. */
const lookupWaitMs = 200;
const probeWithinMs = 1_500;
/** How long probes must fail before a member is down, so that a garbage collection pause does not count. */
const probeGraceMs = 30_000;

export const memberEntity = (id: string): EntityRef => ({ kind: 'instance', id });

export interface ListedEngineMember {
  readonly id: string;
  /**
   * The process's host name or address. If it is empty, the process can be matched to its container only by a label.
   */
  readonly host: string;
  readonly port?: number | undefined;
  readonly nativeId?: string | undefined;
  readonly isHeard: boolean;
  /**
   * The engine's name for this kind of process, such as `DataNode`; defaults to "member". Guard limits count the
   * members of one kind together.
   */
  readonly kind?: string | undefined;
  /** The workload role that decides which of the policy's limits apply to this process; `storage` by default. */
  readonly role?: WorkloadRole | undefined;
  /**
   * True for a process that the engine starts and stops as needed, such as a Spark executor. Its disappearance opens no
   * incident, and no action targets it.
   */
  readonly isElastic?: boolean;
  /**
   * The member was decommissioned or scaled down, so it is not missing and its incident closes. Listing it once with
   * this flag is enough.
   */
  readonly isRetired?: boolean;
  /**
   * True if reachability (`isHeard`) comes from a single request by the agent. The process then counts as down only
   * after 30 s of failed requests.
   */
  readonly isProbed?: boolean;
}

const roster = z.array(
  z.object({
    id: z.string(),
    host: z.string(),
    port: z.number().optional(),
    nativeId: z.string().optional(),
    kind: z.string().optional(),
    role: z.enum(workloadRoles).optional(),
  }),
);

interface KnownMember extends ListedEngineMember {
  /** When the member was last reachable; 0 if never since the agent started. */
  readonly lastSeenAtMs: number;
  readonly listedAtMs: number;
}

export interface ObservedMembers {
  readonly identities: EntityIdentity[];
  readonly complaints: EngineCondition[];
}

/**
 * Tracks the processes of an engine, such as brokers or workers. It reports each one's host and port, by which the
 * monitor matches it to a container or pod.
 */
export class MemberTracker {
  readonly #store: IntegrationStateStore | undefined;
  #known: Map<string, KnownMember> | undefined;
  #written = '';
  /** Last resolved addresses by host, since a dead server's name may no longer resolve. */
  readonly #addresses = new Map<string, readonly string[]>();
  readonly #lookups = new Map<string, Promise<unknown>>();

  constructor(stored?: IntegrationStateStore) {
    this.#store = stored;
  }

  /** @param listed all members that the engine currently lists, each with its reachability */
  async observe(listed: readonly ListedEngineMember[], nowMs: number): Promise<ObservedMembers> {
    await Promise.all(listed.flatMap(({ host }) => (host === '' ? [] : this.#resolve(host))));
    const all = this.#update(listed, nowMs);
    this.#persist(all);
    for (const host of new Set(this.#addresses.keys()).difference(new Set(all.map((one) => one.host))))
      this.#addresses.delete(host);
    return {
      identities: all.map((one) => identityOf(one, this.#addresses.get(one.host) ?? [])),
      complaints: all.flatMap(({ id, isHeard, isRetired, lastSeenAtMs }) =>
        isHeard || isRetired ? [] : ({ kind: 'unheard', entity: memberEntity(id), heardAtMs: lastSeenAtMs } as const),
      ),
    };
  }

  /**
   * Retires members that the engine no longer lists and that are known to have left cleanly. Call it before `observe`.
   */
  retire(ids: Iterable<string>): void {
    for (const id of ids) {
      const one = this.#known?.get(id);
      if (one !== undefined) this.#known!.set(id, { ...one, isRetired: true });
    }
  }

  #update(listed: readonly ListedEngineMember[], nowMs: number): KnownMember[] {
    this.#known ??= this.#restore(nowMs);
    const known = this.#known;
    for (const [id, one] of known) {
      if (one.isElastic || nowMs - one.listedAtMs > unlistedRetentionMs) known.delete(id);
      else known.set(id, { ...one, isHeard: false });
    }
    for (const one of listed) {
      const before = known.get(one.id);
      // If an engine lists both a live process and its dead predecessor under one id, keep the live one.
      if (before?.isHeard) continue;
      const lastSeenAtMs = one.isHeard ? nowMs : (before?.lastSeenAtMs ?? 0);
      const isInGrace = one.isProbed === true && lastSeenAtMs > 0 && nowMs - lastSeenAtMs < probeGraceMs;
      known.set(one.id, { ...one, lastSeenAtMs, listedAtMs: nowMs, isHeard: one.isHeard || isInGrace });
    }
    return [...known.values()];
  }

  #restore(nowMs: number): Map<string, KnownMember> {
    const stored = roster.safeParse(this.#store?.read()).data ?? [];
    return new Map(stored.map((one) => [one.id, { ...one, isHeard: false, lastSeenAtMs: 0, listedAtMs: nowMs }]));
  }

  /**
   * Saves the list of long-lived processes. Coordinators are omitted, so that one removed from the configuration is not
   * reported as missing after a restart.
   */
  #persist(all: readonly KnownMember[]): void {
    if (this.#store === undefined) return;
    const permanent = all.filter(
      ({ isElastic, isRetired, isProbed, kind }) => !isElastic && !isRetired && !isProbed && kind !== coordinator,
    );
    const entries = permanent.map(({ id, host, port, nativeId, kind, role }) => ({
      id,
      host,
      port,
      nativeId,
      kind,
      role,
    }));
    const text = JSON.stringify(entries);
    if (text !== this.#written) this.#store.write(JSON.parse(text));
    this.#written = text;
  }

  #resolve(host: string): Promise<unknown> {
    const pending =
      this.#lookups.get(host) ??
      lookup(host.replace(/^\[|\]$/g, ''), { all: true })
        .then((all) => all.map(({ address }) => address))
        .catch(() => this.#addresses.get(host) ?? [])
        .then((addresses) => this.#addresses.set(host, addresses))
        .finally(() => this.#lookups.delete(host));
    this.#lookups.set(host, pending);
    return this.#addresses.has(host)
      ? Promise.race([pending, setTimeout(lookupWaitMs, null, { ref: false })])
      : pending;
  }
}

function identityOf(one: KnownMember, addresses: readonly string[]): EntityIdentity {
  const { id, host, port = null, nativeId, kind, role, isHeard: isUp, isElastic, isRetired } = one;
  const optional = {
    ...(nativeId && { nativeId }),
    ...(kind && { kind }),
    ...(role && { role }),
    ...(isElastic && { isElastic }),
    ...(isRetired && !isUp && { isRetired }),
  };
  return {
    entity: memberEntity(id),
    attributes: { 'server.address': addresses[0] ?? host },
    endpoint: { host, addresses, port, isUp, ...optional },
  };
}

const coordinator = 'coordinator';

/** Describes the server at `url` as a reachable coordinator (master) process of an engine. */
export function coordinatorProcessFromUrl(url: string): ListedEngineMember {
  const { host: id, hostname: host, port, protocol } = new URL(url);
  const endpoint = { id, host, port: Number(port) || (protocol === 'https:' ? 443 : 80) };
  return { ...endpoint, isHeard: true, kind: coordinator, role: 'coordinator' };
}

/**
 * Probes the configured coordinators and returns them as members. Any status below 500 for a GET of `path` shows that a
 * standby is alive.
 * @param kind the engine's term, such as `JobManager`
 * @param active has just responded, and is not probed again
 */
export function probeCoordinators(
  servers: readonly RestClient[],
  kind: string,
  path: string,
  active?: RestClient,
): Promise<ListedEngineMember[]> {
  const answers = (server: RestClient) =>
    server.text(path, AbortSignal.timeout(probeWithinMs)).then(
      () => true,
      (error: Error) => error instanceof RequestRejected || error.message === callBudgetUsedUpMessage(),
    );
  return Promise.all(
    servers.map(async (server) => {
      const isHeard = server.url === active?.url || (await answers(server));
      return { ...coordinatorProcessFromUrl(server.url), kind, isHeard, isProbed: true };
    }),
  );
}
