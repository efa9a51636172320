import { instanceAtAddress } from '../../agent/monitor/instance-addresses.ts';
import type { Monitor } from '../../agent/monitor/monitor.ts';
import { allowedMs, requestsIn } from '../../model/deadline.ts';
import { withoutSecrets } from '../../model/secrets/secret-patterns.ts';
import type { ReadingAids } from '../../views/query/tool-scope.ts';

const ipv4 = /(?<![\w.])\d{1,3}(?:\.\d{1,3}){3}(?!\.?\w)/g;

export const noAids: ReadingAids = { nameAddresses: (text) => text, timeoutMs: (baseMs) => baseMs };

/** @param monitor undefined while this process is not active */
export function readingAids(monitor: () => Pick<Monitor, 'parts' | 'latencyMs'> | undefined): ReadingAids {
  const nameOf = (address: string) => {
    const [id, ...others] = new Set(
      [...(monitor()?.parts.values() ?? [])].flatMap(
        ({ part }) =>
          instanceAtAddress(part, address)?.id ?? part.aliases?.find(({ name }) => name === address)?.entity.id ?? [],
      ),
    );
    return id === undefined || others.length > 0 ? address : `[${id}]`;
  };
  return {
    // A known secret may contain an address, and would not be recognized without it.
    nameAddresses: (text) => (text.replace(ipv4, nameOf) === text ? text : withoutSecrets(text).replace(ipv4, nameOf)),
    timeoutMs: (baseMs) => allowedMs(baseMs, Math.max(0, ...(monitor()?.latencyMs.values() ?? [])), requestsIn.read),
  };
}
