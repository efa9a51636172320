import type { Actuator, Clock, Collector, FreshFactsResponse, Timer } from '../agent/ports.ts';
import { unknownActionResponse } from '../model/actions/action-answer.ts';
import type { ActionName } from '../model/actions.ts';
import type { Observation } from '../model/observation.ts';
import type { SourceScope } from '../model/telemetry/source-scope.ts';
import {
  createConditionScopeFilter,
  createInvalidConditionFilter,
  createRecordedChangeFilter,
} from './condition-filters.ts';
import type { IntegrationIdPrefixer } from './prefix-ids.ts';
import { isValidObservation } from './validate-observations.ts';

/*
 * Wraps an integration's collector and actuator to prefix entity ids and to isolate the agent from its bugs. Exceptions
 * are reported or returned as errors, and unanswered requests time out.
 */

/**
 * Extra time to wait after a `readFacts` request's own timeout, in ms. After that, the integration counts as
 * unresponsive.
 */
const factsLateMs = 500;

export interface IntegrationWrapperOptions {
  readonly name: string;
  /** Null if the integration has no name, so its ids are used unchanged. */
  readonly ids: IntegrationIdPrefixer | null;
  readonly clock: Clock;
  readonly timer: Timer;
  readonly scope?: SourceScope | undefined;
}

/**
 * Returns a function that drops a batch's invalid observations, and adds the integration's prefix to the entity ids in
 * the rest.
 */
function intake({ name, ids, scope }: IntegrationWrapperOptions, onInvalidCondition: () => void) {
  const [clean, inScope] = [createInvalidConditionFilter(onInvalidCondition), createConditionScopeFilter(scope)];
  const cleanChanges = createRecordedChangeFilter(scope);
  return (batch: readonly Observation[]): Observation[] => {
    const valid = new Array<Observation>(batch.length);
    let count = 0;
    for (const given of batch) {
      const cleaned = clean(given);
      if (!isValidObservation(cleaned)) continue;
      const observation = cleanChanges(inScope(ids?.observed(cleaned) ?? cleaned));
      valid[count++] = observation.source === name ? observation : { ...observation, source: name };
    }
    valid.length = count;
    return valid;
  };
}

export function wrapCollector(inner: Collector, binding: IntegrationWrapperOptions): Collector {
  const { name, clock, timer, ids } = binding;
  // After a timeout, requests fail immediately until a response arrives, so that other integrations are not held up.
  let isSilent = false;
  let reportProblem = (_problem: string) => {};
  const sanitize = intake(binding, () =>
    reportProblem('the integration reported an invalid condition, which was dropped'),
  );
  let hadInvalid = false;
  return {
    name,
    start(emit, report) {
      reportProblem = report;
      try {
        inner.start((batch) => {
          const valid = sanitize(batch);
          // Report only once, because the next batch is probably invalid too.
          if (valid.length < batch.length && !hadInvalid)
            report('the integration reported invalid observations, which were dropped');
          hadInvalid = valid.length < batch.length;
          emit(valid);
        }, report);
      } catch (error) {
        report(`the integration failed to start: ${(error as Error).message}`);
      }
    },
    stop: () => inner.stop(),
    latencyMs: inner.latencyMs,
    readFacts(request, done) {
      let isOpen = true;
      let cancel = () => {};
      const answer = (given: FreshFactsResponse) => {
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
          const observations = sanitize(given.observations);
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

/**
 * Wraps an actuator to remove the integration's prefix from entity ids, and to catch exceptions from `readBack`.
 * @param actions the actions that this kind of integration declares; they replace the actuator's own list
 */
export function wrapActuator(
  inner: Actuator,
  actions: readonly ActionName[],
  { name, ids, clock, timer }: IntegrationWrapperOptions,
): Actuator {
  return {
    name,
    actions: new Set(actions),
    // Do not catch exceptions from `apply`. The request may already have been sent, so the executor must handle them.
    apply: (call, done) => inner.apply(ids?.called(call) ?? call, done),
    preflight: inner.preflight && ((call, done) => inner.preflight?.(ids?.called(call) ?? call, done)),
    cleanUp: inner.cleanUp,
    previewPatch:
      inner.previewPatch &&
      ((request, done) => inner.previewPatch!(request, (preview) => done(ids?.previewed(preview) ?? preview))),
    previewWritten:
      inner.previewWritten &&
      ((request, done) =>
        inner.previewWritten!(ids?.requested(request) ?? request, (preview) =>
          done(ids?.prepared(preview) ?? preview),
        )),
    readBack(call, intendedAtMs, done) {
      try {
        inner.readBack(ids?.called(call) ?? call, intendedAtMs, done);
      } catch (error) {
        const detail = `${name} failed: ${(error as Error).message}`;
        timer.setAt(clock.nowMs(), () => done(unknownActionResponse(detail)));
      }
    },
  };
}

/** A timer for one integration that catches and reports exceptions from its callbacks. */
export function exceptionCatchingTimer(timer: Timer, onProblem: (problem: string) => void): Timer {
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

/** Passes each call to whichever instance of an integration is open at the time. */
export function replaceableActuator(current: () => Actuator): Actuator {
  const { name, actions, preflight, previewPatch, previewWritten, cleanUp } = current();
  return {
    name,
    actions,
    apply: (...given) => current().apply(...given),
    readBack: (...given) => current().readBack(...given),
    preflight: preflight && ((...given) => current().preflight?.(...given)),
    cleanUp: cleanUp && ((...given) => current().cleanUp?.(...given)),
    previewPatch: previewPatch && ((...given) => current().previewPatch!(...given)),
    previewWritten: previewWritten && ((...given) => current().previewWritten!(...given)),
  };
}
