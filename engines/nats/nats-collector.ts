import type { ApiCallBudget, Clock, Collector, FreshFactsResponse, Timer } from '../../agent/ports.ts';
import type { TopologyEdge } from '../../model/cluster/topology-edge.ts';
import type { InventoryPart } from '../../model/inventory.ts';
import type { ClusterEvent, Observation } from '../../model/observation.ts';
import { startRepeatingTask } from '../../net/repeat.ts';
import { callBudgetUsedUpMessage } from '../../net/rest-client.ts';
import { coordinatorProcessFromUrl, MemberTracker } from '../shared/member-tracker.ts';
import { sharingReads } from '../shared/shared-reads.ts';
import { createNatsBrokerPoller, type NatsBrokerPollResult } from './brokers.ts';
import type { NatsBrokerAddress } from './monitoring.ts';
import { natsBrokerSamples, natsStreamSamples } from './samples.ts';
import { buildNatsStreamSnapshots, lastInSyncVetoes, type NatsStreamSnapshot } from './stream-snapshots.ts';

export interface NatsCollectorOptions {
  readonly brokers: readonly NatsBrokerAddress[];
  readonly clock: Clock;
  readonly timer: Timer;
  /** API call budget; unlimited if absent. */
  readonly calls?: ApiCallBudget | undefined;
  /** Poll interval; 2 s by default. */
  readonly intervalMs?: number;
}

const roundTimeoutMs = 1_000;
const answerMarginMs = 100;
/**
 * Servers briefly name different leaders during an election, so a disagreement is reported only after this many polls.
 */
const disagreementRoundsMax = 3;

/**
 * Watches a NATS JetStream cluster through its servers' monitoring endpoints. Streams are reported as replica groups
 * and queues. A server that does not respond is reported as offline; if none responds, the poll fails.
 */
export function natsCollector(options: NatsCollectorOptions): Collector {
  const round = createNatsBrokerPoller(options.brokers);
  const ask = (signal: AbortSignal): Promise<NatsBrokerPollResult> =>
    (options.calls?.take(options.brokers.length * requestsPerBroker) ?? true)
      ? round(signal)
      : Promise.resolve({ brokers: [], failures: [callBudgetUsedUpMessage()] });
  const pace = { clock: options.clock, timer: options.timer, intervalMs: options.intervalMs ?? 2_000 };
  const leaders = new Map<string, string>();
  const disagreements = new Map<string, number>();
  const members = new MemberTracker();
  let stopRounds = (): void => {};

  const observe = async (round: NatsBrokerPollResult): Promise<Observation[]> => {
    const observedAtMs = options.clock.nowMs();
    const snapshots = buildNatsStreamSnapshots(round.brokers);
    const { identities } = await members.observe(serversOf(options.brokers, round, snapshots), observedAtMs);
    return [
      {
        kind: 'inventory',
        source: 'nats',
        observedAtMs,
        part: { ...toPart(snapshots), identities },
      },
      ...snapshots.flatMap((snapshot) => electionOf(snapshot, leaders)),
      ...snapshots.flatMap(natsStreamSamples),
      ...round.brokers.flatMap(natsBrokerSamples),
    ];
  };

  return {
    name: 'nats',
    start(emit, report) {
      let stopped = false;
      const rounds = startRepeatingTask(pace, async () => {
        const round = await ask(AbortSignal.timeout(roundTimeoutMs));
        if (stopped) return;
        if (isUnreachable(round)) return report(`no broker answers: ${round.failures.join('; ')}`);
        for (const message of persistentDisagreements(buildNatsStreamSnapshots(round.brokers), disagreements))
          report(message);
        const observations = await observe(round);
        if (!stopped) emit(observations);
      });
      stopRounds = () => {
        stopped = true;
        rounds.end();
      };
    },
    stop() {
      stopRounds();
    },
    readFacts: sharingReads(({ timeoutMs }, done) => {
      const pollTimeoutMs = Math.max(1, Math.min(roundTimeoutMs, timeoutMs - answerMarginMs));
      void ask(AbortSignal.timeout(pollTimeoutMs)).then(async (round) => {
        const answer: FreshFactsResponse = isUnreachable(round)
          ? { ok: false, code: 'NATS_UNREACHABLE', message: `no broker answers: ${round.failures.join('; ')}` }
          : { ok: true, observations: await observe(round) };
        done(answer);
      });
    }),
  };
}

/** Each poll fetches `/varz`, `/jsz` and `/healthz` from every server. */
const requestsPerBroker = 3;

const isUnreachable = ({ brokers }: NatsBrokerPollResult): boolean => brokers.every(({ view }) => view === null);

function toPart(snapshots: readonly NatsStreamSnapshot[]): InventoryPart {
  return {
    replicaGroups: snapshots.map(({ group }) => group),
    queues: snapshots.map(({ group, best }) => ({
      id: group.id,
      kind: 'stream',
      consumerPaused: best.consumers.length > 0 && best.consumers.every(({ paused }) => paused),
    })),
    edges: snapshots.flatMap(({ group }) => toEdges(group.id, group.members)),
    objections: snapshots.flatMap(({ group }) => lastInSyncVetoes(group)),
  };
}

/**
 * The configured NATS servers, plus unconfigured ones that their peers mention. For those, only the server name is
 * known.
 */
function serversOf(
  configured: readonly NatsBrokerAddress[],
  { brokers }: NatsBrokerPollResult,
  snapshots: readonly NatsStreamSnapshot[],
) {
  const isOnline = (id: string) => brokers.some(({ instanceId, online }) => instanceId === id && online);
  const serving = snapshots.flatMap(({ best }) => [
    ...(best.leader === null ? [] : [best.leader]),
    ...best.replicas.flatMap(({ name, current }) => (current ? name : [])),
  ]);
  const others = serving.filter((name) => !brokers.some((one) => one.serverName === name || one.instanceId === name));
  return [
    ...configured.map(({ instanceId: id, url }) => ({ ...coordinatorProcessFromUrl(url), id, isHeard: isOnline(id) })),
    ...[...new Set(others)].map((id) => ({ id, host: id, isHeard: true })),
  ];
}

function toEdges(id: string, members: readonly { readonly instanceId: string }[]): TopologyEdge[] {
  const group = { kind: 'replica-group', id } as const;
  return [
    { kind: 'depends-on', from: { kind: 'queue', id }, to: group },
    ...members.map(
      ({ instanceId }): TopologyEdge => ({ kind: 'replicates', from: { kind: 'instance', id: instanceId }, to: group }),
    ),
  ];
}

/** A `leader.elected` event, if the leader differs from the last one seen. */
function electionOf({ group, atMs }: NatsStreamSnapshot, leaders: Map<string, string>): ClusterEvent[] {
  const before = leaders.get(group.id);
  if (group.leaderId === null || group.leaderId === before) return [];
  leaders.set(group.id, group.leaderId);
  if (before === undefined) return [];
  const entity = { kind: 'replica-group', id: group.id } as const;
  const attributes = { leader: group.leaderId, before };
  return [{ kind: 'event', source: 'nats', observedAtMs: atMs, entity, name: 'leader.elected', attributes }];
}

/** A warning for each stream whose servers have now disagreed about its leader for three polls in a row. */
function persistentDisagreements(snapshots: readonly NatsStreamSnapshot[], rounds: Map<string, number>): string[] {
  return snapshots.flatMap(({ group, disagreement }) => {
    const count = disagreement === null ? 0 : (rounds.get(group.id) ?? 0) + 1;
    rounds.set(group.id, count);
    if (count !== disagreementRoundsMax) return [];
    return [
      `the servers report different leaders for ${group.id}: ${disagreement}; assuming ${group.leaderId ?? 'none'}`,
    ];
  });
}
