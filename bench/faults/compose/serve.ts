import { PassThrough } from 'node:stream';
import Docker, { type ContainerInspectInfo } from 'dockerode';
import type { TimeSource } from '../../../daemon/system-clock.ts';
import { matchesDockerLabel } from '../../../engines/docker/container.ts';
import { replace } from '../../../test/recordings/harness/replace.ts';
import { type Timeline, valueAt } from '../timeline.ts';
import type { ComposeEvidence, ContainerEvidence } from './record.ts';
import { statsOf } from './stats.ts';

type Filters = Readonly<Record<string, readonly string[]>>;

interface Call {
  readonly method: string;
  readonly path: string;
  readonly isStream?: boolean;
  readonly abortSignal?: AbortSignal;
  readonly options?: {
    readonly all?: boolean;
    readonly filters?: Filters | string;
    /** Unix seconds. */
    readonly since?: number;
    readonly until?: number;
    readonly tail?: number;
  };
}

const notFound = (what: string) => Object.assign(new Error(`no such ${what}`), { statusCode: 404 });

/** Docker wants every label, and any one value of each other filter. */
function passes({ options }: Call, labels: Record<string, string>, facts: Filters): boolean {
  const given = options?.filters ?? {};
  const { label = [], ...others }: Filters = typeof given === 'string' ? JSON.parse(given) : given;
  return (
    label.every((wanted) => wanted in labels || matchesDockerLabel(labels, wanted)) &&
    Object.entries(others).every(([key, values]) => {
      const own = facts[key];
      if (own === undefined) throw new Error(`the filter ${key} is not replayed`);
      return values.some((value) => own.includes(value));
    })
  );
}

function logFrame(line: string, hasTty: boolean): Buffer {
  const text = Buffer.from(`${line}\n`);
  const header = Buffer.from([1, 0, 0, 0, 0, 0, 0, 0]);
  header.writeUInt32BE(text.length, 4);
  return hasTty ? text : Buffer.concat([header, text]);
}

/** The read side of Docker's API, computed from the evidence, so that it also answers what nobody asked at the time. */
class RecordedDocker {
  readonly #evidence: ComposeEvidence;
  readonly #time: TimeSource;

  constructor(evidence: ComposeEvidence, time: TimeSource) {
    this.#evidence = evidence;
    this.#time = time;
  }

  answer(call: Call): unknown {
    if (call.method !== 'GET') throw new Error('a recording cannot be changed');
    const { objects } = this.#evidence;
    const path = call.path.replace(/\?$/, '');
    if (path === '/info') return { ...objects[path], SystemTime: new Date(this.#time.clock.nowMs()).toISOString() };
    // A recording holds the answers of one API version, so the client need not choose one.
    if (path === '/version') return {};
    if (path === '/events') return this.#events(call);
    if (path === '/containers/json') return this.#list(call);
    const [, kind, name = '', part] = /^\/(containers|images)\/(.+)\/(\w+)$/.exec(path) ?? [];
    if (kind === 'containers') return this.#container(call, name, part);
    if (objects[path] === null) throw notFound(path);
    const hasTag = (object: { RepoTags?: string[] } | null) =>
      object?.RepoTags?.some((tag) => tag === name || tag === `${name}:latest`);
    const found = objects[path] ?? (part === 'json' ? Object.values(objects).find(hasTag) : undefined);
    if (!found) throw new Error('it is not in the recording');
    return found;
  }

  #present(): { evidence: ContainerEvidence; state: ContainerInspectInfo }[] {
    return Object.values(this.#evidence.containers).flatMap((evidence) => {
      const state = valueAt(evidence.states, this.#time.clock.nowMs());
      return state ? { evidence, state } : [];
    });
  }

  #list(call: Call): object[] {
    return this.#present().flatMap(
      ({
        state: {
          Id,
          Name,
          Config,
          State,
          HostConfig: { NetworkMode },
        },
      }) =>
        (call.options?.all || State.Running) && passes(call, Config.Labels, { status: [State.Status] })
          ? {
              Id,
              Names: [Name],
              Image: Config.Image,
              Labels: Config.Labels,
              State: State.Status,
              HostConfig: { NetworkMode },
            }
          : [],
    );
  }

  #container(call: Call, name: string, part: string | undefined): unknown {
    const found = this.#present().find(({ state }) => state.Id === name || state.Name === `/${name}`);
    if (found === undefined) throw notFound('container');
    const { evidence, state } = found;
    const nowMs = this.#time.clock.nowMs();
    if (part === 'json') return state;
    // A recording holds only the hashes of mounted files, and no other file.
    if (part === 'archive') throw notFound('file');
    // Nor does it hold what containers wrote, so a replay assumes that they wrote nothing outside their volumes.
    if (part === 'changes') return [];
    if (part === 'stats' && call.isStream) {
      const frames = statsOf(evidence).filter(([atMs]) => atMs >= nowMs);
      return this.#stream(
        call,
        frames.map(([atMs, frame]) => [atMs, `${JSON.stringify(frame)}\n`]),
      );
    }
    if (part !== 'logs') throw new Error('it is not in the recording');
    const { since = 0, tail = Number.POSITIVE_INFINITY } = call.options ?? {};
    const lines = evidence.log
      .map((line): [number, Buffer] => [Date.parse(line.slice(0, line.indexOf(' '))), logFrame(line, state.Config.Tty)])
      .filter(([atMs]) => atMs >= since * 1_000);
    const pastCount = lines.filter(([atMs]) => atMs <= nowMs).length;
    const from = Math.max(0, pastCount - tail);
    if (call.isStream) return this.#stream(call, lines.slice(from));
    return Buffer.concat(lines.slice(from, pastCount).map(([, frame]) => frame));
  }

  #events(call: Call): PassThrough {
    const { since = this.#time.clock.nowMs() / 1_000, until = Number.POSITIVE_INFINITY } = call.options ?? {};
    const events = this.#evidence.events.filter(({ Type, Action, Actor: { ID, Attributes = {} }, timeNano }) => {
      const facts = {
        type: [Type],
        event: [Action, Action.replace(/:.*/s, '')],
        container: [ID, Attributes.name ?? ''],
      };
      return timeNano >= since * 1e9 && timeNano <= until * 1e9 && passes(call, Attributes, facts);
    });
    return this.#stream(
      call,
      events.map((event) => [Math.floor(event.timeNano / 1e6), `${JSON.stringify(event)}\n`]),
    );
  }

  /** Sends each chunk when its time has come. */
  #stream({ abortSignal, options }: Call, chunks: Timeline<string | Buffer>): PassThrough {
    const { clock, timer } = this.#time;
    const stream = new PassThrough();
    let sent = 0;
    const send = (): void => {
      for (let next = chunks[sent]; next && !stream.writableEnded; next = chunks[++sent]) {
        if (next[0] > clock.nowMs()) return void timer.setAt(next[0], send);
        stream.write(next[1]);
      }
      if (options?.until !== undefined) stream.end();
    };
    abortSignal?.addEventListener('abort', () => stream.end(), { once: true });
    send();
    return stream;
  }
}

/** Docker's client sends every request through `dial`, so none reaches an engine. */
export function serveCompose(evidence: ComposeEvidence, time: TimeSource, unanswered: Set<string>): Disposable {
  const docker = new RecordedDocker(evidence, time);
  const dial = (call: Call, done: (error: Error | null, body?: unknown) => void) =>
    Promise.resolve()
      .then(() => docker.answer(call))
      .then(
        (body) => done(null, body),
        (error) => {
          if (error.statusCode !== 404 && call.method === 'GET')
            unanswered.add(`Docker ${call.path}: ${error.message}`);
          done(error);
        },
      );
  return replace(Object.getPrototypeOf(new Docker().modem), 'dial', dial);
}
