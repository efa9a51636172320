import { hash } from 'node:crypto';
import { type JetStreamManager, type JsMsg, jetstreamManager, type StreamConfig } from '@nats-io/jetstream';
import { connect, type NatsConnection, nanos } from '@nats-io/transport-node';
import type { IntegrationContext } from '../../../agent/integration.ts';
import { readTextFile } from '../../../config/files/text-file.ts';
import { resolveHttpAccess } from '../../../net/access.ts';
import { type GroupHeartbeat, parseHeartbeat } from './messages.ts';
import type { JetStreamGroupSettings } from './settings.ts';

/**
 * How long metric points stay in the stream. An agent that takes over a partition needs the last 20 min to warm up its
 * detectors.
 */
const retention = nanos(30 * 60_000);

const limits = {
  points: { max_age: retention, duplicate_window: retention, max_bytes: 2 ** 30 },
  // A member counts as alive until its last heartbeat expires from this stream. Liveness thus depends only on the NATS
  // server's clock.
  members: { max_age: nanos(15_000), max_msgs_per_subject: 1, max_msgs: 100 },
} satisfies Record<string, Partial<StreamConfig>>;
type Stream = keyof typeof limits;

export function nullIfNoStream(error: Error): null {
  if (error.name !== 'StreamNotFoundError') throw error;
  return null;
}

/**
 * Access to an agent group's two JetStream streams, metric points and member heartbeats, over one connection. Failed
 * calls are not retried.
 */
export class AgentGroupStreams {
  readonly #connection: NatsConnection;
  readonly #manager: JetStreamManager;
  readonly #settings: JetStreamGroupSettings;

  static async connect(
    settings: JetStreamGroupSettings,
    pathOf: IntegrationContext['pathOf'],
  ): Promise<AgentGroupStreams> {
    const { servers, member } = settings;
    const { user, passwordFile, tokenFile, caFile, certFile, keyFile } = resolveHttpAccess(settings, pathOf);
    const secret = (file: string) => readTextFile(file).trim();
    const isTls = caFile !== null || certFile !== null || servers.some((server) => server.startsWith('tls:'));
    const connection = await connect({
      servers: [...servers],
      name: `homeostat ${member}`,
      timeout: 2_000,
      reconnect: false,
      ...(tokenFile ? { token: secret(tokenFile) } : user && passwordFile && { user, pass: secret(passwordFile) }),
      ...(isTls && { tls: { ...(caFile && { caFile }), ...(certFile && keyFile && { certFile, keyFile }) } }),
    });
    return new AgentGroupStreams(connection, await jetstreamManager(connection, { checkAPI: false }), settings);
  }

  private constructor(connection: NatsConnection, manager: JetStreamManager, settings: JetStreamGroupSettings) {
    this.#connection = connection;
    this.#manager = manager;
    this.#settings = settings;
  }

  /**
   * Creates a stream if it is missing; an existing one keeps its configuration.
   * @returns the stream's creation time
   */
  async ensure(stream: Stream): Promise<string> {
    const { streams } = this.#manager;
    const name = this.#name(stream);
    const config = { name, subjects: [this.#subject(stream, '>')], num_replicas: this.#settings.replicas };
    const known = await streams.info(name).catch(nullIfNoStream);
    return (known ?? (await streams.add({ ...config, ...limits[stream] }))).created;
  }

  async beat(beat: GroupHeartbeat): Promise<void> {
    await this.#manager.jetstream().publish(this.#subject('members', beat.member), JSON.stringify(beat));
  }

  /** The last heartbeat of each live member. */
  async beats(): Promise<GroupHeartbeat[]> {
    const { streams } = this.#manager;
    const name = this.#name('members');
    const { state } = await streams.info(name, { subjects_filter: '>' });
    const last = Object.keys(state.subjects ?? {}).map((subject) =>
      streams.getMessage(name, { last_by_subj: subject }),
    );
    return (await Promise.all(last)).flatMap((message) => (message && parseHeartbeat(message.string())) ?? []);
  }

  /** The message id is a digest of the text, so the server deduplicates it across senders and retries. */
  async write(address: string, text: string): Promise<void> {
    const msgID = hash('sha256', text, 'base64url');
    await this.#manager.jetstream().publish(this.#subject('points', address), text, { msgID });
  }

  /**
   * Yields the metric messages after sequence number `seq`, in order. Messages are not acknowledged, because another
   * agent that takes over the partition must read them again.
   */
  async *read(filter: string, seq: number, signal: AbortSignal): AsyncGenerator<JsMsg> {
    const info = await this.#manager.consumers.add(this.#name('points'), {
      filter_subject: this.#subject('points', filter),
      deliver_policy: 'by_start_sequence',
      opt_start_seq: seq + 1,
      ack_policy: 'none',
      inactive_threshold: nanos(60_000),
      mem_storage: true,
      num_replicas: 1,
    });
    const consumer = this.#manager.jetstream().consumers.getConsumerFromInfo(info);
    let count = 0;
    while (!signal.aborted) {
      for await (const message of await consumer.fetch({ max_messages: 50, expires: 30_000, idle_heartbeat: 2_000 })) {
        count += 1;
        if (message.info.deliverySequence !== count) throw new Error('a message was lost in transit');
        yield message;
      }
    }
  }

  close(): Promise<void> {
    return this.#connection.close();
  }

  #name(stream: Stream): string {
    return `homeostat-${this.#settings.group}-${stream}`;
  }

  #subject(stream: Stream, rest: string): string {
    return `homeostat.${this.#settings.group}.${stream}.${rest}`;
  }
}
