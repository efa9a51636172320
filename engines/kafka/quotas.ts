import type { Connection } from '@platformatic/kafka';
import { alterQuotas, describeQuotas } from './apis.ts';

/*
 * The only Kafka quota that the agent sets. Note that a quota for a user, even the default user, overrides one that
 * names only a client id.
 */

const key = 'producer_byte_rate' as const;

/**
 * The user and client id that a Kafka quota applies to. A field is undefined if the quota does not use it, and null for
 * Kafka's default user or client id.
 */
interface QuotaEntity {
  readonly user?: string | null | undefined;
  readonly clientId?: string | null | undefined;
}

interface Quota extends QuotaEntity {
  readonly bytesPerS: number;
}

export interface ClientLimit {
  readonly clientId: string;
  readonly bytesPerS: number;
}

/** Whether a quota is one of the agent's own limits on a runaway client, which is no fault. */
export const isOwnQuota = (quota: Quota, limits: readonly ClientLimit[] = []): boolean =>
  limits.some(
    ({ clientId, bytesPerS }) => quota.bytesPerS === bytesPerS && clientIdQuotas([quota], clientId).length > 0,
  );

type DescribedQuotas = Awaited<ReturnType<typeof describeQuotas.send>>;

export async function listProducerQuotas(c: Connection): Promise<Quota[]> {
  return quotasIn(await describeQuotas.send(c, [], false), key);
}

export function quotasIn({ entries }: DescribedQuotas, rate: typeof key | 'consumer_byte_rate'): Quota[] {
  return (entries ?? []).flatMap(({ entity, values }) => {
    const named = (type: string) => entity.find(({ entityType }) => entityType === type)?.entityName;
    const bytesPerS = values.find((one) => one.key === rate)?.value;
    return bytesPerS === undefined ? [] : { user: named('user'), clientId: named('client-id'), bytesPerS };
  });
}

/** The quotas for a client id that name no specific user, which is the kind that the agent sets. */
export const clientIdQuotas = (quotas: readonly Quota[], clientId: string): Quota[] =>
  quotas.filter((one) => one.clientId === clientId && typeof one.user !== 'string');

/**
 * Chooses the quota entity that will actually limit a client id, given the existing quotas.
 * @param user the client's user: empty for none, undefined if unknown
 * @throws Error if the client already has a quota, or a named user's quota could override the limit
 */
export function quotaEntityToLimit(quotas: readonly Quota[], clientId: string, user: string | undefined): QuotaEntity {
  const [own] = clientIdQuotas(quotas, clientId);
  if (own !== undefined) throw new Error(`${clientId} already has a quota of ${own.bytesPerS} bytes a second`);
  const covering = quotas.filter((one) => (one.clientId ?? clientId) === clientId);
  const overriding = covering.find((one) => typeof one.user === 'string' && one.user === (user ?? one.user));
  if (overriding !== undefined)
    throw new Error(
      `the quota of user ${overriding.user} (${overriding.bytesPerS} bytes a second) overrides one for the client id ${clientId}; change that quota instead`,
    );
  return covering.some((one) => one.user === null) ? { user: null, clientId } : { clientId };
}

/** @param value bytes per second; null removes the quotas */
export const setProducerQuotas = (targets: readonly QuotaEntity[], value: number | null) => (c: Connection) => {
  const entries = targets.map(({ user, clientId }) => ({
    entities: [
      ...(user === undefined ? [] : [{ entityType: 'user' as const, entityName: user }]),
      { entityType: 'client-id' as const, entityName: clientId ?? null },
    ],
    ops: [value === null ? { key, remove: true as const } : { key, value, remove: false as const }],
  }));
  return alterQuotas.send(c, entries, false);
};
