import { entityKey } from '../../../model/entity.ts';
import type { SecurityObservation } from '../../../model/observation.ts';
import { isSecurityCause, securityCauses } from '../../../model/security/causes.ts';
import type { Signal } from '../../../model/signal.ts';
import type { RecoveryFacts } from '../../knowledge/recovery-facts.ts';
import { type CurrentCondition, currentCondition } from '../live/conditions.ts';
import type { Scene } from '../signals/finding.ts';
import { SecurityDetector } from './detector.ts';
import { RecentMap } from './recent-map.ts';
import { hourMs, minuteMs } from './step.ts';
import { instanceCpu, surroundingsOf } from './surroundings.ts';

/** Stands where a condition names the integration that reports it. */
const source = 'security';
const cpuEveryMs = 30_000;

/** Security detection in the running agent. It does nothing until a source has sent a security event. */
export class LiveSecurity {
  readonly detector = new SecurityDetector();
  /** Instances whose CPU use comes as security events. */
  readonly #reported = new RecentMap<true>(40_000);
  #cpuAtMs: number | null = null;

  /** Takes the monitor's new events, and returns the conditions of all open intrusions. */
  update(scene: Scene): CurrentCondition[] {
    const { monitor, nowMs } = scene;
    const events = monitor.security.splice(0);
    if (events.length === 0 && this.#cpuAtMs === null && this.detector.intrusions.open.size === 0) return [];
    for (const { entity, event, proof } of events)
      if (event.type === 'cpu-use' && entity.kind === 'instance' && proof !== 'text')
        this.#reported.set(entity.id, true);
    if (this.#cpuAtMs === null || Math.abs(nowMs - this.#cpuAtMs) >= cpuEveryMs) {
      this.#cpuAtMs = nowMs;
      for (const one of instanceCpu(scene, (id) => this.#reported.get(id) === true)) events.push(one);
    }
    const around = surroundingsOf(scene);
    for (const event of events) this.detector.take(placed(event, scene), around);
    return this.detector
      .conditions(nowMs)
      .map((condition) => currentCondition(condition, securityCauses.find(({ id }) => id === condition.type)!, source));
  }

  /** Ends the intrusions whose incidents an operator has accepted. */
  endAccepted({ accepted }: RecoveryFacts): void {
    for (const levels of accepted.values())
      for (const { signal } of levels)
        if (signal.condition?.security) this.detector.accept(signal.condition.security.intrusion);
  }

  /** Continues a condition of an incident that was open before a restart: its events are not read again. */
  restore({ condition, sinceMs, atMs }: Signal): void {
    if (condition?.security === undefined || !isSecurityCause(condition.type)) return;
    const { type: cause, entity: place, severity, summary: text, suspected, security } = condition;
    const lastsMs =
      cause === 'login-after-guessing'
        ? Number.POSITIVE_INFINITY
        : cause === 'privilege-change'
          ? hourMs
          : 10 * minuteMs;
    const { subjects, intrusion } = security;
    const links = cause === 'password-guessing' ? [] : [entityKey(place)];
    const times = { atMs: sinceMs, sinceMs, untilMs: atMs + lastsMs };
    const step = { key: condition.key, cause, severity, place, text, subjects, links, addresses: [], accounts: [] };
    this.detector.intrusions.add({ ...step, ...times, vouched: !suspected }, intrusion);
  }
}

/** A time in the future would expire every open intrusion. An alert names its host in its own words. */
function placed(observation: SecurityObservation, { topology, inventory, nowMs }: Scene): SecurityObservation {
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
