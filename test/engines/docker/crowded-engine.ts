import { PassThrough } from 'node:stream';
import type { ContainerInspectInfo } from 'dockerode';
import { fakeContainer } from './container.ts';

export const crowdLabel = 'homeostat.cluster=crowd';

/** Docker's API for more containers than a test machine can run: two replicas of each workload, which only start and exit. */
export class CrowdedEngine {
  readonly containers = new Map<string, ContainerInspectInfo>();
  /** Each as its method and path. */
  readonly requests: string[] = [];
  sendsEvents = true;
  readonly #listeners = new Set<PassThrough>();

  constructor(count: number) {
    const startedAt = new Date(Date.now() - 3_600_000).toISOString();
    for (let n = 0; n < count; n++) {
      const labels = {
        'homeostat.cluster': 'crowd',
        'homeostat.workload': `app${n >> 1}`,
        'homeostat.role': 'gateway',
        'homeostat.desired': '2',
      };
      const networks = { 'orders-net': { IPAddress: `10.0.${n >> 8}.${n & 255}` } };
      const name = `app${n >> 1}-${n & 1}`;
      const times = { created: startedAt, startedAt, finishedAt: '0001-01-01T00:00:00Z' };
      this.containers.set(name, { ...fakeContainer({ name, labels, networks, exitCode: 0, ...times }), Mounts: [] });
    }
  }

  crash(id: string): void {
    const state = { Status: 'exited', Running: false, ExitCode: 1, FinishedAt: new Date().toISOString() };
    this.#change(id, 'die', state);
  }

  start(id: string): void {
    this.#change(id, 'start', { Status: 'running', Running: true, ExitCode: 0, StartedAt: new Date().toISOString() });
  }

  limitMemory(id: string, Memory: number): void {
    const container = this.containers.get(id)!;
    this.containers.set(id, { ...container, HostConfig: { ...container.HostConfig, Memory } });
    this.#change(id, 'update', {});
  }

  /** @returns the body or a stream; null for a path that does not exist */
  answer(method: string, path: string, query: { readonly until?: unknown } = {}): object | null {
    this.requests.push(`${method} ${path}`);
    if (path === '/version') return {};
    if (path === '/info') return { Name: 'host', NCPU: 64, MemTotal: 2 ** 38 };
    if (path === '/containers/json') return [...this.containers.values()].map(listed);
    if (path === '/events') return query.until === undefined ? this.#listen() : new PassThrough().end();
    const [, id = '', part] = /^\/containers\/(.+)\/(\w+)$/.exec(path) ?? [];
    if (!this.containers.has(id)) return null;
    if (part === 'json') return structuredClone(this.containers.get(id)!);
    if (part === 'stats' || part === 'logs') return new PassThrough();
    if (part !== 'start') return null;
    this.start(id);
    return {};
  }

  #listen(): PassThrough {
    const stream = new PassThrough();
    this.#listeners.add(stream);
    return stream;
  }

  #change(id: string, Action: string, state: Partial<ContainerInspectInfo['State']>): void {
    const container = this.containers.get(id)!;
    this.containers.set(id, { ...container, State: { ...container.State, ...state } });
    const Attributes = { ...container.Config.Labels, name: id, ...(Action === 'die' && { exitCode: '1' }) };
    const event = { Type: 'container', Action, Actor: { ID: id, Attributes }, timeNano: Date.now() * 1e6 };
    if (this.sendsEvents) for (const stream of this.#listeners) stream.write(`${JSON.stringify(event)}\n`);
  }
}

function listed({ Id, Name, State, Config, HostConfig, NetworkSettings }: ContainerInspectInfo) {
  const upS = Math.floor((Date.now() - Date.parse(State.StartedAt)) / 1_000);
  const up = upS < 1 ? 'Less than a second' : upS < 60 ? `${upS} seconds` : `${Math.round(upS / 60)} minutes`;
  const Status = State.Running ? `Up ${up}` : `Exited (${State.ExitCode}) 1 second ago`;
  return { Id, Names: [Name], State: State.Status, Status, Labels: Config.Labels, HostConfig, NetworkSettings };
}
