import type Docker from 'dockerode';
import type { IntegrationCheckFinding } from '../../agent/integration.ts';
import type { Condition } from '../../model/conditions/condition.ts';
import { requestMsMax } from '../../model/deadline.ts';
import type { InventoryPart } from '../../model/inventory.ts';
import { phrase, t } from '../../model/messages/language.ts';
import { templated, verbatimStatement } from '../../model/statement.ts';
import { rejectOnAbort } from '../../net/http-client.ts';
import { EngineLatency } from '../shared/engine-latency.ts';
import { sanitizeErrorLine } from '../shared/error-text.ts';
import { dockerErrorMessage, dockerErrorStatus } from './client.ts';
import { matchesDockerLabel } from './container.ts';
import { type SwarmServiceState, swarmServiceShape, swarmServiceState, swarmTaskShape } from './swarm-services.ts';

/** Null if the engine is not in a swarm. */
export type SwarmRole = 'manager' | 'worker' | 'locked' | null;

export function swarmRoleOf(info: { Swarm?: { LocalNodeState?: string; ControlAvailable?: boolean } }): SwarmRole {
  const { LocalNodeState: state = '', ControlAvailable } = info.Swarm ?? {};
  if (state === '' || state === 'inactive') return null;
  return state === 'locked' ? 'locked' : ControlAvailable ? 'manager' : 'worker';
}

/** The services that have the cluster's label, or set it on their containers. Works only on a manager. */
async function readServices(docker: Docker, label: string, nowMs: number, abortSignal: AbortSignal) {
  const services = swarmServiceShape
    .array()
    .parse(await docker.listServices({ abortSignal }))
    .filter(({ Spec }) =>
      [Spec.Labels, Spec.TaskTemplate.ContainerSpec?.Labels].some((one) => matchesDockerLabel(one ?? {}, label)),
    );
  if (services.length === 0) return [];
  // List all tasks, because a filter by service fails entirely if one service has just been removed.
  const tasks = Map.groupBy(
    swarmTaskShape.array().parse(await docker.listTasks({ abortSignal })),
    (one) => one.ServiceID,
  );
  return services.map((one) => swarmServiceState(one, tasks.get(one.ID) ?? [], nowMs));
}

const pollEveryMs = 10_000;
const pollTimeoutMs = 8_000;
const requestsPerPoll = 2;
/**
 * Longest wait for a first or late Swarm poll. That poll can hang if the Swarm managers have no quorum, and must not delay
 * the container inventory.
 */
const firstAwaitedMs = 2_000;

/** Polls the services of a swarm in the background. The agent only reports them: Swarm runs their tasks. */
export class SwarmServicePoller {
  readonly #label: string;
  /** Of the polls that succeeded. The engine's latency will not do, because a lost quorum slows `docker info`. */
  readonly #latency = new EngineLatency({ nowMs: () => Date.now() });
  #conditions: readonly Condition[] | null = null;
  #error: string | null = null;
  #polledAtMs = Number.NEGATIVE_INFINITY;

  constructor(label: string) {
    this.#label = label;
  }

  /** @param taskCount number of the cluster's containers that Swarm runs as tasks */
  async observe(docker: Docker, role: SwarmRole, taskCount: number, nowMs: number): Promise<InventoryPart> {
    if (role === null || role === 'worker') {
      this.#conditions = null;
      const detail = 'this node is not a manager: desired replicas, task errors and updates cannot be seen from it';
      return role && taskCount > 0 ? { warnings: [{ kind: 'unusable', about: 'Swarm services', detail }] } : {};
    }
    if (Math.abs(nowMs - this.#polledAtMs) >= pollEveryMs) {
      // If snapshots are rare, the next one would bring the answer much later.
      const isOverdue = nowMs - this.#polledAtMs >= 2 * pollEveryMs;
      const polling = this.#poll(docker, nowMs);
      if (isOverdue || (this.#conditions === null && this.#error === null))
        await Promise.race([polling, new Promise((resolve) => setTimeout(resolve, firstAwaitedMs).unref())]);
    }
    return { conditions: [...(this.#conditions ?? []), ...(this.#error === null ? [] : [unreadable(this.#error)])] };
  }

  async #poll(docker: Docker, nowMs: number): Promise<void> {
    this.#polledAtMs = nowMs;
    try {
      const end = this.#latency.begin();
      const limit = AbortSignal.timeout(requestsPerPoll * requestMsMax);
      // An answer that comes after the deadline still counts.
      const reading = readServices(docker, this.#label, nowMs, limit).then((services) => {
        end();
        this.#conditions = services.flatMap(({ condition }) => condition ?? []);
        this.#error = null;
      });
      await rejectOnAbort(reading, this.#latency.deadline(pollTimeoutMs, requestsPerPoll));
    } catch (error) {
      // HTTP 403 means that a socket proxy deliberately forbids Swarm calls. That is not a fault; `doctor` reports it.
      if (dockerErrorStatus(error) === 403) this.#conditions = [];
      else this.#error = dockerErrorMessage(error);
    }
  }
}

const unreadable = (error: string): Condition => ({
  type: 'swarm-unreadable',
  key: 'swarm',
  entity: { kind: 'resource', id: 'Swarm/swarm' },
  explains: [],
  object: { kind: 'Swarm', namespace: null, name: 'swarm' },
  reason: null,
  summary: templated(phrase('This Swarm manager does not list its services')),
  evidence: [verbatimStatement(sanitizeErrorLine(error))],
  fix: {
    text: templated(phrase('Check that the swarm is unlocked and that most of its managers are reachable')),
    command: ['docker', 'node', 'ls'],
  },
  confidence: 0.85,
});

/** For `doctor`: each service with its task counts, or why this node cannot list them. */
export async function swarmFindings(docker: Docker, label: string, tasks: number, signal: AbortSignal) {
  // Ignore a failure of `docker info`, which a socket proxy may forbid. The container checks are still valid without
  // it.
  const role = await docker.info().then(swarmRoleOf, () => null);
  const warn = (says: string, fix: string): IntegrationCheckFinding[] => [{ result: 'WARN', what: 'Swarm', says, fix }];
  if (role === 'manager' || role === 'locked')
    return readServices(docker, label, Date.now(), signal).then(
      (services) => services.map(serviceFinding),
      (error) => warn(dockerErrorMessage(error), t`check that \`${'docker service ls'}\` works on this socket`),
    );
  if (tasks === 0) return [];
  return warn(
    t`${tasks} containers are Swarm tasks, and this node is not a manager: desired replicas, task errors and updates cannot be seen`,
    t`add an integration for the socket of a manager`,
  );
}

function serviceFinding({
  name,
  mode,
  desired,
  running,
  completed,
  condition,
}: SwarmServiceState): IntegrationCheckFinding {
  const says = t`${name} (${mode}): ${running} of ${desired} tasks running, ${completed} completed`;
  return condition === null
    ? { result: 'ok', what: 'Swarm', says, fix: null }
    : { result: 'WARN', what: 'Swarm', says, fix: `docker service ps --no-trunc ${name}` };
}
