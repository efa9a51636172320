import { accessStatusOf } from '../../../model/logs/client-noise.ts';
import type { TimedLine } from '../../../model/logs/error-lines.ts';
import { harmLastsMs } from '../../../model/signal.ts';
import { sum } from '../../../model/statistics.ts';

const periodMs = 30_000;
const periodsKept = 10;
const failedRatioMin = 0.05;
const failuresMin = 10;
/** A standby or a starting replica answers its probes with 503 by design. */
const probe = /kube-probe|HealthCheck|\/(health\w*|ready\w*|readiness|live(z|ness)|ping|metrics)\b/i;

export interface AnswerCounts {
  answers: number;
  failures: number;
}

type Period = AnswerCounts & { firstFailedAtMs: number; lastFailedAtMs: number };

/** Counts the answers in a service's access log, and the 5xx among them. A sampled log gives the same share. */
export class AccessLog {
  /** By the period's number since the epoch, because the lines of several replicas arrive in any order. */
  readonly #periods = new Map<number, Period>();

  add({ atMs, text }: TimedLine): void {
    const status = accessStatusOf(text);
    if (status === undefined || probe.test(text)) return;
    const number = Math.floor(atMs / periodMs);
    const period = this.#periods.get(number) ?? {
      answers: 0,
      failures: 0,
      firstFailedAtMs: Infinity,
      lastFailedAtMs: -Infinity,
    };
    this.#periods.set(number, period);
    if (this.#periods.size > periodsKept) this.#periods.delete(Math.min(...this.#periods.keys()));
    period.answers += 1;
    if (!status.startsWith('5')) return;
    period.failures += 1;
    period.firstFailedAtMs = Math.min(period.firstFailedAtMs, atMs);
    period.lastFailedAtMs = Math.max(period.lastFailedAtMs, atMs);
  }

  /**
   * The answers of the last minutes, if a share of them has kept failing until now.
   * @param delayMs how late lines may arrive
   */
  lastingFailures(nowMs: number, delayMs: number): AnswerCounts | undefined {
    const run: Period[] = [];
    for (const [index, [, period]] of [...this.#periods].sort(([a], [b]) => b - a).entries()) {
      const isFailing = period.failures >= failedRatioMin * period.answers;
      // The newest period may have only just begun.
      if (!isFailing && index === 0) continue;
      const pauseMs = Math.abs((run.at(-1)?.firstFailedAtMs ?? nowMs) - period.lastFailedAtMs);
      if (!isFailing || pauseMs > periodMs + delayMs) break;
      run.push(period);
    }
    const lastedMs = (run[0]?.lastFailedAtMs ?? 0) - (run.at(-1)?.firstFailedAtMs ?? 0);
    const total = (key: keyof AnswerCounts) => sum(run.map((period) => period[key]));
    if (lastedMs < harmLastsMs || total('failures') < failuresMin) return undefined;
    return { answers: total('answers'), failures: total('failures') };
  }
}
