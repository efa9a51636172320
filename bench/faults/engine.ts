import type { TimeSource } from '../../daemon/system-clock.ts';
import type { MoveKind } from './move.ts';
import type { CallDelays } from './slow-proxy.ts';
import type { Stack } from './stack.ts';
import type { StackCopy } from './stack-copy.ts';

export type Undo = () => Promise<unknown>;

/** What injectors and cures need of an engine. Each call reaches all instances of a service, in one copy of a stack. */
export interface Controls {
  /** The move that takes back `changeFile`. */
  readonly fileUndoneBy: MoveKind;
  /** The host's process ids, by instance, with the main process first. */
  processes(service: string): Promise<number[][]>;
  addresses(service: string): Promise<string[]>;
  limit(service: string, resource: string): Promise<Undo>;
  changeSetting(service: string, name: string, change: (value: string) => string): Promise<Undo>;
  changeFile(service: string, file: string, change: (text: string) => string): Promise<Undo>;
  /** Deploys an image made by running a shell script, in which `$program` is the path of the service's executable. */
  changeImage(service: string, script: string): Promise<Undo>;
  remove(service: string): Promise<Undo>;
  restart(service: string): Promise<unknown>;
  scale(service: string, factor: number): Promise<unknown>;
  /** Keeps a volume in a folder of the host. Call it before the stack is up. */
  placeVolume(volume: string, folder: string): void;
}

/** What the baselines read of an engine's evidence. */
export interface EngineSummary {
  readonly changes: readonly { readonly atMs: number; readonly service: string; readonly undoneBy: MoveKind }[];
  readonly series: readonly ServiceSeries[];
}

export interface ServiceSeries {
  readonly service: string;
  readonly points: readonly (readonly [atMs: number, value: number])[];
}

/** One round of the plain alternative. @returns what it did */
export type PlainRound = () => Promise<string[]>;

/** All that the benchmark knows of an engine. `Evidence` is stored as JSON. */
export interface Engine<Evidence = unknown> {
  /** What a stack's commands need to reach the engine. */
  environment?(): Record<string, string>;
  /** Call it once the stack is up. */
  prometheusUrl(copy: StackCopy, stack: Stack): Promise<string>;
  controls(copy: StackCopy): Controls;
  /** @returns a function that ends the recording */
  record(copy: StackCopy): Promise<() => Promise<Evidence>>;
  /** Answers the integration's requests as the engine would have at the clock's time. */
  serve(evidence: Evidence, time: TimeSource, unanswered: Set<string>): Disposable;
  summarize(evidence: Evidence): EngineSummary;
  /** The options of `init` that name a recorded cluster. A file that they need is written to `folder`. */
  replaySource(cluster: string, folder: string): string[];
  /** The options of `init` that name a running copy. */
  liveSource(copy: StackCopy): Promise<string[]>;
  /** Puts a slow proxy between the engine and the agent that `init` has set up in a folder. */
  slowDown(copy: StackCopy, agentFolder: string, delays: CallDelays): Promise<Disposable>;
  /** Sets up the plain alternative: restart what exits or is unhealthy, and roll back a deploy that fails its check. */
  automatePlainly(copy: StackCopy): Promise<PlainRound>;
  /** What a person on call is given: the variables of a shell, and a sentence that says where the application runs. */
  operatorAccess(copy: StackCopy): Promise<{ variables: Record<string, string>; whereabouts: string }>;
  /** The service that an entity of the agent belongs to. */
  serviceOf(cluster: string, entityId: string): string;
}
