import { lookup } from 'node:dns/promises';
import { setTimeout } from 'node:timers/promises';
import type { Complaint } from '../model/complaint.ts';
import type { EntityRef } from '../model/entity.ts';
import type { Identity } from '../model/inventory.ts';

/** How long one that is no longer heard is missed, unless its engine goes on listing it. */
const missedMs = 3_600_000;

export const member = (id: string): EntityRef => ({ kind: 'instance', id });

interface Listed {
  readonly id: string;
  /** Empty where the engine does not say: then only a label can match the member. */
  readonly host: string;
  readonly port?: number | undefined;
  readonly nativeId?: string;
  readonly isHeard: boolean;
}

/** How long a poll waits for a name that has been looked up before: that of a dead server may take seconds to fail. */
const lookupWaitMs = 200;

/** The processes of an engine. Their runtime knows them by other names: the monitor matches the two by endpoint. */
export class Members {
  readonly #known = new Map<string, Listed & { heardAtMs: number; listedAtMs: number }>();
  /** By host, as it last resolved: the name of what is dead may no longer do so. */
  readonly #addresses = new Map<string, readonly string[]>();
  readonly #lookups = new Map<string, Promise<unknown>>();

  /** @param listed all that the engine names now, with whether each has just been heard */
  async see(listed: readonly Listed[], nowMs: number): Promise<{ identities: Identity[]; complaints: Complaint[] }> {
    await Promise.all(listed.flatMap(({ host }) => (host === '' ? [] : this.#resolve(host))));
    for (const [id, one] of this.#known) {
      if (nowMs - one.listedAtMs > missedMs) this.#known.delete(id);
      else this.#known.set(id, { ...one, isHeard: false });
    }
    for (const one of listed) {
      const { id, isHeard } = one;
      const before = this.#known.get(id);
      const heardAtMs = isHeard ? nowMs : (before?.heardAtMs ?? 0);
      this.#known.set(id, {
        ...one,
        heardAtMs,
        listedAtMs: nowMs,
        isHeard: isHeard || (before?.isHeard ?? false),
      });
    }
    const all = [...this.#known].map(([id, one]) => ({
      ...one,
      entity: member(id),
      addresses: this.#addresses.get(one.host) ?? [],
    }));
    for (const host of new Set(this.#addresses.keys()).difference(new Set(all.map((one) => one.host))))
      this.#addresses.delete(host);
    return {
      identities: all.map(({ entity, addresses, host, port = null, nativeId, isHeard }) => ({
        entity,
        attributes: { 'server.address': addresses[0] ?? host },
        endpoint: { host, addresses, port, isUp: isHeard, ...(nativeId && { nativeId }) },
      })),
      complaints: all.flatMap(({ entity, isHeard, heardAtMs }) =>
        isHeard ? [] : ({ kind: 'unheard', entity, heardAtMs } as const),
      ),
    };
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

/** The server that has answered, as a member. */
export function speakerAt(url: string): Listed {
  const { host: id, hostname: host, port, protocol } = new URL(url);
  return { id, host, port: Number(port) || (protocol === 'https:' ? 443 : 80), isHeard: true };
}
