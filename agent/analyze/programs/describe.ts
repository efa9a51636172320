import type { Condition, Remedy } from '../../../model/conditions/condition.ts';
import { type EntityRef, entityKey, isSameEntity } from '../../../model/entity.ts';
import { errorSignatureOf, unknownErrorHint } from '../../../model/logs/error-signatures.ts';
import { plainLogLine } from '../../../model/logs/plain-line.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type Statement, statement, templated } from '../../../model/statement.ts';
import { totalWork, type WorkCounts } from '../../../model/telemetry/sli.ts';
import { escapeForDisplay } from '../../../model/text.ts';
import { minuteMs } from '../../../model/time.ts';
import { redactText } from '../../knowledge/redact.ts';
import type { ProgramRule } from '../../monitor/logs/program-logs.ts';
import { profiledIn } from '../../monitor/match-members.ts';
import { type CurrentCondition, currentCondition } from '../detectors/conditions.ts';
import { isService, type ServiceScope } from '../services/readings.ts';
import { withAllCallers, workloadRef } from '../services/service-graph.ts';
import { rolloutsOf } from '../services/symptoms.ts';
import type { Sighting } from './sightings.ts';
import { programSource } from './signals.ts';

/** All that shows one condition of a profile on one entity. */
export interface ProgramFault {
  readonly rule: ProgramRule;
  readonly entity: EntityRef;
  readonly sightings: Sighting[];
  measured?: Condition;
}

const confidences = {
  confirmed: 0.9,
  fault: 0.7,
  symptom: 0.65,
  standIn: 0.62,
  explanation: 0.6,
  errors: 0.55,
  answers: 0.5,
};
const quoteCharsMax = 320;
const quotesMax = 4;
/** Higher exit codes mean that a signal ended the process. */
const ownExitCodeMax = 127;
/** The fault of a dependency may be found this long after its clients log the symptom. */
const causeShowsWithinMs = 75_000;
/** Where a service is measured, `bad-deploy` gets this long to propose the same rollback on better evidence. */
const regressionShowsWithinMs = 100_000;
const rolloutWithinMs = { before: 5 * minuteMs, after: 10_000 };

const futility: Readonly<Record<Remedy, string>> = {
  restart: phrase('A restart of {0} does not cure this'),
  memory: phrase('A higher memory limit for {0} does not cure this'),
  rollback: phrase('A rollback of {0} does not cure this'),
};

const quoted = (text: string) => escapeForDisplay(redactText(plainLogLine(text)), quoteCharsMax);
const logged = ({ id }: EntityRef, text: string): Statement => templated(phrase('{0} logs: {1}'), id, quoted(text));

function about(type: string, entity: EntityRef) {
  return {
    type,
    key: `${type}/${entityKey(entity)}`,
    entity,
    object: { kind: entity.kind, namespace: null, name: entity.id },
    reason: null,
  };
}

/** When the logs first showed it; Infinity if only metrics do. */
export const onsetMsOf = ({ sightings }: ProgramFault): number => Math.min(...sightings.map(({ run }) => run.sinceMs));

function beganSoonAfter(fault: ProgramFault, atMs: number): boolean {
  const sinceMs = onsetMsOf(fault) - atMs;
  return sinceMs >= -rolloutWithinMs.after && sinceMs <= rolloutWithinMs.before;
}

const followsRollout = (scope: ServiceScope, fault: ProgramFault): boolean =>
  beganSoonAfter(fault, rolloutsOf(scope, fault.entity.id).at(-1)?.observedAtMs ?? Number.NaN);

/** A setting can also change without a rollout, as in a mounted file that a restart or a reload puts into effect. */
export function followsChange(scope: ServiceScope, fault: ProgramFault): boolean {
  const { id } = fault.entity;
  const timesMs = (scope.topology.inventory.recordedChanges ?? [])
    .filter(({ ended, traits, workloadIds }) => !ended && traits.includes('setting') && workloadIds.includes(id))
    .flatMap(({ atMs, loads }) => [atMs, ...loads.flatMap((load) => (load.workloadId === id ? load.atMs : []))]);
  return followsRollout(scope, fault) || timesMs.some((atMs) => beganSoonAfter(fault, atMs));
}

/** The workloads that may feel a fault: its own, those that log it, and their callers. */
export function reachOf({ topology }: ServiceScope, { entity, sightings }: ProgramFault): Set<string> {
  const clients = sightings.filter(({ isStandIn }) => !isStandIn).map(({ witness }) => witness.id);
  return withAllCallers(topology, [entity.id, ...clients]);
}

/** The first repair of `helps` that is possible. A process that exits is restarted anyway. */
function remedyOf(scope: ServiceScope, fault: ProgramFault): Remedy | undefined {
  const { rule, entity, sightings } = fault;
  const members = scope.topology.instancesOfWorkload.get(entity.id) ?? [];
  const isStore =
    scope.topology.workloads.get(entity.id)?.isDataStore || (rule.profile.holdsData && rule.blames === 'program');
  const isEarly =
    rule.role === 'symptom' && sightings.length > 0 && scope.nowMs - onsetMsOf(fault) < causeShowsWithinMs;
  const awaitsMetrics = isService(scope, entity.id) && scope.nowMs - onsetMsOf(fault) < regressionShowsWithinMs;
  const isHeapFixed =
    rule.inHeap &&
    [...scope.monitor.parts.values()]
      .flatMap(({ part }) => profiledIn(part))
      .some(({ instance, profile }) => instance.workloadId === entity.id && profile.hasFixedHeap);
  const isPossible = {
    rollback: followsRollout(scope, fault) && !awaitsMetrics,
    restart: !isStore && !isEarly && !sightings.some(({ hasExited }) => hasExited),
    memory: !isStore && !isHeapFixed && members.some(({ memoryLimitBytes }) => memoryLimitBytes !== null),
  };
  return rule.helps.find((remedy) => isPossible[remedy]);
}

/** Clients can get text into a log, so a line is proof only if that process then failed by itself. */
function isConfirmed({ topology }: ServiceScope, { rule, entity, sightings, measured }: ProgramFault): boolean {
  const hasFailed = ({ hasExited, witness, run }: Sighting) =>
    hasExited &&
    isSameEntity(witness, entity) &&
    (topology.instances.get(run.last.writer.id)?.exits.at(-1)?.code ?? Infinity) <= ownExitCodeMax;
  return measured !== undefined || (rule.role === 'fatal' && sightings.some(hasFailed));
}

export function describeFault(scope: ServiceScope, fault: ProgramFault): CurrentCondition {
  const { rule, entity, sightings, measured } = fault;
  const { id, role, severity } = rule;
  const isCulprit = (measured && rule.blames === 'program') || sightings.some(({ isStandIn }) => !isStandIn);
  const title =
    isCulprit || rule.blames !== 'program' ? rule.title : phrase('* logs a fault of a server that it calls');
  const quotes = sightings
    .toSorted((a, b) => Number(isSameEntity(b.witness, entity)) - Number(isSameEntity(a.witness, entity)))
    .slice(0, quotesMax)
    .flatMap(({ witness, run }) =>
      [...new Set([run.detail ?? [], run.last.text].flat())].map((text) => logged(witness, text)),
    );
  const headline = statement('diagnosed-title', { template: title, entity: entity.id, trust: null });
  const [first = headline, ...others] = [...quotes, ...(measured ? [measured.summary, ...measured.evidence] : [])];
  const remedy = isCulprit ? remedyOf(scope, fault) : undefined;
  const futile = isCulprit ? rule.futile : [];
  const isSure = isConfirmed(scope, fault);
  const isRoot = role === 'fault' || role === 'fatal';
  const rank = role === 'explanation' && remedy === undefined ? role : isCulprit ? 'symptom' : 'standIn';
  const condition: Condition = {
    ...about(id, entity),
    explains: [...reachOf(scope, fault)].filter((other) => other !== entity.id).map(workloadRef),
    summary: templated('{0}: {1}', headline, first),
    evidence: [...others, ...futile.map((useless) => templated(futility[useless], entity.id))],
    fix: { text: templated(rule.next) },
    confidence: confidences[isRoot ? (isSure ? 'confirmed' : 'fault') : rank],
    program: {
      profile: rule.profile.name,
      role,
      futile,
      ...(remedy && { remedy }),
      ...(isCulprit && rule.heldByClients && { heldByClients: true }),
    },
    ...(!isSure && { suspected: true }),
  };
  const holdDownMs = sightings.length > 0 ? 0 : rule.lasts;
  return currentCondition(condition, { id, title, severity, layer: 'workload', holdDownMs }, programSource);
}

const errorsLogged = {
  id: 'errors-logged',
  title: phrase('* keeps logging errors'),
  layer: 'workload',
  severity: 3,
  holdDownMs: 0,
} as const;

/** For errors that no profile knows. */
export function describeErrors(entity: EntityRef, text: string, isNew: boolean): CurrentCondition {
  const type = { ...errorsLogged, severity: isNew ? 3 : 4 } as const;
  const fix = { text: templated(errorSignatureOf(text)?.hint ?? unknownErrorHint) };
  const found = { summary: logged(entity, text), fix, explains: [], evidence: [], confidence: confidences.errors };
  return currentCondition({ ...about(type.id, entity), ...found, suspected: true }, type, programSource);
}

/** For failed requests in an access log. That is text, so the condition is only suspected. */
export function describeFailedAnswers(entity: EntityRef, counts: WorkCounts): CurrentCondition {
  const condition: Condition = {
    ...about(errorsLogged.id, entity),
    key: `failed-answers/${entityKey(entity)}`,
    summary: templated(
      phrase('the access log of {0} shows that {1} of {2} requests failed'),
      entity.id,
      counts.bad,
      totalWork(counts),
    ),
    fix: { text: templated(phrase('Check its last change, and the services that it calls')) },
    explains: [],
    evidence: [],
    confidence: confidences.answers,
    suspected: true,
  };
  return currentCondition(condition, errorsLogged, programSource);
}
