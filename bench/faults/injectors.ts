import type { Controls, Undo } from './engine.ts';
import type { MoveKind } from './move.ts';
import { fillSmallDisk, mountSmallDisk } from './small-disk.ts';
import type { Service, Stack } from './stack.ts';
import type { StackCopy } from './stack-copy.ts';

export interface Fault {
  readonly injector: InjectorName;
  readonly service: string;
  /** The callee, resource, setting, file, volume or report; empty if the injector needs none. */
  readonly detail: string;
  /** It has been repaired once on this copy, and returns with other names or values where it has any. */
  readonly isRepeat?: true;
}

export interface Stage {
  readonly stack: Stack;
  readonly copy: StackCopy;
  readonly controls: Controls;
}

/** The move to try on the fault's service. Only the load's account says whether it cures. */
export interface Remedy {
  readonly kind: MoveKind;
  readonly apply: Undo;
}

interface Injector {
  /** Whether the engine sees it as a change. */
  readonly isChange?: true;
  /** One entry for each way in which it can hit the service. By default there is one way. */
  details?(service: Service, name: string, stack: Stack): readonly string[];
  /** Runs before the stack is up. */
  prepare?(stage: Stage, fault: Fault): Promise<void>;
  inject(stage: Stage, fault: Fault): Promise<Remedy>;
}

export const drawnInjectors = [
  'freeze',
  'kill-child',
  'tighten-limit',
  'cut-link',
  'spoil-setting',
  'spoil-file',
  'bad-image',
  'delete-object',
  'fill-disk',
  'surge',
] as const;
type InjectorName = (typeof drawnInjectors)[number] | 'reported';

const restart = (controls: Controls, service: string): Remedy => ({
  kind: 'restart',
  apply: () => controls.restart(service),
});

function signalAll(pids: readonly number[], signal: NodeJS.Signals): void {
  for (const pid of pids) {
    try {
      process.kill(pid, signal);
    } catch (error) {
      // A short-lived child may have ended since it was listed.
      if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
    }
  }
}

/** A wrong port if the value has one, or else a lost last character. */
const mistype = (value: string): string =>
  /:\d+\b/.test(value) ? value.replace(/(?<=:)\d+\b/, (port) => String(Number(port) + 1)) : value.slice(0, -1);

const truncateProgram =
  'head -c $(($(wc -c <"$program") / 2)) "$program" >/half && chmod 755 /half && mv /half "$program"';

export const injectors: Readonly<Record<InjectorName, Injector>> = {
  freeze: {
    async inject({ controls }, { service }) {
      signalAll((await controls.processes(service)).flat(), 'SIGSTOP');
      return restart(controls, service);
    },
  },
  'kill-child': {
    async inject({ controls }, { service }) {
      for (const pids of await controls.processes(service)) signalAll(pids.slice(1, 2), 'SIGKILL');
      return restart(controls, service);
    },
  },
  'tighten-limit': {
    isChange: true,
    details: () => ['cpu', 'memory'],
    inject: async ({ controls }, { service, detail }) => ({
      kind: 'raise-limit',
      apply: await controls.limit(service, detail),
    }),
  },
  'cut-link': {
    details: ({ calls }) => calls,
    async inject({ controls, copy }, { service, detail }) {
      const rule = ['INPUT', '-s', (await controls.addresses(detail)).join(), '-j', 'DROP'];
      for (const [pid] of await controls.processes(service))
        await copy.run('nsenter', `--target=${pid}`, '--net', 'iptables', '-w', '-A', ...rule);
      // The rule goes with the caller's network namespace.
      return restart(controls, service);
    },
  },
  'spoil-setting': {
    isChange: true,
    details: ({ settings }) => settings,
    inject: async ({ controls }, { service, detail }) => ({
      kind: 'undo',
      apply: await controls.changeSetting(service, detail, mistype),
    }),
  },
  'spoil-file': {
    isChange: true,
    details: ({ files }) => files,
    inject: async ({ controls }, { service, detail, isRepeat }) => ({
      kind: controls.fileUndoneBy,
      apply: await controls.changeFile(service, detail, (text) => text.slice(0, text.length / (isRepeat ? 3 : 2))),
    }),
  },
  'bad-image': {
    isChange: true,
    inject: async ({ controls }, { service }) => ({
      kind: 'undo',
      apply: await controls.changeImage(service, truncateProgram),
    }),
  },
  'delete-object': {
    isChange: true,
    inject: async ({ controls }, { service }) => ({ kind: 'recreate', apply: await controls.remove(service) }),
  },
  'fill-disk': {
    details: ({ volumes }) => volumes,
    prepare: async ({ controls, copy }, { detail }) =>
      controls.placeVolume(detail, await mountSmallDisk(copy, `.disk-${detail}`)),
    inject: async ({ copy }, { detail, isRepeat }) => ({
      kind: 'manual',
      apply: await fillSmallDisk(copy, `.disk-${detail}`, isRepeat ? 'dump-0417.part' : 'export.tmp'),
    }),
  },
  surge: {
    details: (_, name, { surge }) => (name === surge.service ? [''] : []),
    async inject({ stack, copy, controls }, { service }) {
      await copy.shell(stack.surge.run);
      return { kind: 'scale', apply: () => controls.scale(service, 3) };
    },
  },
  reported: {
    async prepare({ stack, copy }, { detail }) {
      const command = stack.reported.find(({ name }) => name === detail)?.prepare;
      if (command) await copy.shell(command);
    },
    async inject({ stack, copy, controls }, { service, detail, isRepeat }) {
      const report = stack.reported.find(({ name }) => name === detail);
      if (report === undefined) throw new Error(`${stack.name} has no reported fault ${detail}`);
      const { run, again = run, cure } = report;
      await copy.shell(isRepeat ? again : run);
      if (cure === undefined) return { kind: 'manual', apply: async () => {} };
      return cure === 'restart' ? restart(controls, service) : { kind: cure.kind, apply: () => copy.shell(cure.run) };
    },
  },
};

export const isChange = ({ reported }: Stack, { injector, detail }: Fault): boolean =>
  injector === 'reported'
    ? reported.some((report) => report.name === detail && report.isChange)
    : injectors[injector].isChange === true;

/** Whether an agent may offer the move. It never copies a data store, changes its version, or loses its data. */
export function isAllowedMove({ services }: Stack, { injector, service }: Fault, kind: MoveKind): boolean {
  const data = services[service]?.data;
  if (kind === 'manual') return false;
  if (data === undefined) return true;
  if (kind === 'restart') return data === 'durable' && injector === 'freeze';
  return kind !== 'scale' && injector !== 'bad-image';
}
