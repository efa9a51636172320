import type { Actuator, Clock, Collector, FactsAnswer, Timer } from '../agent/ports.ts';
import type { ActionName } from '../model/actions.ts';
import type { Observation } from '../model/observation.ts';
import type { Scope } from '../model/scope.ts';
import { conditionCleaner, conditionScope } from './join-conditions.ts';
import type { IdPrefix } from './prefix-ids.ts';
import { isSound } from './sound-observations.ts';

/*
 * Eyes and hands of one integration as the agent gets them: under its own name, and so that a defect in it is its own.
 * What it throws is told as a problem or answered for it, and a question that it leaves open is answered in time.
 */

/** How late facts may be before the integration counts as silent, ms: the way back takes a moment. */
const factsLateMs = 500;

export interface JoinedAs {
  readonly name: string;
  /** Null where no name was given: its ids are the agent's ids. */
  readonly ids: IdPrefix | null;
  readonly clock: Clock;
  readonly timer: Timer;
  readonly scope?: Scope | undefined;
}

/** The sound observations of a batch, under the agent's ids. */
function intake({ name, ids, scope }: JoinedAs, onInvalidCondition: () => void) {
  const [clean, inScope] = [conditionCleaner(onInvalidCondition), conditionScope(scope)];
  return (batch: readonly Observation[]): Observation[] =>
    batch
      .map(clean)
      .filter(isSound)
      .map((observation) => inScope(ids?.observed(observation) ?? observation))
      .map((observation) => (observation.source === name ? observation : { ...observation, source: name }));
}

export function joinCollector(inner: Collector, joinedAs: JoinedAs): Collector {
  const { name, clock, timer, ids } = joinedAs;
  // After a question that was left open nobody waits for the next answer before one has come: the others must get on.
  let isSilent = false;
  let reportProblem = (_problem: string) => {};
  const told = intake(joinedAs, () =>
    reportProblem('the integration reported an invalid condition, which was dropped'),
  );
  let isRubbish = false;
  return {
    name,
    start(emit, report) {
      reportProblem = report;
      try {
        inner.start((batch) => {
          const sound = told(batch);
          // Said once: what it says next is most likely no better.
          if (sound.length < batch.length && !isRubbish)
            report('the integration reported invalid observations, which were dropped');
          isRubbish = sound.length < batch.length;
          emit(sound);
        }, report);
      } catch (error) {
        report(`the integration failed to start: ${(error as Error).message}`);
      }
    },
    stop: () => inner.stop(),
    readFacts(request, done) {
      let isOpen = true;
      let cancel = () => {};
      const answer = (given: FactsAnswer) => {
        if (isOpen) done(given);
        isOpen = false;
        cancel();
      };
      const failIn = (afterMs: number, why: string) => {
        cancel();
        cancel = timer.setAt(clock.nowMs() + afterMs, () => {
          isSilent = true;
          answer({ ok: false, code: 'INTEGRATION_SILENT', message: `${name}: ${why}` });
        });
      };
      failIn(isSilent ? 0 : request.timeoutMs + factsLateMs, 'the integration is not responding');
      try {
        inner.readFacts(ids?.asked(request) ?? request, (given) => {
          isSilent = false;
          if (!given.ok) return answer(given);
          const observations = told(given.observations);
          const message = `${name}: the integration returned an invalid response`;
          if (observations.length === given.observations.length) answer({ ok: true, observations });
          else answer({ ok: false, code: 'INTEGRATION_UNSOUND', message });
        });
      } catch (error) {
        failIn(0, (error as Error).message);
      }
    },
  };
}

/** @param actions what its kind declares; the only word on what it can do */
export function joinActuator(
  inner: Actuator,
  actions: readonly ActionName[],
  { name, ids, clock, timer }: JoinedAs,
): Actuator {
  return {
    name,
    actions: new Set(actions),
    // What this throws is the choke point's to judge: the request may have left.
    apply: (call, done) => inner.apply(ids?.called(call) ?? call, done),
    readBack(call, intendedAtMs, done) {
      try {
        inner.readBack(ids?.called(call) ?? call, intendedAtMs, done);
      } catch (error) {
        const detail = `${name} failed: ${(error as Error).message}`;
        timer.setAt(clock.nowMs(), () => done({ status: 'unknown', detail }));
      }
    },
  };
}

/** A timer for one integration: what its callbacks throw ends that callback and nothing else. */
export function containedTimer(timer: Timer, onProblem: (problem: string) => void): Timer {
  return {
    setAt: (atMs, fire) =>
      timer.setAt(atMs, () => {
        try {
          fire();
        } catch (error) {
          onProblem(`the integration failed: ${(error as Error).message}`);
        }
      }),
  };
}
