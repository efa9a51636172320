import { phrase } from '../../../model/messages/language.ts';
import type { ProvableKind } from '../../../model/plans/plan-evidence.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import type { Sli } from '../../../model/telemetry/sli.ts';
import { hourMs, minuteMs } from '../../../model/time.ts';
import { faultyDependencies } from '../../analyze/health/dependencies.ts';
import { readReplicas } from '../../analyze/health/replicas.ts';
import { workHealthOf } from '../../analyze/health/work.ts';
import { withAllCallees } from '../../analyze/services/service-graph.ts';
import { isUnreachedByExporter } from '../../analyze/services/unanswered.ts';
import { isWorkSucceeding, readSli } from '../../analyze/slis/read-sli.ts';
import { actionsBefore } from '../../knowledge/attempts.ts';
import { applicationOf } from '../../monitor/slis/applications.ts';
import { boundedTrialsMax } from '../unattended-trials.ts';
import {
  type ConditionResult,
  type ConditionTest,
  dangerous,
  describeSliReading,
  type EvidenceCase,
  met,
  ofEachWorkload,
  replicasIn,
  unmet,
  unobserved,
  wholeSeconds,
} from './evidence-case.ts';
import { storeFaultsLoggedBy } from './store-faults.ts';
import { whyQueuesUnconfirmed } from './unconfirmed.ts';

export const isHarmMeasured: ConditionTest = (given) => {
  const { monitor, facts, workloadIds } = given;
  const applications = new Set(workloadIds.map((id) => applicationOf(monitor, id)));
  const readings = monitor.work
    .list()
    .filter(({ isTrusted, workloadId }) => isTrusted && applications.has(applicationOf(monitor, workloadId)))
    .map((sli) => readSli(given, sli, { onsetMs: facts.causeSinceMs }));
  const harmed = readings.find((reading) => reading.state === 'bad' && !isWorkSucceeding(reading));
  if (harmed && applications.size === 1) return met(phrase('work is harmed now; {0}'), describeSliReading(harmed));
  const isFailingRoute = (sli: Sli) =>
    sli.route && applications.has(sli.application) && readSli(given, sli).state === 'bad';
  if (monitor.work.list().some(isFailingRoute))
    return unmet(phrase('only single routes fail, and their clients could fake that'));
  const answer = readings.every(({ state }) => state === 'unknown') ? unobserved : unmet;
  return answer(phrase('no trusted SLI of {0} shows harm now'), [...applications].join(', '));
};

/** The conditions that read logs and resource use look back this far, and take silence for a good sign. */
const looksBackMs = minuteMs;

/** An agent that has just started has seen no progress and no failure, whatever was going on. */
export const hasWatchedLongEnough: ConditionTest = ({ monitor, nowMs }) => {
  const watchedMs = Math.abs(nowMs - (monitor.beganAtMs ?? nowMs));
  return watchedMs >= looksBackMs
    ? met(phrase('the agent has watched for at least {0} s'), wholeSeconds(looksBackMs))
    : unobserved(phrase('the agent has watched for less than {0} s'), wholeSeconds(looksBackMs));
};

export const hasTrialsLeft: ConditionTest = ({ journal }) => {
  const earlier = journal.earlierTrials();
  return earlier.length < boundedTrialsMax
    ? met(phrase('it is trial {0} of at most {1}'), earlier.length + 1, boundedTrialsMax)
    : unmet(phrase('{0} were already tried unattended'), earlier.join(', '));
};

export const restartsOneReplica: ConditionTest = (given) => {
  const rolled = given.plan.steps.find(
    ({ action: { target } }) => target.kind === 'workload' && replicasIn(given, target.id).length > 1,
  );
  return rolled
    ? unmet(phrase('it restarts the next replica of {0} before the first is seen to work'), rolled.action.target.id)
    : met(phrase('it restarts one replica at a time'));
};

const unlessDrafted = (why: Statement | undefined): ConditionResult =>
  why ? { holds: false, why } : met(phrase('it rests on no drafted profile that awaits confirmation'));

/** The conditions see no SLI of an unconfirmed draft, so only a queue of one can have entered a proof. */
export const measuresAreConfirmed: ConditionTest = (given) =>
  unlessDrafted(
    given.facts.unconfirmedMeasures &&
      whyQueuesUnconfirmed(
        given,
        given.targets.map(({ entity }) => entity),
      ),
  );

/** A trial needs only harm. If that shows without the unconfirmed drafts, they have permitted nothing. */
export const harmIsConfirmed: ConditionTest = (given) =>
  unlessDrafted(
    given.facts.unconfirmedMeasures && !isHarmMeasured(given).holds ? given.facts.unconfirmedMeasures : undefined,
  );

/**
 * A proven repair that has failed on a workload counts until its rule's record is reset. An outcome of `error`, such as an
 * engine's timeout, says nothing about the move.
 */
export const hasNotFailed =
  (kind: ProvableKind): ConditionTest =>
  ({ facts, plan, workloadIds }) => {
    const failure = actionsBefore(plan, facts.history, { planKind: 'remediation', outcome: 'failed' }).findLast(
      ({ evidence, rule, atMs }) =>
        evidence?.kind === kind &&
        evidence.isProven &&
        evidence.workloadIds.some((id) => workloadIds.includes(id)) &&
        atMs >= (facts.recordResetsAtMs?.get(rule ?? '') ?? 0),
    );
    return failure === undefined
      ? met(phrase('this move has not failed on {0}'), workloadIds.join(', '))
      : dangerous(
          unmet(
            phrase('this move failed in {0}; `homeostat record reset {1}` grants it again'),
            `${failure.decisionId}`,
            `${failure.rule}`,
          ),
        );
  };

export const dependenciesAreWell = ofEachWorkload((id, given) => judgeDependencies(id, given, isUnreachedByExporter));

/**
 * As `dependenciesAreWell`, but a dependency's own health check outweighs its exporter. A server that passes the check and
 * turns its exporter away may have run out of connections, which a restart of its caller gives back.
 */
export const dependenciesAreUp = ofEachWorkload((id, given) => judgeDependencies(id, given, isSilentAndUnchecked));

/** The steps of an accepted repair may mend a dependency and then its caller, so a workload that it changes may be failing. */
export const otherDependenciesAreUp = ofEachWorkload((id, given) =>
  judgeDependencies(id, given, isSilentAndUnchecked, given.workloadIds),
);

const isSilentAndUnchecked = (given: EvidenceCase, id: string): boolean =>
  isUnreachedByExporter(given, id) && !given.topology.instancesOfWorkload.get(id)?.every(({ ready }) => ready === true);

type SilenceTest = (given: EvidenceCase, workloadId: string) => boolean;

function judgeDependencies(
  id: string,
  given: EvidenceCase,
  isSilent: SilenceTest,
  mendedIds: readonly string[] = [id],
): ConditionResult {
  const reached = withAllCallees(given.topology, [id]);
  const recalled = given.journal
    .kept()
    .flatMap((fact) =>
      fact.kind === 'lost-dependency' && given.nowMs - fact.atMs < hourMs ? { ...fact, calleeId: fact.id } : [],
    );
  const lost = [...given.replicas.lostCalls, ...recalled].find(
    ({ callerId, calleeId }) =>
      reached.has(callerId) && !reached.has(calleeId) && readReplicas(given, calleeId, false).state === 'bad',
  );
  if (lost) return unmet(phrase('it depended on {0}, which is gone'), lost.calleeId);
  // Both must log it. Any user may get text into one log, and a caller that hangs with a lock logs nothing.
  const ofCallees = [...reached].flatMap((callee) =>
    mendedIds.includes(callee) ? [] : storeFaultsLoggedBy(callee, given),
  );
  const suffered = storeFaultsLoggedBy(id, given).find(
    (rule) => rule.role !== 'explanation' && ofCallees.includes(rule),
  );
  if (suffered) return unmet(phrase('{0} logs a fault of a data store: {1}'), id, suffered.id);
  const [faulty] = faultyDependencies(given.topology, [id], {
    signals: given.signals,
    measure: (needed) => faultOfDependency(needed, given, isSilent),
  }).filter((dependency) => !mendedIds.includes(dependency.id));
  return faulty === undefined
    ? met(phrase('no dependency of {0} is down, failing or slow ({1} known)'), id, reached.size - 1)
    : unmet(phrase('it depends on {0}: {1}'), faulty.id, faulty.measured ?? faulty.signal?.explanation ?? '');
}

/** Getting no work is no fault: its caller may be the one that hangs. */
function faultOfDependency(id: string, given: EvidenceCase, isSilent: SilenceTest): Statement | null {
  const replicas = readReplicas(given, id, false);
  if (replicas.state !== 'good') return replicas.why;
  if (isSilent(given, id)) return statement('exporter-unanswered', { service: id });
  const work = workHealthOf(given, id, 0, given.facts.causeSinceMs);
  if (work?.state === 'bad') return work.why;
  const reported = given.signals.find(
    ({ entity, condition, severity }) => condition && severity === 'critical' && entity.id === id,
  );
  return reported?.explanation ?? null;
}
