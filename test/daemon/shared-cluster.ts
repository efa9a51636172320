import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pino } from 'pino';
import type { Integration } from '../../agent/integration.ts';
import type { ActionCall, Actuator, Collector } from '../../agent/ports.ts';
import { parseConfig } from '../../config/config.ts';
import type { PostgresConfig } from '../../config/store.ts';
import { loadAgentFiles, packageRoot } from '../../daemon/agent-files.ts';
import { startDaemon } from '../../daemon/main.ts';
import { systemTime } from '../../daemon/system-clock.ts';
import { simActuator } from '../../sim/adapters/actuator.ts';
import { simCollector } from '../../sim/adapters/collector.ts';
import { faultKindOf } from '../../sim/faults/catalogue.ts';
import { simIntegration } from '../../sim/integration.ts';
import { faultFreeDayScenario } from '../../sim/live.ts';
import { createSimWorld } from '../../sim/world.ts';

const crash = {
  id: 'F-1',
  kind: 'instance-crash',
  target: { kind: 'instance', id: 'worker-3' },
  atMs: 0,
  lastsMs: null,
  params: { exitCode: 1 },
} as const;

export interface ClusterConnection {
  readonly collector: Collector;
  readonly actuator: Actuator;
}

/**
 * A simulated cluster in real time, shared by several agent replicas. It records every call, including those that it
 * then refuses.
 */
export function sharedCluster(onCall: (carryOut: () => void, by: string) => void = (carryOut) => carryOut()) {
  const day = faultFreeDayScenario('stream-small');
  const world = createSimWorld({
    scenario: { ...day, cluster: { ...day.cluster, id: 'lab' } },
    seed: 1,
    startMs: Date.now(),
  });
  const pace = setInterval(() => world.runUntilMs(Date.now()), 100);
  const realActuator = simActuator(world);
  const received: { what: 'call' | 'read-back'; by: string; call: ActionCall }[] = [];
  return {
    received,
    calls: () => received.filter(({ what }) => what === 'call'),
    crash: (id: string = crash.target.id) =>
      faultKindOf(crash.kind).begin(world.state, { ...crash, target: { ...crash.target, id } }, () => {}),
    reach: (by: string): ClusterConnection => ({
      collector: simCollector(world),
      actuator: {
        ...realActuator,
        apply(call, done) {
          received.push({ what: 'call', by, call });
          onCall(() => realActuator.apply(call, done), by);
        },
        readBack(call, intendedAtMs, done) {
          received.push({ what: 'read-back', by, call });
          realActuator.readBack(call, intendedAtMs, done);
        },
      },
    }),
    close: () => clearInterval(pace),
  };
}

export interface ReplicaSetup {
  readonly folder: string;
  /** Null for SQLite. */
  readonly postgres: PostgresConfig | null;
  readonly leaseTtlMs?: number;
  readonly notify?: object;
}

/**
 * Starts a complete daemon with one playbook, which restarts a dead worker without delay and with timeouts shorter than
 * the lease.
 */
export async function startReplicaDaemon(
  { folder, postgres, leaseTtlMs = 30_000, notify }: ReplicaSetup,
  connection: ClusterConnection,
  time = systemTime,
) {
  const isNew = !existsSync(join(folder, 'homeostat.yaml'));
  // A restart must work on a full disk.
  const write = (path: string, text: string) => isNew && writeFileSync(path, text);
  const shipped = (path: string) => readFileSync(join(packageRoot(), path), 'utf8');
  const playbook = 'playbooks/restart-dead-instance';
  mkdirSync(folder, { recursive: true });
  if (isNew) cpSync(join(packageRoot(), playbook), join(folder, playbook), { recursive: true });
  const steps = shipped(`${playbook}/playbook.yaml`)
    .replace('60s', `${leaseTtlMs / 2}ms`)
    .replace('after: 5s', 'after: 1s');
  write(join(folder, playbook, 'playbook.yaml'), steps);
  write(join(folder, 'policy.yaml'), shipped('sim/policy.yaml').replace('crash: 5s', 'crash: 0s'));
  const file = join(folder, 'homeostat.yaml');
  const own = {
    stateDir: '.',
    playbooks: ['playbooks'],
    api: { port: 0 },
    ...(postgres && { store: { postgres } }),
    notify,
  };
  // High limits, because several replicas may share one process.
  const ownLimits = { memory: '8GiB', cpuRatio: 8 };
  const text = JSON.stringify({
    version: 1,
    cluster: { id: 'lab' },
    integrations: [{ kind: 'sim' }],
    ownLimits,
    ...own,
  });
  write(file, text);
  const kinds: Integration[] = [{ ...simIntegration, open: async () => ({ ok: true, ...connection }) }];
  const parsed = parseConfig(text, file, { kinds });
  if (!parsed.ok) throw new Error(JSON.stringify(parsed.problems));
  const loaded = loadAgentFiles(parsed.config);
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  const logger = pino({ level: 'fatal' });
  return startDaemon({
    ...loaded.files,
    config: parsed.config,
    logger,
    integrations: kinds,
    leaseTtlMs,
    databaseGraceSeconds: 0,
    time,
  });
}
