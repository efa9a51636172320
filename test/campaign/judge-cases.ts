import type { Observation } from '../../model/observation.ts';
import type { TaskStack } from '../fixtures/task-stack/stack.ts';
import type { StackSetup } from '../fixtures/task-stack/watch.ts';
import { seededChoices } from './choices.ts';

export type Service = 'api' | 'worker';

export interface Fault {
  readonly service: Service;
  /** What the fault does to the work of its service. */
  readonly effect: 'waits' | 'fails' | 'is down';
  /** The version that is deployed when the fault begins. */
  readonly release?: string;
  /** The action that ends the fault, as the fixture lists it. */
  readonly cure?: RegExp;
  /** Switches the fault on or off. It is called every second, since a restart clears some faults of the fixture. */
  readonly set: (stack: TaskStack, isOn: boolean, nowMs: number) => void;
  /** The fault ends by itself after this long. */
  readonly lastsS?: number;
  /** The stack has one worker instead of three, and a third of the load. */
  readonly hasOneWorker?: true;
}

const workersOf = (stack: TaskStack) => [...stack.instances.values()].filter(({ id }) => id.startsWith('worker'));
const toggle = (set: Set<string>, id: string, isOn: boolean) => void (isOn ? set.add(id) : set.delete(id));

const hang: Fault['set'] = (stack, isOn) => {
  for (const { id } of workersOf(stack)) toggle(stack.deaf, id, isOn);
};
const fail =
  (service: Service, share: number): Fault['set'] =>
  (stack, isOn) =>
    void stack.failedShares.set(service, isOn ? share : 0);
const exit =
  (state: 'stopped' | 'crash-looping'): Fault['set'] =>
  (stack, isOn, nowMs) => {
    const [code, restarts] = state === 'stopped' ? [0, 0] : [1, 3];
    for (const worker of workersOf(stack)) {
      const exits = [{ atMs: nowMs, code, reason: 'exited' } as const];
      if (isOn && worker.state === 'running') stack.set(worker.id, { state, ready: false, restarts, exits });
      if (!isOn && worker.state === 'starting') stack.set(worker.id, { restarts: 0, exits: [] });
    }
  };

const undoOf = (service: Service) => ({ service, release: 'v2', cure: new RegExp(`^workload.rollback ${service}`) });
const restartOf = (service: Service) => ({ service, cure: new RegExp(`^instance.restart ${service}`) });

export const faults = {
  'the workers hang': { ...restartOf('worker'), effect: 'waits', set: hang },
  'the workers have stopped': { ...restartOf('worker'), effect: 'is down', set: exit('stopped') },
  'the only worker has stopped': {
    ...restartOf('worker'),
    effect: 'is down',
    set: exit('stopped'),
    hasOneWorker: true,
  },
  'the API fails every request': { ...restartOf('api'), effect: 'fails', set: fail('api', 1) },
  'a release takes no jobs': { ...undoOf('worker'), effect: 'waits', set: hang },
  'a release crashes': { ...undoOf('worker'), effect: 'is down', set: exit('crash-looping') },
  'a release fails every job': { ...undoOf('worker'), effect: 'fails', set: fail('worker', 1) },
  'a release fails a third of its jobs': { ...undoOf('worker'), effect: 'fails', set: fail('worker', 0.35) },
  'a release fails every request': { ...undoOf('api'), effect: 'fails', set: fail('api', 1) },
  'the broker stalls after a harmless release': {
    ...{ service: 'api', effect: 'fails', release: 'v2', lastsS: 30 },
    set: (stack, isOn) => toggle(stack.frozen, 'redis', isOn),
  },
} as const satisfies Record<string, Fault>;

export interface Telemetry {
  readonly setup: StackSetup;
  /** The services whose failures it shows. */
  readonly measures: readonly Service[];
}

const isOfWorker = ({ entity }: Extract<Observation, { kind: 'work' }>) => entity.id.startsWith('worker');

/** Leaves out the workers' counts, and reports the age of the queue, which is about a second for each job in it. */
const apiAndQueueAge: StackSetup['tamper'] = (_, sent) =>
  sent.flatMap((seen): Observation[] => {
    if (seen.kind === 'work' && isOfWorker(seen)) return [];
    if (seen.kind !== 'metric' || seen.name !== 'queue.depth') return [seen];
    return [seen, { ...seen, name: 'queue.oldest_age', unit: 'ms', value: 1_000 * seen.value }];
  });

/** Also leaves out the counts of the tax service, which would show that the workers have stopped calling it. */
const onlyApi: StackSetup['tamper'] = (_, sent) =>
  sent.filter((seen) => seen.kind !== 'work' || ['api', 'nginx'].includes(seen.entity.id));

export const telemetries = {
  'counts and rates': { measures: ['api', 'worker'], setup: { countsWork: true } },
  counts: { measures: ['api', 'worker'], setup: { countsWork: true, without: / (call|work)\./ } },
  rates: { measures: ['api', 'worker'], setup: { countsWork: false } },
  "the API's counts and the queue's age": {
    measures: ['api'],
    setup: { countsWork: true, without: / work\.|subscribers/, tamper: apiAndQueueAge },
  },
  "the API's counts": {
    measures: ['api'],
    setup: { countsWork: true, without: / (call\.|work\.|queue\.|subscribers)/, tamper: onlyApi },
  },
} as const satisfies Record<string, Telemetry>;

/** The share of its target's work that fails because of the first action, until that is taken back. */
export const results = {
  'does what it should': 0,
  'changes nothing': 0,
  'fails a third': 0.35,
  'fails all': 1,
} as const;

/** The agent's own choice, unattended or approved, or what an operator orders for the faulty service. */
const actions = ['unattended', 'approved', 'instance.restart', 'workload.scale', 'workload.rollback'] as const;

/** A model that guesses takes any entry of its menu. */
const models = ['none', 'none', 'knows the cure', 'guesses'] as const;

/** What else happens in a case. The second fault is an outage of the database. The operator deploys a release that works. */
const twists = [
  'nothing',
  'nothing',
  'a second fault',
  'an operator deploys a fix',
  'the fault passes by itself',
  'the agent restarts',
  'the agent restarts',
] as const;

const keysOf = <Table extends object>(table: Table) => Object.keys(table) as (keyof Table)[];

export function drawJudgeCase(seed: number) {
  const { pick, int } = seededChoices(seed);
  const fault = pick(keysOf(faults));
  const choices = actions.filter((action) => action !== 'workload.rollback' || 'release' in faults[fault]);
  return {
    fault,
    // The agent's own choices are drawn twice as often.
    action: pick([...choices, 'unattended', 'approved'] as const),
    // So are the two results that the judge must not confuse.
    result: pick([...keysOf(results), 'does what it should', 'fails all'] as const),
    telemetry: pick(keysOf(telemetries)),
    jobsPerS: pick([1, 1.5, 2.5]),
    /** The fault begins at any point between two scrapes. */
    healthyS: 105 + int(15),
    /** How long an approver or an operator takes. */
    delayS: pick([3, 20, 45, 120]) + int(15),
    model: pick(models),
    twist: pick(twists),
    /** The twist comes this long after the fault has begun, or after the first action. */
    twistAt: pick([
      { after: 'fault', seconds: int(120) },
      { after: 'action', seconds: int(3) },
      { after: 'action', seconds: int(70) },
    ] as const),
  };
}

export type JudgeCase = ReturnType<typeof drawJudgeCase>;
