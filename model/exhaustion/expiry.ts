/** Follows something that ends at a known time and is renewed, such as a certificate. */
export class ExpiryTracker {
  expiresAtMs = Number.NaN;
  #observedAtMs = Number.NEGATIVE_INFINITY;
  /** With less time left, the usual renewal is overdue. */
  #overdueMs = Number.POSITIVE_INFINITY;

  observe(atMs: number, expiresAtMs: number): void {
    if (atMs < this.#observedAtMs) return;
    if (expiresAtMs > this.expiresAtMs)
      this.#overdueMs = Math.max((this.expiresAtMs - atMs) / 2, (expiresAtMs - atMs) / 8);
    this.#observedAtMs = atMs;
    this.expiresAtMs = expiresAtMs;
  }

  /** Shortens a notice for what is always renewed within it, such as a certificate that lasts a day. */
  noticeMs(wantedMs: number): number {
    return Math.min(wantedMs, this.#overdueMs);
  }

  /** How far ahead the expiry is worth listing. */
  horizonMs(wantedMs: number): number {
    return Math.min(wantedMs, 1.5 * this.#overdueMs);
  }
}
