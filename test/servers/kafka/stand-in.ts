import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { createServer as createTlsServer, type TlsOptions } from 'node:tls';
import { type Partition, responses } from './responses.ts';
import { type Api, apis, Exchange, type Limits, onFrames } from './wire.ts';

const leaderAndIsr = [4, 0, 7] as const;

/**
 * Brokers on loopback that speak the reading part of the Kafka protocol, for services that cannot be run here and for sizes that
 * cost too much. Like a broker it closes the connection on a request that it does not offer. Each partition grows by 20 records a second.
 */
export class StandIn {
  limits: Limits = {};
  /** An error code for every request of an API, or no answer at all. */
  errors: Partial<Record<Api, number | 'hangs'>> = {};
  usesZooKeeper = false;
  controller = 1;
  listed: number[] = [];
  voters: { id: number; port: number }[] = [];
  /** With it, a connection must first send a SASL message that it accepts. */
  accepts: ((mechanism: string, message: string) => boolean) | null = null;
  readonly topics = new Map<string, Partition[]>();
  readonly groups = new Map<string, { topic: string; committed: () => number }>();
  /** As `Metadata 12`. */
  readonly received: string[] = [];
  readonly #servers: Server[] = [];
  readonly #sockets = new Map<Socket, number>();
  readonly #ports: number[] = [];
  readonly #beganAtMs = Date.now() - 7_200_000;

  static async start(brokers = 3, tls?: TlsOptions): Promise<StandIn> {
    const kafka = new StandIn();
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

  /** With three replicas of each partition, or as many as there are brokers. */
  addTopic(name: string, partitions: number): Partition[] {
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

  #newest(api: Api): number {
    return Math.min(apis[api][2], this.limits[api] ?? Number.POSITIVE_INFINITY);
  }

  #serve(socket: Socket, broker: number): void {
    this.#sockets.set(socket, broker);
    socket.on('close', () => this.#sockets.delete(socket));
    const session = { mechanism: '', isIn: this.accepts === null };
    onFrames(socket, (frame) => {
      const x = new Exchange(frame);
      this.received.push(`${x.api} ${x.version}`);
      if (x.api === undefined || x.version > this.#newest(x.api)) return void socket.destroy();
      const [respond, error = 0] = [responses[x.api], this.errors[x.api]];
      if (error === 'hangs') return;
      if (x.api === 'ApiVersions') this.#apiVersions(x);
      else if (x.api.startsWith('Sasl')) this.#authenticate(x, session);
      else if (respond !== undefined && session.isIn) respond(x, this, { broker, error });
      else return void socket.destroy();
      socket.write(x.response());
    });
  }

  #apiVersions(x: Exchange): void {
    const offered = (Object.keys(apis) as Api[])
      .map((api) => [apis[api][0], apis[api][1], this.#newest(api)] as const)
      .filter(([, , newest]) => newest >= 0);
    const all = [...offered, ...(this.usesZooKeeper ? [leaderAndIsr] : [])];
    x.i16(0).structs(all, ([key, oldest, newest]) => x.i16(key).i16(oldest).i16(newest));
    x.since(1, () => x.i32(0));
  }

  #authenticate(x: Exchange, session: { mechanism: string; isIn: boolean }): void {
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
