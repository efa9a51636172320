import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import type { GuardCheck } from '../../../model/verdict.ts';
import { failedCheck, passedCheck } from '../check.ts';
import type { GuardContext } from '../guard-input.ts';

const name = 'waves';
const retryMs = 5_000;

/**
 * Paces the repair of a storm, and stops it when a wave does not help. It only adds to the other limits, each of which binds every
 * plan of a wave. A SEV1 does not wait for its turn.
 */
export function checkWaves({ plan, facts: { wave, severity }, approval }: GuardContext): GuardCheck[] {
  if (plan.parts !== undefined)
    return [
      failedCheck(
        name,
        'deny',
        'GUARD_INVALID_PARAMETERS',
        templated(phrase('the request of a storm runs only through its parts')),
      ),
    ];
  if (wave === undefined) return [];
  const { number, size, hasRoom, failure } = wave;
  const pace =
    hasRoom || severity === 1
      ? passedCheck(
          name,
          templated(phrase('it runs in wave {0} of the storm’s repair, which has at most {1} plans'), number, size),
        )
      : failedCheck(
          name,
          'deny',
          'GUARD_NEXT_WAVE',
          templated(phrase('it waits until most of the {1} plans of wave {0} have helped'), number, size),
          retryMs,
        );
  if (failure === null) return [pace];
  const text = phrase(
    'the same repair has not helped elsewhere in this storm: {0} of the {1} plans of a wave failed, such as {2}',
  );
  const why = templated(text, failure.failed, failure.begun, failure.decisionId);
  // Its approver did not know of the failure.
  const isOutdated = approval !== null && approval.requestedAtMs <= failure.atMs;
  // Its own name makes the verdict of a plan that was waiting for its wave count as changed.
  const stop = failedCheck('waveFailure', isOutdated ? 'deny' : 'ask', 'GUARD_WAVE_FAILED', why);
  return pace.ok ? [stop] : [stop, pace];
}

/** A plan that needs an approval asks at once, so that one request holds them all. It waits for its wave afterwards. */
export function withoutWaitForWave(checks: readonly GuardCheck[]): readonly GuardCheck[] {
  const isApproved = checks.some((check) => check.name === 'approval' && check.ok);
  const asks = !isApproved && checks.some(({ effect }) => effect === 'ask');
  return asks ? checks.filter(({ code }) => code !== 'GUARD_NEXT_WAVE') : checks;
}
