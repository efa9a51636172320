import { indexInventory } from '../../agent/monitor/inventory-index.ts';
import { isSourceSilent, type Monitor } from '../../agent/monitor/monitor.ts';
import { owningIntegrationOf } from '../../agent/monitor/owners.ts';
import type { Probe } from '../../config/sli.ts';
import { idNamed } from '../../model/cluster/entity-alias.ts';
import { type EntityRef, entityKey } from '../../model/entity.ts';
import { t } from '../../model/messages/language.ts';
import type { WorkObservation } from '../../model/observation.ts';
import { isAccepted, type ProbeTarget, probeTargets } from './probe-targets.ts';
import { type ProbeAnswer, type ProbeTime, sendProbe } from './send-probe.ts';
import { lacksHostPort } from './unbound-ports.ts';

export const probeSource = 'sli-probes';
/** `status` shows a problem only while it is repeated. */
const reportEveryMs = 12_000;

interface ProberPorts extends ProbeTime {
  emit(batch: readonly WorkObservation[]): void;
  report(problem: string): void;
}

/** Sends one configured probe to each of its targets, and counts the answers. */
export class Prober {
  readonly #probe: Probe;
  readonly #ports: ProberPorts;
  readonly #inFlight = new Map<string, AbortController>();
  readonly #countedToMs = new Map<string, number>();
  /** Until then, a missing answer more likely means that the agent cannot reach the address. */
  #hasReached = false;
  #reportedAtMs = -Infinity;

  constructor(probe: Probe, ports: ProberPorts) {
    this.#probe = probe;
    this.#ports = ports;
  }

  /** Rounds may overlap. A target that has not answered yet is left out, so that it delays no other. */
  async round(monitor: Monitor): Promise<void> {
    const { observedInventory: inventory } = monitor;
    if (inventory === null || !isAccepted(monitor, this.#probe)) return;
    const nowMs = this.#ports.clock.nowMs();
    const id = idNamed([inventory], 'workload', this.#probe.workload);
    if (id === undefined) return this.#report(t`no single workload has this name`);
    const { workloads, instancesOfWorkload } = indexInventory(inventory);
    const entity = { kind: 'workload', id } as const;
    const engine = owningIntegrationOf(monitor, entity);
    const mayHaveMoved =
      this.#probe.url === undefined && engine !== null && isSourceSilent(monitor, engine.name, nowMs);
    if (workloads.get(id)?.desired === 0 || mayHaveMoved) return;
    const targets = probeTargets(monitor, id, this.#probe);
    if (targets.length === 0) {
      const runs = instancesOfWorkload.get(id)?.some(({ state }) => state === 'running' || state === 'unknown');
      const isUnknown = runs && !lacksHostPort(monitor, id, this.#probe.port);
      this.#count(
        { entity },
        { result: isUnknown ? 'unknown' : 'missing', says: t`no running replica has an address` },
        nowMs,
      );
    }
    await Promise.all(targets.map((target) => this.#send(target, nowMs)));
  }

  stop(): void {
    for (const abort of this.#inFlight.values()) abort.abort();
    this.#inFlight.clear();
  }

  async #send(target: ProbeTarget, sentAtMs: number): Promise<void> {
    if (this.#inFlight.has(target.entity.id)) return;
    const abort = new AbortController();
    this.#inFlight.set(target.entity.id, abort);
    const answer = await sendProbe(target.url, this.#probe, this.#ports, abort);
    if (this.#inFlight.delete(target.entity.id)) this.#count(target, answer, sentAtMs);
  }

  #count({ entity, ignores }: Omit<ProbeTarget, 'url'>, { result, says }: ProbeAnswer, sentAtMs: number): void {
    this.#hasReached ||= result === 'good' || result === 'bad';
    const outcome = result === 'good' ? 'good' : 'bad';
    if (result === 'unknown' || !this.#hasReached) this.#report(says);
    else if (outcome !== ignores) {
      const measure = { name: this.#probe.name, source: 'probe', unit: 'probes' } as const;
      const counts = { good: 0, bad: 0, [outcome]: 1 };
      this.#ports.emit([
        { kind: 'work', source: probeSource, entity, measure, ...this.#nextPeriod(entity, sentAtMs), ...counts },
      ]);
    }
  }

  /** A probe stands for the time since the one before it. */
  #nextPeriod(entity: EntityRef, sentAtMs: number) {
    const observedAtMs = this.#ports.clock.nowMs();
    const { every, timeout } = this.#probe;
    for (const [key, toMs] of this.#countedToMs)
      if (toMs > observedAtMs || toMs < sentAtMs - every - timeout) this.#countedToMs.delete(key);
    const fromMs = Math.max(sentAtMs - every, this.#countedToMs.get(entityKey(entity)) ?? 0);
    this.#countedToMs.set(entityKey(entity), observedAtMs);
    return { fromMs, observedAtMs };
  }

  #report(why: string): void {
    const nowMs = this.#ports.clock.nowMs();
    if (Math.abs(nowMs - this.#reportedAtMs) < reportEveryMs) return;
    this.#reportedAtMs = nowMs;
    const { workload, name } = this.#probe;
    this.#ports.report(t`${`${workload}:${name}`} counts nothing: ${why}; check its entry under \`slis\``);
  }
}
