import { RecentMap } from './recent-map.ts';

const keysPerAddress = 16;

/** The SSH keys of legitimate logins, by fingerprint, and where they were last used. */
export class LoginKeys {
  readonly knownSinceMs = new RecentMap<number>(20_000);
  readonly #byAddress = new RecentMap<{ readonly key: string; readonly atMs: number }[]>(20_000);

  learn(key: string, address: string, atMs: number): void {
    this.knownSinceMs.set(key, Math.min(atMs, this.knownSinceMs.get(key) ?? atMs));
    const uses = this.#byAddress.get(address) ?? [];
    if (uses.some((one) => one.key === key && one.atMs >= atMs)) return;
    this.#byAddress.set(address, [...uses.filter((one) => one.key !== key), { key, atMs }].slice(-keysPerAddress));
  }

  /** Whether the address has logged in after a time, with a key that was known before it. */
  hasOwnerLoggedIn(address: string, sinceMs: number): boolean {
    return (this.#byAddress.get(address) ?? []).some(
      ({ key, atMs }) => atMs > sinceMs && (this.knownSinceMs.get(key) ?? atMs) < sinceMs,
    );
  }
}
