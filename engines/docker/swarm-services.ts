import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import type { Condition } from '../../model/conditions/condition.ts';
import { phrase } from '../../model/messages/language.ts';
import { type Statement, templated } from '../../model/statement.ts';
import { sanitizeErrorLine } from '../shared/error-text.ts';

const labels = z.record(z.string(), z.string()).nullish();
const iteration = z.object({ Index: z.number().default(0) }).nullish();

export const swarmServiceShape = z.object({
  ID: z.string(),
  Spec: z.object({
    Name: z.string(),
    Labels: labels,
    TaskTemplate: z.object({ ContainerSpec: z.object({ Labels: labels }).nullish() }),
    Mode: z.object({
      Replicated: z.object({ Replicas: z.number().default(1) }).optional(),
      ReplicatedJob: z
        .object({ MaxConcurrent: z.number().default(1), TotalCompletions: z.number().optional() })
        .optional(),
      GlobalJob: z.object({}).optional(),
    }),
  }),
  PreviousSpec: z.object({}).nullish(),
  JobStatus: z.object({ JobIteration: iteration }).nullish(),
  UpdateStatus: z
    .object({ State: z.string().default(''), Message: z.string().default(''), CompletedAt: z.string().optional() })
    .nullish(),
});

export const swarmTaskShape = z.object({
  ServiceID: z.string(),
  Slot: z.number().default(0),
  NodeID: z.string().default(''),
  CreatedAt: z.string().transform(Date.parse),
  DesiredState: z.string(),
  Spec: z.unknown().optional(),
  JobIteration: iteration,
  Status: z.object({ State: z.string(), Timestamp: z.string().transform(Date.parse), Err: z.string().default('') }),
});

export type SwarmService = z.output<typeof swarmServiceShape>;
export type SwarmTask = z.output<typeof swarmTaskShape>;

export interface SwarmServiceState {
  readonly name: string;
  readonly mode: 'replicated' | 'global' | 'replicated-job' | 'global-job';
  readonly desired: number;
  readonly running: number;
  /** Tasks that exited with 0 and that Swarm does not replace. */
  readonly completed: number;
  readonly condition: Condition | null;
}

/** Time allowed for a task to start, including an image pull and a health check's start period. */
const startWithinMs = 10 * 60_000;
const loop = { failures: 3, withinMs: 10 * 60_000, overAfterMs: 60_000 } as const;
const rollbackShownMs = 3_600_000;

const hasFailed = ({ Status }: SwarmTask) => Status.State === 'failed' || Status.State === 'rejected';
const isWanted = ({ DesiredState }: SwarmTask) => ['ready', 'running', 'complete'].includes(DesiredState);

/**
 * The state of one replica of a Swarm service.
 * @param history the tasks that have run as this replica (on this node, for a global service), newest first
 */
function slotState(history: readonly SwarmTask[], nowMs: number) {
  // Consider only tasks with the latest task spec, so that failures from before an update do not count.
  const tasks = history.filter(({ Spec }) => isDeepStrictEqual(Spec, history[0]!.Spec));
  const [last, before] = tasks as [SwarmTask, ...SwarmTask[]];
  const { State, Err, Timestamp } = last.Status;
  if (last.DesiredState === 'remove') return 'retired';
  if (State === 'complete') return 'completed';
  if (hasFailed(last)) return 'failing';
  if (!isWanted(last)) return 'retired';
  const failures = tasks.filter((one) => hasFailed(one) && nowMs - one.Status.Timestamp < loop.withinMs).length;
  if (State === 'running')
    return failures >= loop.failures && nowMs - Timestamp < loop.overAfterMs ? 'looping' : 'running';
  const isStuck = Err !== '' || nowMs - last.CreatedAt > startWithinMs || (before !== undefined && hasFailed(before));
  return isStuck ? 'failing' : 'starting';
}

function modeOf({ Spec: { Mode } }: SwarmService): SwarmServiceState['mode'] {
  if (Mode.Replicated) return 'replicated';
  return Mode.ReplicatedJob ? 'replicated-job' : Mode.GlobalJob ? 'global-job' : 'global';
}

/**
 * Computes how many tasks of a Swarm service are running, and whether the service has a fault. Each replica's state
 * comes from its newest task.
 */
export function swarmServiceState(service: SwarmService, all: readonly SwarmTask[], nowMs: number): SwarmServiceState {
  const { Name: name, Mode } = service.Spec;
  const mode = modeOf(service);
  const run = service.JobStatus?.JobIteration?.Index ?? 0;
  const tasks = all.filter((one) => (one.JobIteration?.Index ?? 0) === run).sort((a, b) => b.CreatedAt - a.CreatedAt);
  const slots = [...Map.groupBy(tasks, (one) => (mode.startsWith('global') ? one.NodeID : one.Slot)).values()]
    .map((own) => ({ own, state: slotState(own, nowMs) }))
    .filter(({ state }) => state !== 'retired');
  const count = (...states: string[]) => slots.filter(({ state }) => states.includes(state)).length;
  const job = Mode.ReplicatedJob;
  const desired = Mode.Replicated?.Replicas ?? job?.TotalCompletions ?? job?.MaxConcurrent ?? slots.length;
  const counts = { name, mode, desired, running: count('running', 'looping'), completed: count('completed') };
  const failing = slots.filter(({ state }) => state === 'failing' || state === 'looping');
  const isBelowDesired =
    count('running', 'starting', 'completed') < desired && (failing.length > 0 || mode === 'replicated');
  const errorsOf = (some: readonly SwarmTask[]) =>
    [...new Set(some.map(({ Status }) => sanitizeErrorLine(Status.Err)))].filter(Boolean);
  const errors = errorsOf(isBelowDesired ? failing.flatMap(({ own }) => own) : tasks).slice(0, 3);
  const fault = updateFault(service, nowMs) ?? (isBelowDesired ? missingTasksFault(counts, errors[0]) : null);
  // The service is down if no task is running stably. Crash-looping tasks do not count as running, because they stay up
  // only briefly.
  const isDown = isBelowDesired && !mode.endsWith('job') && count('running', 'completed') === 0;
  return { ...counts, condition: fault && toCondition(counts, fault, errors, isDown ? 2 : isBelowDesired ? 3 : 4) };
}

type Counts = Omit<SwarmServiceState, 'condition'>;
type Fault = Pick<Condition, 'type' | 'reason' | 'summary'>;

function missingTasksFault({ name, mode, desired, running, completed }: Counts, error: string | undefined): Fault {
  const why: string | Statement = error ?? templated(phrase('Swarm reports no task error'));
  if (mode.endsWith('job')) {
    const summary = templated(phrase('Job {0} has completed {1} of {2} tasks: {3}'), name, completed, desired, why);
    return { type: 'swarm-job-failed', reason: null, summary };
  }
  const summary = templated(phrase('Service {0} runs {1} of {2} tasks: {3}'), name, running, desired, why);
  return { type: 'swarm-tasks-missing', reason: null, summary };
}

function updateFault({ Spec, PreviousSpec, UpdateStatus }: SwarmService, nowMs: number): Fault | null {
  const { State = '', Message = '', CompletedAt = '' } = UpdateStatus ?? {};
  // Detect an automatic rollback by the missing `PreviousSpec`. A manual `docker service rollback` keeps that field.
  const wasUndone =
    State === 'rollback_completed' && !PreviousSpec && nowMs - Date.parse(CompletedAt) < rollbackShownMs;
  if (!wasUndone && State !== 'paused' && State !== 'rollback_paused') return null;
  const summary = templated(phrase('The update of service {0} has failed: {1}'), Spec.Name, sanitizeErrorLine(Message));
  return { type: 'swarm-update-failed', reason: State, summary };
}

function toCondition(counts: Counts, fault: Fault, errors: readonly string[], severity: 2 | 3 | 4): Condition {
  const { name, mode, desired, running } = counts;
  return {
    ...fault,
    key: `swarm/${name}`,
    entity: { kind: 'resource', id: `Service/${name}` },
    explains: [],
    object: { kind: 'Service', namespace: null, name },
    evidence: [
      ...errors.map((error) => templated(phrase('Task error: {0}'), error)),
      templated(phrase('Mode {0}, {1} of {2} tasks running'), mode, running, desired),
    ],
    fix: {
      text: templated(phrase('Resolve the task error, then update or roll back service {0}'), name),
      command: ['docker', 'service', 'ps', '--no-trunc', name],
    },
    confidence: 0.9,
    severity,
  };
}
