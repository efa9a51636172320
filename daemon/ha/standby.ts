import { type AgentOptions, type AgentState, createAgentState } from '../../agent/agent-state.ts';
import type { Knowledge } from '../../agent/knowledge/knowledge.ts';
import type { Policy } from '../../agent/policy/policy.ts';
import type { Collector } from '../../agent/ports.ts';
import { type AgentShell, type AgentShellOptions, type AgentShellPorts, createAgentShell } from '../../agent/shell.ts';
import type { ClusterEvent } from '../../model/observation.ts';
import { memoryLease } from '../../stores/lease-memory.ts';
import { withUnjournalledIncidents } from '../own-problems/outage-incidents.ts';
import { discardingJournal } from '../replay/discarding-journal.ts';

/**
 * A passive replica. It runs its own collectors, so it can serve reads and has data as soon as
 * it takes over. The results of its own analysis are used only while the store is away.
 */
export class StandbyReplica {
  readonly shell: AgentShell;
  readonly #options: AgentOptions;

  constructor(
    options: AgentOptions,
    policy: Policy,
    ports: Pick<AgentShellPorts, 'clock' | 'timer' | 'collectors' | 'killSwitch'>,
    shellOptions: Omit<AgentShellOptions, 'onRow' | 'leaseTtlMs'>,
  ) {
    this.#options = options;
    // Skip the collectors that consume from a shared message stream, because a standby would take messages away from
    // the active process. After a failover, the unread messages are still in the stream.
    const collectors = ports.collectors.filter(
      ({ name }) => !options.integrations.some((role) => role.name === name && 'isShare' in role),
    );
    const nothing = { actuators: [], notifiers: [], twin: null, model: null, models: null };
    this.shell = createAgentShell(
      createAgentState(
        { ...options, playbooks: [], shadows: true, rehearses: false, advice: null, ownModels: [] },
        policy,
      ),
      { ...ports, ...nothing, collectors, journal: discardingJournal(), lease: memoryLease() },
      { ...shellOptions, leaseTtlMs: Number.POSITIVE_INFINITY, onRow: () => {} },
    );
  }

  /** @param known what the journal says */
  view(known: Knowledge, isStoreAway: boolean): AgentState {
    const { agent } = this.shell;
    const knowledge = isStoreAway ? withUnjournalledIncidents(known, agent.knowledge) : known;
    return { ...agent, options: this.#options, knowledge };
  }

  /**
   * Wraps a collector to drop events that the standby has already seen, because a restarted collector may emit its last
   * events again.
   */
  withoutRepeats(collector: Collector): Collector {
    const keyOf = ({ source, name, observedAtMs }: ClusterEvent) => `${source} ${name} ${observedAtMs}`;
    const seen = new Set(this.shell.agent.monitor.events.map(keyOf));
    return {
      ...collector,
      start: (emit, report) =>
        collector.start((batch) => emit(batch.filter((one) => one.kind !== 'event' || !seen.has(keyOf(one)))), report),
    };
  }
}
