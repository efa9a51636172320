import type { Condition } from '../../../model/conditions/condition.ts';
import { entityKey } from '../../../model/entity.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { SecurityObservation } from '../../../model/observation.ts';
import { createControlRecord } from '../../../model/record.ts';
import type { SecuritySubject } from '../../../model/security/causes.ts';
import { isSecurityCause, securityCauses } from '../../../model/security/causes.ts';
import type { Signal } from '../../../model/signal.ts';
import { templated } from '../../../model/statement.ts';
import { hourMs, minuteMs } from '../../../model/time.ts';
import type { RecoveryFacts } from '../../knowledge/recovery-facts.ts';
import type { StepLog } from '../../step-log.ts';
import { type CurrentCondition, currentCondition } from '../detectors/conditions.ts';
import type { AnalysisContext } from '../signals/finding.ts';
import { createSecurityClusterLookup, instanceCpuEvents } from './cluster-lookup.ts';
import { SecurityDetector } from './detector.ts';
import { SecurityHeartbeatMonitor } from './heartbeat-monitor.ts';
import { RecentMap } from './recent-map.ts';
import { restoreSecurityBaseline, securityBaselineKey, serializeSecurityBaseline } from './stored-baseline.ts';

/** Source name of security conditions, which come from no integration. */
const source = 'security';
const cpuEveryMs = 30_000;
const recordEveryMs = 10 * minuteMs;

/** Security detection in the running agent. It does nothing until a source has sent a security event. */
export class LiveSecurityDetection {
  readonly detector = new SecurityDetector();
  readonly ownerLogins = this.detector.vouched.guessing.keys;
  /** Instances whose CPU use is reported through security events. */
  readonly #reported = new RecentMap<true>(40_000);
  readonly silence = new SecurityHeartbeatMonitor();
  #cpuAtMs: number | null = null;
  #noted = { atMs: Number.NEGATIVE_INFINITY, failed: 0, accepted: 0, memory: '' };

  /** Takes the monitor's new events, and returns the conditions of all open intrusions. */
  update(context: AnalysisContext): CurrentCondition[] {
    const { monitor, nowMs } = context;
    const events = monitor.security.splice(0);
    if (events.length === 0 && this.#cpuAtMs === null && this.detector.intrusions.open.size === 0) return [];
    for (const { entity, event, proof } of events)
      if (event.type === 'cpu-use' && entity.kind === 'instance' && proof !== 'text')
        this.#reported.set(entity.id, true);
    if (this.#cpuAtMs === null || Math.abs(nowMs - this.#cpuAtMs) >= cpuEveryMs) {
      this.#cpuAtMs = nowMs;
      for (const one of instanceCpuEvents(context, (id) => this.#reported.get(id) === true)) events.push(one);
    }
    const lookup = createSecurityClusterLookup(context);
    for (const event of events) {
      this.silence.receive(event, nowMs);
      this.detector.take(normalizeObservation(event, context), lookup);
    }
    this.detector.endConnections(nowMs);
    return this.detector
      .conditions(nowMs)
      .map((condition) => withPods(condition, context))
      .map((condition) => currentCondition(condition, securityCauses.find(({ id }) => id === condition.type)!, source));
  }

  /** Periodically records the login counts and saves the baseline. */
  note(log: StepLog, nowMs: number): void {
    const before = this.#noted;
    if (this.#cpuAtMs === null || Math.abs(nowMs - before.atMs) < recordEveryMs) return;
    this.#noted = { atMs: nowMs, ...this.detector.logins, memory: serializeSecurityBaseline(this.detector) };
    if (this.#noted.memory !== before.memory)
      log.requests.push({ type: 'keep-model', key: securityBaselineKey, text: this.#noted.memory });
    const logins = { failed: this.#noted.failed - before.failed, accepted: this.#noted.accepted - before.accepted };
    const why = templated(phrase('{0} failed and {1} accepted logins'), logins.failed, logins.accepted);
    if (logins.failed + logins.accepted > 0) log.note({ ...createControlRecord('logins-counted', nowMs, why), logins });
  }

  restoreBaseline(learned: ReadonlyMap<string, string>): void {
    restoreSecurityBaseline(this.detector, learned.get(securityBaselineKey) ?? '{}');
  }

  /** Ends the intrusions whose incidents an operator has accepted. */
  endAccepted({ accepted }: RecoveryFacts): void {
    for (const levels of accepted.values())
      for (const { signal } of levels)
        if (signal.condition?.security) this.detector.accept(signal.condition.security.intrusion);
  }

  /** Restores the condition of an incident that was open before a restart, since its events are not read again. */
  restore({ condition, sinceMs, atMs }: Signal): void {
    if (condition?.security === undefined || !isSecurityCause(condition.type)) return;
    const { type: cause, entity: place, severity, summary: text, suspected, security } = condition;
    const durationMs =
      cause === 'login-after-guessing'
        ? Number.POSITIVE_INFINITY
        : cause === 'privilege-change'
          ? hourMs
          : 10 * minuteMs;
    const { subjects, intrusion } = security;
    const links = cause === 'password-guessing' ? [] : [entityKey(place)];
    const times = { atMs: sinceMs, sinceMs, untilMs: atMs + durationMs };
    const step = { key: condition.key, cause, severity, place, text, subjects, links, addresses: [], accounts: [] };
    this.detector.intrusions.add({ ...step, ...times, vouched: !suspected }, intrusion);
  }
}

/** Clamps future timestamps, which would expire every open intrusion, and resolves an alert's host name to a node. */
function normalizeObservation(
  observation: SecurityObservation,
  { topology, inventory, nowMs }: AnalysisContext,
): SecurityObservation {
  const { event, entity } = observation;
  const observedAtMs = Math.max(0, Math.min(observation.observedAtMs, nowMs));
  if (entity.kind !== 'cluster') return { ...observation, observedAtMs };
  const host = event.type === 'runtime-alert' ? event.host : null;
  const node = host === null ? undefined : topology.nodes.keys().find((id) => id === host || id.endsWith(`/${host}`));
  return {
    ...observation,
    observedAtMs,
    entity: node === undefined ? { kind: 'cluster', id: inventory.clusterId } : { kind: 'node', id: node },
  };
}

/**
 * Resolves the condition's pod subjects to instances. This is repeated on every tick, because a new pod reaches the
 * inventory later than its audit event.
 */
function withPods(condition: Condition, { inventory }: AnalysisContext): Condition {
  const security = condition.security!;
  const located = (subject: SecuritySubject): SecuritySubject => {
    if (subject.kind !== 'pod') return subject;
    const [namespace, pod] = subject.name.split('/');
    const found = inventory.instances.find(
      ({ id, name }) => name === subject.name || (name === pod && `/${id}`.includes(`/${namespace}/`)),
    );
    return found === undefined ? subject : { ...subject, entity: { kind: 'instance', id: found.id } };
  };
  return { ...condition, security: { ...security, subjects: security.subjects.map(located) } };
}
