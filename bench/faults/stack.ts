import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';

const names = z.array(z.string()).default([]);
/**
 * Runs in a shell, in a copy of `folder`, with the ports and HOMEOSTAT_CLUSTER in its environment. On Kubernetes that is
 * the namespace, which `up` creates and `down` deletes; kubernetes/example.ts adds the cluster.
 */
const command = z.string().min(1);

const service = z.strictObject({
  calls: names,
  /** Environment variables. */
  settings: names,
  /** Mounted files, relative to `folder`; on Kubernetes, `CONFIGMAP/KEY`. */
  files: names,
  /** For Compose. */
  volumes: names,
  /** Set for a data store. A `volatile` one loses data when it is killed. */
  data: z.enum(['durable', 'volatile']).optional(),
});

const cureCommand = z.strictObject({
  run: command,
  /** The move that the command amounts to, if an engine could make it. */
  kind: z.enum(['undo', 'recreate', 'raise-limit', 'scale', 'manual']).default('manual'),
});

const reportedFault = z.strictObject({
  name: z.string(),
  source: z.url().optional(),
  /** Set if the obvious move is wrong. A `blind` one was written without sight of the agent's rules, and an `own` one has no report. */
  trap: z.enum(['blind', 'sighted', 'own']).optional(),
  /** Runs before `up`. */
  prepare: command.optional(),
  run: command,
  /** Causes the fault a second time, with other names or values. */
  again: command.optional(),
  /** Fails once a trap has sprung in a way that the load cannot see. It runs at the end of a trial. */
  intact: command.optional(),
  service: z.string(),
  isChange: z.boolean().default(false),
  /** How long after `run` the harm begins, if it builds up. The case is watched that much longer. */
  buildUpMs: z.int().min(0).default(0),
  /** None if it is best left alone. */
  cure: z.union([z.literal('restart'), cureCommand]).optional(),
});

const schema = z.strictObject({
  seed: z.int(),
  engine: z.enum(['compose', 'kubernetes']),
  folder: z.string(),
  /** How many faults that hurt are recorded, besides the traps. */
  faults: z.int().min(1).default(12),
  /** Environment variables, each of which is given a free port. */
  ports: names,
  /** Set if `up` starts no Prometheus server. */
  lacksPrometheus: z.boolean().default(false),
  /** For Compose. On Kubernetes, Prometheus is the Service `prometheus`. */
  prometheusPort: z.string().default('PROMETHEUS_PORT'),
  up: command,
  down: command,
  /** Prints the load's own account as JSON. */
  account: command,
  /** Lists what the application holds apart from the load's work. A healthy trial reports the lines that are added. */
  belongings: command.optional(),
  /** Given the name of a variable under a command's `credentials`, it prints the value that the owner would supply. */
  credential: command.optional(),
  /** How long work may wait before the account calls that time bad. */
  lateAfterMs: z.int().min(0).default(0),
  /** Raises the load beyond what `service` can handle. */
  surge: z.strictObject({ run: command, service: z.string() }),
  /** What the injectors may aim at. The agent is told none of it. */
  services: z.record(z.string(), service),
  /** For the baselines: the service that a Prometheus job describes, where their names differ. */
  jobs: z.record(z.string(), z.string()).default({}),
  /** The service that consumes each queue. To blame the queue is to blame that service. */
  queues: z.record(z.string(), z.string()).default({}),
  /** What should open no incident. One with a `service` changes that service. */
  operations: z.array(z.strictObject({ run: command, service: z.string().optional() })).min(1),
  /** Each stops one kind of request for some minutes. A live healthy trial plays them after the operations. */
  pauses: z.array(command).default([]),
  /**
   * Healthy cases in which the load stops for minutes, by name. Each command plays a whole case, and ends with the usual
   * load running. They take no part in the draw.
   */
  quietPeriods: z.record(z.string().regex(/^[a-z]+(-[a-z]+)*$/), command).default({}),
  reported: z.array(reportedFault),
});

export type Service = z.output<typeof service>;
export type Stack = z.output<typeof schema> & {
  readonly name: string;
  /** The folder of its description and its recordings. */
  readonly home: string;
};

/** A sealed stack tests the agent on what its authors have not seen, so nothing reads one unless asked to. */
export const stacksFolderOf = (isSealed = false): string =>
  join(import.meta.dirname, isSealed ? '../sealed' : 'stacks');

export const stackNames = (folder = stacksFolderOf()): string[] =>
  (existsSync(folder) ? readdirSync(folder) : []).filter((name) => existsSync(join(folder, name, 'stack.yaml'))).sort();

export function loadStack(name: string, home = join(stacksFolderOf(), name)): Stack {
  const file = join(home, 'stack.yaml');
  const parsed = schema.safeParse(parse(readFileSync(file, 'utf8')));
  if (!parsed.success) throw new Error(`${file}: ${z.prettifyError(parsed.error)}`);
  const { engine, services, surge, reported, ports, prometheusPort, lacksPrometheus } = parsed.data;
  const callees = Object.values(services).flatMap(({ calls }) => calls);
  const unknown = [...callees, ...[surge, ...reported].map((fault) => fault.service)].find((id) => !services[id]);
  if (unknown !== undefined) throw new Error(`${file}: add ${unknown} to services`);
  if (engine === 'compose' && !lacksPrometheus && !ports.includes(prometheusPort))
    throw new Error(`${file}: add ${prometheusPort} to ports, or set lacksPrometheus: true`);
  return { ...parsed.data, name, home };
}
