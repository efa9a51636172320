import { phrase } from '../../../model/messages/language.ts';
import { chooserOf, isChosenByRules, isGuess } from '../../../model/plans/chooser.ts';
import type { ProvableKind } from '../../../model/plans/plan-evidence.ts';
import { type Statement, statement } from '../../../model/statement.ts';
import { faultyDependencies } from '../../analyze/health/dependencies.ts';
import { readReplicas } from '../../analyze/health/replicas.ts';
import { workHealthOf } from '../../analyze/health/work.ts';
import { withAllCallees } from '../../analyze/services/service-graph.ts';
import { isUnreachedByExporter } from '../../analyze/services/unanswered.ts';
import { actionsBefore } from '../../knowledge/attempts.ts';
import {
  type ConditionResult,
  type ConditionTest,
  dangerous,
  type EvidenceCase,
  met,
  ofEachWorkload,
  unmet,
} from './evidence-case.ts';

export const isDraftedFromFacts = ({ plan }: Pick<EvidenceCase, 'plan'>): ConditionResult => {
  if (!isChosenByRules(plan)) return unmet(phrase('a model or a person chose it'));
  if (chooserOf(plan) !== 'rules') return unmet(phrase('it was learnt from an operator'));
  if (isGuess(plan)) return unmet(phrase('it is a guess'));
  return plan.trust === 'pushed'
    ? unmet(phrase('it rests on log text or pushed telemetry'))
    : met(phrase('it follows from engine-reported or queried facts'));
};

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

const isSilentAndUnchecked = (given: EvidenceCase, id: string): boolean =>
  isUnreachedByExporter(given, id) && !given.topology.instancesOfWorkload.get(id)?.every(({ ready }) => ready === true);

type SilenceTest = (given: EvidenceCase, workloadId: string) => boolean;

function judgeDependencies(id: string, given: EvidenceCase, isSilent: SilenceTest): ConditionResult {
  const reached = withAllCallees(given.topology, [id]);
  const lost = given.replicas.lostCalls.find(
    ({ callerId, calleeId }) =>
      reached.has(callerId) && !reached.has(calleeId) && readReplicas(given, calleeId, false).state === 'bad',
  );
  if (lost) return unmet(phrase('it depended on {0}, which is gone'), lost.calleeId);
  const [faulty] = faultyDependencies(given.topology, [id], {
    signals: given.signals,
    measure: (needed) => faultOfDependency(needed, given, isSilent),
  });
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
