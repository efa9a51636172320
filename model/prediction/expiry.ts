/** Follows something that ends at a known time and is renewed, such as a certificate. */
export class ExpiryTracker {
  expiresAtMs = Number.NaN;
  /** When its issuer plans to renew it; null if it does not say. */
  renewsAtMs: number | null = null;
  #observedAtMs = Number.NEGATIVE_INFINITY;
  #learntOverdueMs = Number.POSITIVE_INFINITY;

  /** With less time left, the renewal is overdue. */
  get #overdueMs(): number {
    const plannedMs = this.expiresAtMs - (this.renewsAtMs ?? Number.NaN);
    return plannedMs > 0 ? 0.6 * plannedMs : this.#learntOverdueMs;
  }

  observe(atMs: number, expiresAtMs: number): void {
    if (atMs < this.#observedAtMs) return;
    if (expiresAtMs > this.expiresAtMs)
      this.#learntOverdueMs = Math.max((this.expiresAtMs - atMs) / 2, (expiresAtMs - atMs) / 8);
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
