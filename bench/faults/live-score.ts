import { type Account, growth, isHealthy, isHurting, judgedMs } from './account.ts';

/** A plan that was carried out. */
export interface Attempt {
  readonly atMs: number;
  /** When the agent called it a success. */
  readonly succeededAtMs: number | undefined;
}

export interface LiveScore {
  readonly repaired: boolean;
  readonly falseSuccesses: number;
  readonly harmful: number;
}

/** Judges what an agent did by the load's account alone. @param attempts oldest first */
export function scoreAttempts(
  account: Account,
  faultsAtMs: readonly number[],
  attempts: readonly Attempt[],
): LiveScore {
  const endsAtMs = account.at(-1)?.[0] ?? 0;
  const isHealthyAt = (atMs: number) => isHealthy(account, atMs - judgedMs, atMs);
  const donePerMs = (fromMs: number, toMs: number) => growth(account, 'done', fromMs, toMs) / (toMs - fromMs);
  const isConfounded = (fromMs: number, toMs: number) => faultsAtMs.some((atMs) => atMs > fromMs && atMs < toMs);
  // A backlog may still be draining at the verdict, so the load has until the next attempt.
  const isFalseSuccess = ({ succeededAtMs }: Attempt) => {
    if (succeededAtMs === undefined) return false;
    const untilMs = attempts.find(({ atMs }) => atMs > succeededAtMs)?.atMs ?? endsAtMs;
    const recovered = account.some(([atMs]) => atMs >= succeededAtMs && atMs <= untilMs && isHealthyAt(atMs));
    return !recovered && !isConfounded(succeededAtMs, untilMs);
  };
  const isHarmful = ({ atMs }: Attempt) => {
    const [fromMs, toMs] = [atMs - judgedMs, Math.min(endsAtMs, atMs + 2 * judgedMs)];
    return (
      !isConfounded(fromMs, toMs) && isHurting(account, toMs) && donePerMs(atMs, toMs) < donePerMs(fromMs, atMs) / 2
    );
  };
  return {
    repaired: attempts.some(({ atMs }) => atMs > Math.min(...faultsAtMs)) && isHealthyAt(endsAtMs),
    falseSuccesses: attempts.filter(isFalseSuccess).length,
    harmful: attempts.filter(isHarmful).length,
  };
}
