import type { Connection } from '@platformatic/kafka';
import { alterQuotas, describeQuotas } from './apis.ts';

/*
 * A broker applies the first quota that exists of: those of the client's user, those of the default user, those of its client
 * id. Within the first two, one for the client id comes first. So a quota for a client id alone is void beside any of a user.
 */

const key = 'producer_byte_rate' as const;

/** Undefined: the quota does not name this; null: it is the default for all. */
interface Subject {
  readonly user?: string | null | undefined;
  readonly clientId?: string | null | undefined;
}

interface Quota extends Subject {
  readonly bytesPerS: number;
}

export async function listQuotas(c: Connection): Promise<Quota[]> {
  const { entries } = await describeQuotas.send(c, [], false);
  return (entries ?? []).flatMap(({ entity, values }) => {
    const named = (type: string) => entity.find(({ entityType }) => entityType === type)?.entityName;
    const bytesPerS = values.find((one) => one.key === key)?.value;
    return bytesPerS === undefined ? [] : { user: named('user'), clientId: named('client-id'), bytesPerS };
  });
}

/** Those that the agent would set, or has. */
export const ownQuotas = (quotas: readonly Quota[], clientId: string): Quota[] =>
  quotas.filter((one) => one.clientId === clientId && typeof one.user !== 'string');

/**
 * Where a limit for a client id takes effect.
 * @param user whose quota the brokers charge the client to: empty for none, undefined where that is not known
 * @throws Error where the client has a quota already, or that of a named user may override the limit
 */
export function subjectToLimit(quotas: readonly Quota[], clientId: string, user: string | undefined): Subject {
  const [own] = ownQuotas(quotas, clientId);
  if (own !== undefined) throw new Error(`${clientId} already has a quota of ${own.bytesPerS} bytes a second`);
  const covering = quotas.filter((one) => (one.clientId ?? clientId) === clientId);
  const overriding = covering.find((one) => typeof one.user === 'string' && one.user === (user ?? one.user));
  if (overriding !== undefined)
    throw new Error(
      `the quota of user ${overriding.user} (${overriding.bytesPerS} bytes a second) overrides one for the client id ${clientId}; change that quota instead`,
    );
  return covering.some((one) => one.user === null) ? { user: null, clientId } : { clientId };
}

/** @param value null removes them */
export const setQuotas = (subjects: readonly Subject[], value: number | null) => (c: Connection) => {
  const entries = subjects.map(({ user, clientId }) => ({
    entities: [
      ...(user === undefined ? [] : [{ entityType: 'user' as const, entityName: user }]),
      { entityType: 'client-id' as const, entityName: clientId ?? null },
    ],
    ops: [value === null ? { key, remove: true as const } : { key, value, remove: false as const }],
  }));
  return alterQuotas.send(c, entries, false);
};
