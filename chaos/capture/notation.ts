import type { EntityKind, EntityRef } from '../../model/entity.ts';
import { isSecretSetting } from '../../model/secrets/names.ts';
import { withoutSecrets } from '../../model/secrets/secret-patterns.ts';
import { looksRandom } from '../../model/secrets/values.ts';
import { dayMs, hourMs, minuteMs } from '../../model/time.ts';

/* How values are written in a scenario file. */

export const rounded = (value: number): number => Number(value.toPrecision(3));

/** Escapes what an id may not hold. Different ids stay different. */
export const writtenId = (id: string): string =>
  id.replace(/[\p{C}\p{Z}%]/gu, (char) => `%${char.codePointAt(0)?.toString(16)};`) || '%';

/** Reads a `kind/id` of the file. */
export function entityOfTarget(target: string): EntityRef {
  const [kind, ...id] = target.split('/');
  return { kind: kind as EntityKind, id: id.join('/') };
}

export const mebibyte = 1024 ** 2;

export function writtenSize(bytes: number): string {
  const count = Math.max(1, Math.round(bytes / mebibyte));
  return count % 1024 === 0 ? `${count / 1024}GiB` : `${count}MiB`;
}

export function writtenDuration(ms: number): string {
  const whole = 1_000 * Math.max(1, Math.round(ms / 1_000));
  const units = Object.entries({ d: dayMs, h: hourMs, m: minuteMs });
  const [unit, unitMs] = units.find(([, lengthMs]) => whole % lengthMs === 0) ?? ['s', 1_000];
  return `${whole / unitMs}${unit}`;
}

/** Labels by which a tool tracks its own work. */
const bookkeeping = /-hash$|^com\.docker\.compose\.(?!project$|service$)|^org\.opencontainers\./;

/** Only a short, plain word can be told from a secret. URLs, paths and hashes are withheld with them. */
function isPlain([key, value]: readonly [string, string]): boolean {
  const pair = `${key}=${value}`;
  return (
    /^[\w./-]+=[\p{L}\d_.-]{0,63}$/u.test(pair) &&
    !isSecretSetting(key) &&
    !looksRandom(value, 12) &&
    !/[\da-f-]{24}|[\da-z]{30}/i.test(value) &&
    withoutSecrets(pair) === pair
  );
}

export function writtenLabels(all: Readonly<Record<string, string>>) {
  const own = Object.entries(all).filter(([key]) => !bookkeeping.test(key));
  const plain = own.filter(isPlain);
  return { labels: plain.length > 0 ? Object.fromEntries(plain) : undefined, isPartial: plain.length < own.length };
}
