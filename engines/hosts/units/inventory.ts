import type { Condition } from '../../../model/conditions/condition.ts';
import type { EntityIdentity, Instance, InventoryPart, Workload } from '../../../model/inventory.ts';
import { phrase } from '../../../model/messages/language.ts';
import { templated } from '../../../model/statement.ts';
import type { SshHost } from '../feature.ts';
import { unitInstanceId, unitWorkloadIdOf } from './configured.ts';
import { unitCrashLoopType, type WatchedUnitSettings } from './settings.ts';
import { isUnitCrashLooping, type TrackedSystemdUnit, unitStateOf } from './unit.ts';

/**
 * The ports and programs of a systemd unit when it last ran. They identify what the unit is, such as a particular Kafka
 * broker, even while it is down.
 */
export interface UnitProcesses {
  readonly ports: readonly number[];
  readonly programs: readonly string[];
}

export interface UnitOnHost {
  readonly host: SshHost;
  readonly name: string;
  readonly settings: WatchedUnitSettings;
  /** Undefined until the unit has been read since the agent started. */
  readonly unit: TrackedSystemdUnit | undefined;
  readonly processes: UnitProcesses;
  readonly addresses: readonly string[];
}

const refOf = ({ host, name }: UnitOnHost) => ({ kind: 'instance', id: unitInstanceId(host.name, name) }) as const;

export function systemdUnitsInventory(all: readonly UnitOnHost[]): InventoryPart {
  return {
    workloads: [...Map.groupBy(all, ({ settings }) => unitWorkloadIdOf(settings))].map(workloadOf),
    instances: all.map(instanceOf),
    edges: all.map((one) => ({ kind: 'runs-on', from: refOf(one), to: { kind: 'node', id: one.host.name } })),
    identities: all.map(identityOf),
    conditions: all.flatMap(crashLoopOf),
  };
}

function workloadOf([id, members]: [string, UnitOnHost[]]): Workload {
  const role = members.find(({ settings }) => settings.role)?.settings.role ?? 'worker';
  return { id, role, desired: members.length, version: null, previousVersion: null, labels: {} };
}

function instanceOf(hostUnit: UnitOnHost): Instance {
  const { host, name, settings, unit } = hostUnit;
  const state =
    unit !== undefined && host.isReachable ? unitStateOf(unit) : ({ state: 'unknown', ready: null } as const);
  // systemd stops every unit while the host shuts down. Report such units as unknown rather than stopped.
  const isRebooting = host.system?.state === 'stopping' && state.state !== 'running';
  const { id } = refOf(hostUnit);
  return {
    id,
    name: id,
    workloadId: unitWorkloadIdOf(settings),
    nodeId: host.name,
    ...(isRebooting ? { state: 'unknown', ready: null } : state),
    pinned: true,
    // `generation` changes when an instance is replaced, which never happens to a unit. Restarts show in `startedAtMs`.
    generation: name,
    startedAtMs: unit?.reading.startedAtMs ?? null,
    restarts: unit?.reading.restarts ?? 0,
    exits: unit?.exits ?? [],
    networkAttached: true,
    cpuLimitCores: unit?.reading.cpuLimitCores ?? null,
    memoryLimitBytes: unit?.reading.memoryLimitBytes ?? null,
    version: null,
    labels: { ...settings.labels, unit: name },
  };
}

function identityOf(hostUnit: UnitOnHost): EntityIdentity {
  const { host, name, settings, processes, addresses } = hostUnit;
  // Ignore a loopback SSH address with a port other than 22. It is probably a tunnel, and does not identify the host.
  const isForwarded = (one: string) => /^(localhost$|127\.|::1$)/.test(one) && (host.port ?? 22) !== 22;
  const machine = [host.name, host.address, host.system?.hostName ?? '', ...addresses];
  return {
    entity: refOf(hostUnit),
    attributes: {},
    profile: {
      memberIds: settings.member?.split(',') ?? [],
      addresses: [],
      hostNames: [],
      machine: [...new Set(machine.filter((one) => one !== '' && !isForwarded(one)))],
      usesHostNetwork: true,
      published: [],
      ports: processes.ports,
      programs: [name.replace(/@.*|\.service$/, ''), ...processes.programs],
      mayKeepData: settings.role === undefined,
    },
  };
}

function crashLoopOf(hostUnit: UnitOnHost): Condition[] {
  const { host, name, unit } = hostUnit;
  if (unit === undefined || !host.isReachable || !isUnitCrashLooping(unit)) return [];
  const entity = refOf(hostUnit);
  const exitCode = unit.exits.at(-1)?.code ?? '?';
  const summaryTemplate = phrase('systemd has restarted {0} on {1} {2} times; last exit code {3}');
  return [
    {
      type: unitCrashLoopType.id,
      key: `${unitCrashLoopType.id}/${entity.id}`,
      entity,
      explains: [],
      object: { kind: 'Unit', namespace: host.name, name },
      reason: 'auto-restart',
      summary: templated(summaryTemplate, name, host.name, unit.reading.restarts, exitCode),
      evidence: [],
      fix: { text: templated(phrase('Read its journal on the host')), command: ['journalctl', '-e', '-u', name] },
      confidence: 0.95,
    },
  ];
}
