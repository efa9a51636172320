import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { createServer as createTlsServer, type TlsOptions } from 'node:tls';
import { type FakePartition, fakeKafkaResponses } from './responses.ts';
import { type KafkaApiName, KafkaExchange, type KafkaVersionLimits, kafkaApiVersions, onFrames } from './wire.ts';

const leaderAndIsr = [4, 0, 7] as const;
const fetchOfKafka36 = [1, 0, 15] as const;

/**
 * Fake brokers on loopback that implement the read-only part of the Kafka protocol, for services that cannot run here
 * and for clusters too large to run. Like real brokers, they close the connection on an unsupported request. Each
 * partition grows by 20 records a second.
 */
export class FakeKafka {
  limits: KafkaVersionLimits = {};
  /** By API: an error code for every request, or `hangs` for no response. */
  errors: Partial<Record<KafkaApiName, number | 'hangs'>> = {};
  /** Settings of every topic and broker. */
  configs: Record<string, string> = {};
  /** By broker, the topics that its log directory lists. */
  stored: Record<number, string[]> = {};
  isBeforeKafka37 = false;
  usesZooKeeper = false;
  controller = 1;
  listed: number[] = [];
  voters: { id: number; port: number }[] = [];
  /** If set, a connection must first send a SASL message that this function accepts. */
  accepts: ((mechanism: string, message: string) => boolean) | null = null;
  readonly topics = new Map<string, FakePartition[]>();
  readonly groups = new Map<string, { topic: string; committed: () => number }>();
  /** Requests received, as API name and version, such as `Metadata 12`. */
  readonly received: string[] = [];
  readonly #servers: Server[] = [];
  readonly #sockets = new Map<Socket, number>();
  readonly #ports: number[] = [];
  readonly #beganAtMs = Date.now() - 7_200_000;

  static async start(brokers = 3, tls?: TlsOptions): Promise<FakeKafka> {
    const kafka = new FakeKafka();
    for (let id = 1; id <= brokers; id++) {
      const serve = (socket: Socket) => kafka.#serve(socket, id);
      const server = (tls ? createTlsServer(tls, serve) : createServer(serve)).listen(0, '127.0.0.1');
      await once(server, 'listening');
      kafka.#servers[id] = server;
      kafka.#ports[id] = (server.address() as AddressInfo).port;
      kafka.listed.push(id);
    }
    kafka.voters = kafka.listed.slice(0, 3).map((id) => ({ id, port: kafka.portOf(id) }));
    return kafka;
  }

  get brokers(): string[] {
    return this.#ports.flatMap((port) => `127.0.0.1:${port}`);
  }

  portOf = (id: number): number => this.#ports[id]!;
  offsetAt = (atMs: number): number => Math.max(0, Math.floor((atMs - this.#beganAtMs) / 50));

  /** Adds a topic with three replicas per partition, or fewer if there are fewer brokers. */
  addTopic(name: string, partitions: number): FakePartition[] {
    const all = Array.from({ length: partitions }, (_, index) => {
      const replicas = this.listed.slice(0, 3).map((_, i) => this.listed[(index + i) % this.listed.length]!);
      return { replicas, inSync: replicas };
    });
    this.topics.set(name, all);
    return all;
  }

  kill(id: number): void {
    this.#servers[id]!.close();
    for (const [socket, broker] of this.#sockets) if (broker === id) socket.destroy();
  }

  [Symbol.dispose](): void {
    for (const id of Object.keys(this.#servers)) this.kill(Number(id));
  }

  #newest(api: KafkaApiName): number {
    return Math.min(kafkaApiVersions[api][2], this.limits[api] ?? Number.POSITIVE_INFINITY);
  }

  #serve(socket: Socket, broker: number): void {
    this.#sockets.set(socket, broker);
    socket.on('close', () => this.#sockets.delete(socket));
    const session = { mechanism: '', isIn: this.accepts === null };
    onFrames(socket, (frame) => {
      const x = new KafkaExchange(frame);
      this.received.push(`${x.api} ${x.version}`);
      if (x.api === undefined || x.version > this.#newest(x.api)) return void socket.destroy();
      const [respond, error = 0] = [fakeKafkaResponses[x.api], this.errors[x.api]];
      if (error === 'hangs') return;
      if (x.api === 'ApiVersions') this.#apiVersions(x);
      else if (x.api.startsWith('Sasl')) this.#authenticate(x, session);
      else if (respond !== undefined && session.isIn) respond(x, this, { broker, error });
      else return void socket.destroy();
      socket.write(x.response());
    });
  }

  #apiVersions(x: KafkaExchange): void {
    const offered = (Object.keys(kafkaApiVersions) as KafkaApiName[])
      .map((api) => [kafkaApiVersions[api][0], kafkaApiVersions[api][1], this.#newest(api)] as const)
      .filter(([, , newest]) => newest >= 0);
    const all = [
      ...offered,
      ...(this.usesZooKeeper ? [leaderAndIsr] : []),
      ...(this.isBeforeKafka37 ? [fetchOfKafka36] : []),
    ];
    x.i16(0).structs(all, ([key, oldest, newest]) => x.i16(key).i16(oldest).i16(newest));
    x.since(1, () => x.i32(0));
  }

  #authenticate(x: KafkaExchange, session: { mechanism: string; isIn: boolean }): void {
    if (x.api === 'SaslHandshake') {
      session.mechanism = x.readString();
      x.i16(0).i32(1).string(session.mechanism);
      return;
    }
    session.isIn = this.accepts?.(session.mechanism, x.request.readBytes(false).toString()) ?? false;
    x.i16(session.isIn ? 0 : 58)
      .string('')
      .bytes(Buffer.alloc(0))
      .i64(0);
  }
}
