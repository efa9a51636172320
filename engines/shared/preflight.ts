import type { ActionCall, Actuator } from '../../agent/ports.ts';
import type { EngineActionResponse, PreflightResult } from '../../model/actions/action-answer.ts';

/** Given to an action's code when it runs only to learn whether the engine would refuse it. */
export interface Preflight {
  /**
   * Ends the run, since every check has passed. The promise never settles: an exception would reach the handlers that
   * clean up after a failed write, and those write too.
   */
  stopBeforeWrite(): Promise<never>;
  /** Reports a failed request with its HTTP status, or null if nothing answered. */
  noteFailure(status: number | null): void;
}

/** A timeout, a conflict and a rate limit or disruption budget describe the moment, not the action. */
const passingStatuses = [408, 409, 429];

/** Makes an actuator's `preflight` from the code of its `apply`, which then runs up to its first write. */
export function preflightOf(
  apply: (call: ActionCall, preflight: Preflight) => Promise<EngineActionResponse>,
): NonNullable<Actuator['preflight']> {
  return (call, done) => {
    const { promise, resolve } = Promise.withResolvers<PreflightResult>();
    const timer = setTimeout(resolve, call.timeoutMs, { status: 'unknown', detail: 'no answer in time' }).unref();
    let isAnswering = true;
    apply(call, {
      stopBeforeWrite: () => new Promise(() => resolve({ status: 'possible' })),
      noteFailure(status) {
        isAnswering = status !== null && status >= 400 && status < 500 && !passingStatuses.includes(status);
      },
    }).then(
      ({ status, detail }) => {
        if (status === 'ok') resolve({ status: 'possible' });
        else resolve({ status: status === 'refused' && isAnswering ? 'refused' : 'unknown', detail });
      },
      (error: Error) => resolve({ status: 'unknown', detail: error.message }),
    );
    void promise.finally(() => clearTimeout(timer)).then(done);
  };
}
