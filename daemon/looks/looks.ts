import type { AgentState } from '../../agent/agent-state.ts';
import { isRequestIncident, openIncidents } from '../../agent/knowledge/incident-queries.ts';
import type { Collector } from '../../agent/ports.ts';
import { cannotLook, looksFor, takeLook } from '../../investigate/looks/take-look.ts';
import type { LookName, LookResult } from '../../model/investigation/look.ts';
import { t } from '../../model/messages/language.ts';
import type { Observation } from '../../model/observation.ts';
import { startRepeatingTask } from '../../net/repeat.ts';
import type { IntegrationPorts } from '../open-integrations.ts';
import { instancesToInspect, isDue } from './look-schedule.ts';
import type { LookTargets } from './look-targets.ts';

const parallelInstancesMax = 3;

/** Runs inspections, for incidents and on request. Each becomes an observation, which is journaled and recorded. */
export class Looks {
  readonly #targets: LookTargets | null;
  readonly #time: Omit<IntegrationPorts, 'calls'>;
  readonly #acting: () => AgentState | null;
  readonly #emitters = new Map<string, (batch: readonly Observation[]) => void>();

  /** @param acting the agent's state; null while this process is not active */
  constructor(targets: LookTargets | null, time: Omit<IntegrationPorts, 'calls'>, acting: () => AgentState | null) {
    this.#targets = targets;
    this.#time = time;
    this.#acting = acting;
  }

  /** The automatic inspections run for as long as their engine's collector does. */
  watch<Parts extends { readonly collectors: readonly Collector[] }>(parts: Parts): Parts {
    return this.#targets ? { ...parts, collectors: parts.collectors.map((inner) => this.#looking(inner)) } : parts;
  }

  readonly take = async (look: LookName, id: string, askedBy: string): Promise<LookResult> => {
    if (this.#time.isStopped?.()) return cannotLook(t`the emergency stop is engaged`);
    const monitor = this.#acting()?.monitor;
    const target = monitor && this.#targets?.(monitor, id);
    if (!target?.allowed.includes(look) || !this.#emitters.has(target.source))
      return cannotLook(t`it needs an active agent, a running instance, and \`looks\` in its integration`);
    const { source } = target;
    const observedAtMs = this.#time.clock.nowMs();
    const result = await takeLook(look, target);
    const entity = { kind: 'instance', id } as const;
    this.#emitters.get(source)?.([{ kind: 'look', source, observedAtMs, entity, look, askedBy, ...result }]);
    return result;
  };

  #looking(inner: Collector): Collector {
    let task: { end(): void } | undefined;
    return {
      ...inner,
      start: (emit, report) => {
        inner.start(emit, report);
        this.#emitters.set(inner.name, emit);
        task = startRepeatingTask({ ...this.#time, intervalMs: 2_000 }, () => this.#lookAtIncidents(inner.name));
      },
      stop: () => {
        task?.end();
        this.#emitters.delete(inner.name);
        inner.stop();
      },
    };
  }

  /** Inspects only a few instances at a time, so that a storm of incidents starts no storm of processes. */
  async #lookAtIncidents(source: string): Promise<void> {
    const agent = this.#acting();
    const topology = agent?.analysis.context?.topology;
    if (!agent || !topology || this.#time.isStopped?.() || agent.analysis.shed.includes('inspections')) return;
    const { knowledge, monitor } = agent;
    for (const incident of openIncidents(knowledge)) {
      const diagnosis = knowledge.diagnoses.get(incident.id);
      if (!diagnosis || incident.trust === 'pushed' || incident.pendingRecovery || isRequestIncident(incident))
        continue;
      const signals = incident.signalIds.flatMap((id) => knowledge.signals.get(id) ?? []);
      const review = { monitor, incident, diagnosis, signals };
      // The workers share one iterator, so each instance goes to one of them.
      const ids = instancesToInspect({ ...review, topology }).values();
      const work = async () => {
        for (const id of ids) {
          const target = this.#targets?.(monitor, id);
          if (target?.source !== source) continue;
          for (const look of looksFor(target))
            if (isDue(look, id, review, this.#time.clock.nowMs())) await this.take(look, id, incident.id);
        }
      };
      await Promise.all(Array.from({ length: parallelInstancesMax }, work));
    }
  }
}
