import type { AgentGroup, IntegrationContext } from '../../../agent/integration.ts';
import type { Collector, FreshFactsRequest, FreshFactsResponse } from '../../../agent/ports.ts';
import type { EntityRef } from '../../../model/entity.ts';
import type { MetricPoint } from '../../../model/telemetry/point.ts';
import { startRepeatingTask } from '../../../net/repeat.ts';
import {
  encodeMetricPointMessages,
  entityMetricsSubjectSuffix,
  type GroupHeartbeat,
  partitionsOfMember,
  suspectEntitiesPerHeartbeatMax,
} from './messages.ts';
import { GroupPartitionReader, type PartitionReaderDependencies } from './partition-reader.ts';
import type { JetStreamGroupSettings } from './settings.ts';
import { AgentGroupStreams } from './streams.ts';

const heartbeatIntervalMs = 1_000;
/**
 * After connecting, an agent waits this many heartbeats before it reads metrics. Otherwise the first agent to reconnect
 * would take over all the others' partitions.
 */
const heartbeatsToSettle = 3;
const repeatProblemMs = 60_000;

type Context = Pick<IntegrationContext, 'clock' | 'timer' | 'pathOf'>;

/**
 * The state of a group member between `start` and `stop`. It is recreated on each start, so the stream is read again
 * from the beginning.
 */
interface Run {
  readonly ports: PartitionReaderDependencies;
  share: GroupPartitionReader;
  /** Creation time of the stream that the read cursors belong to. */
  madeAt: string | null;
  streams: AgentGroupStreams | null;
  /** Heartbeats sent over this connection. */
  beats: number;
}

/**
 * One agent in a group that shares the metrics load. It sends heartbeats, discovers the other agents, and reads its own
 * partitions of the metrics stream (docs/adr/0040).
 */
export class AgentGroupMember implements Collector, AgentGroup {
  readonly name = 'jetstream';
  readonly #settings: JetStreamGroupSettings;
  readonly #context: Context;
  #suspects: (() => readonly EntityRef[]) | null = null;
  #run: Run | null = null;
  #endBeats = () => {};

  constructor(settings: JetStreamGroupSettings, context: Context) {
    this.#settings = settings;
    this.#context = context;
  }

  join(suspects: () => readonly EntityRef[]): void {
    this.#suspects = suspects;
  }

  start(emit: PartitionReaderDependencies['emit'], report: PartitionReaderDependencies['report']): void {
    const ports = { ...this.#context, emit, report: deduplicated(report, this.#context) };
    const run: Run = { ports, share: new GroupPartitionReader(ports), madeAt: null, streams: null, beats: 0 };
    this.#run = run;
    this.#endBeats = startRepeatingTask({ ...this.#context, intervalMs: heartbeatIntervalMs }, async () => {
      const failure = await this.#beat(run).catch((error: Error) => error);
      if (failure && this.#run === run) ports.report(`the agent group is unreachable: ${failure.message}`);
      if (failure || this.#run !== run) disconnect(run);
    }).end;
  }

  stop(): void {
    this.#endBeats();
    if (this.#run !== null) disconnect(this.#run);
    this.#run = null;
  }

  readFacts(_request: FreshFactsRequest, done: (answer: FreshFactsResponse) => void): void {
    queueMicrotask(() => done({ ok: true, observations: [] }));
  }

  async spread(points: readonly MetricPoint[]): Promise<boolean> {
    if (!this.#run?.streams) return false;
    const { streams, ports } = this.#run;
    try {
      await Promise.all(encodeMetricPointMessages(points).map(({ address, text }) => streams.write(address, text)));
      return true;
    } catch (error) {
      ports.report(`cannot publish metrics to the stream: ${(error as Error).message}`);
      return false;
    }
  }

  async #beat(run: Run): Promise<void> {
    run.streams ??= await AgentGroupStreams.connect(this.#settings, this.#context.pathOf);
    const { streams } = run;
    if (run.beats === 0) await streams.ensure('members');
    const madeAt = await streams.ensure('points');
    if (madeAt !== run.madeAt) {
      run.share.pause();
      run.share = new GroupPartitionReader(run.ports);
      run.madeAt = madeAt;
    }
    if (this.#suspects !== null) {
      const { member, acts } = this.#settings;
      await streams.beat({ member, acts, suspects: capSuspects(this.#suspects().map(entityMetricsSubjectSuffix)) });
    }
    run.beats += 1;
    if (run.beats >= heartbeatsToSettle) this.#follow(run, streams, await streams.beats());
  }

  #follow({ share, ports }: Run, streams: AgentGroupStreams, beats: readonly GroupHeartbeat[]): void {
    const { member, acts } = this.#settings;
    const others = beats.filter((beat) => beat.member !== member);
    const names = others.map((beat) => beat.member);
    if (others.some((beat) => beat.acts !== acts))
      ports.report('the members of the group have different values for `acts`');
    else if (member !== acts && !names.includes(acts)) ports.report(`no member is active: ${acts} is not running`);
    share.follow(
      streams,
      partitionsOfMember(member, names),
      member === acts ? capSuspects(others.flatMap((beat) => beat.suspects)) : [],
    );
  }
}

const capSuspects = (addresses: readonly string[]) => [...new Set(addresses)].slice(0, suspectEntitiesPerHeartbeatMax);

function disconnect(run: Run): void {
  run.share.pause();
  void run.streams?.close();
  run.streams = null;
  run.beats = 0;
}

/** Reports each problem at most once a minute, since a failure repeats for every partition and heartbeat. */
function deduplicated(
  report: PartitionReaderDependencies['report'],
  { clock }: Context,
): PartitionReaderDependencies['report'] {
  let reported = { sinceMs: 0, problems: new Set<string>() };
  return (problem) => {
    if (clock.nowMs() - reported.sinceMs > repeatProblemMs) reported = { sinceMs: clock.nowMs(), problems: new Set() };
    if (!reported.problems.has(problem)) report(problem);
    reported.problems.add(problem);
  };
}
