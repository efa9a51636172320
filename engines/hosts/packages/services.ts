import {
  type HostService,
  hostServiceKinds,
  hostServiceStates,
  type SpaceShortage,
  serviceNamePattern,
  serviceRestartRules,
} from '../../../model/cluster/host-services.ts';
import type { HostPackages } from '../../../model/patching/patch.ts';

/* Parses the output of host/services.sh. */

type Rows = (kind: string) => string[][];

/** Read with every status. */
export interface ServiceStatus {
  /** Absent if the forced command is too old to report them, and null if systemd did not answer. */
  readonly services?: readonly Omit<HostService, 'packages'>[] | null;
  readonly shortages: readonly SpaceShortage[];
}

/** Read with every listing. */
export interface ReplacedCode {
  /** The run in which each service was found on replaced code. */
  readonly staleRuns: ReadonlyMap<string, string>;
  /** The run of every service at the time of the listing. */
  readonly runs: ReadonlyMap<string, string>;
  readonly staleProcesses: readonly string[];
  readonly packagesOf: ReadonlyMap<string, readonly string[]>;
  readonly hasNewKernel: boolean;
}

/** A service in a crash loop is up most of the time, so it counts as restarting until it has run this long. */
const settledMs = 15_000;
const recycledMs = 3_600_000;
const isJudgedUnitName = (name: string) => serviceNamePattern.test(name.replace(/\.(socket|mount)$/, '.service'));
const count = (text = '') => (/^\d{1,15}$/.test(text) ? Number(text) : 0);

/** @param nowMs by the host's clock */
export function parseServiceStatus(rows: Rows, nowMs: number): ServiceStatus {
  const shortages = rows('short').map(([folder = '', free, needed]) => ({
    folder,
    freeBytes: count(free) * 1_024,
    neededBytes: count(needed) * 1_024,
  }));
  const [[result] = []] = rows('services');
  if (result === undefined) return { shortages };
  return {
    shortages,
    services: result === 'read' ? rows('service').flatMap((row) => serviceOf(row, nowMs) ?? []) : null,
  };
}

function serviceOf(row: readonly string[], nowMs: number): Omit<HostService, 'packages'> | null {
  const [name = '', stateText, kindText, restarts, started = '', run = '', atBoot, rule, names = ''] = row;
  const aliases = names.split(' ').filter((alias) => alias !== name && isJudgedUnitName(alias));
  const state = hostServiceStates.find((one) => one === stateText);
  const kind = hostServiceKinds.find((one) => one === kindText);
  if (!isJudgedUnitName(name) || state === undefined || kind === undefined) return null;
  const sinceRestartMs = count(restarts) > 0 ? Math.abs(nowMs - Date.parse(started.slice('Mon '.length))) : Infinity;
  return {
    name,
    ...(aliases.length > 0 && { aliases: aliases.slice(-10) }),
    state: state === 'running' && sinceRestartMs < settledMs ? 'restarting' : state,
    kind,
    restarts: count(restarts),
    isRecycled: sinceRestartMs < recycledMs,
    run: run.slice(0, 32),
    startsAtBoot: atBoot === '1',
    restartRule: serviceRestartRules.find((one) => one === rule) ?? 'forbidden',
  };
}

export function parseReplacedCode(rows: Rows): ReplacedCode {
  const stale = new Set(rows('stale-service').flat());
  const uses = Map.groupBy(rows('service-uses'), ([name = '']) => name);
  const services = parseServiceStatus(rows, 0).services ?? [];
  return {
    staleRuns: new Map(services.filter(({ name }) => stale.has(name)).map(({ name, run }) => [name, run])),
    runs: new Map(services.map(({ name, run }) => [name, run])),
    staleProcesses: rows('stale-process').flat().filter(Boolean).slice(0, 50),
    packagesOf: new Map([...uses].map(([name, all]) => [name, all.map(([, used = '']) => used)])),
    hasNewKernel: rows('reboot').flat().includes('kernel'),
  };
}

/** The services that have not restarted since the listing found them on replaced code. */
export function staleServicesOf({ services }: ServiceStatus, { staleRuns }: ReplacedCode): string[] {
  return (services ?? [])
    .filter(({ name, run, state }) => state !== 'failed' && staleRuns.get(name) === run)
    .map(({ name }) => name);
}

/** @param staleUnits the stale ones among the listed units, which every version of the forced command reports */
export function serviceFactsOf(
  status: ServiceStatus,
  code: ReplacedCode,
  staleUnits: readonly string[],
): Pick<HostPackages, 'services' | 'shortages' | 'staleUnits' | 'staleProcesses' | 'hasNewKernel'> {
  const { services, shortages } = status;
  const { staleProcesses, hasNewKernel, packagesOf, runs } = code;
  // The next listing takes a while, and until then a restarted unit would be reported as left undone.
  const hasRestarted = (unit: string) =>
    services?.some(({ name, run }) => name === unit && (runs.get(name) ?? run) !== run);
  return {
    ...(services !== undefined && {
      services: services?.map((one) => ({ ...one, packages: packagesOf.get(one.name) ?? [] })) ?? null,
    }),
    staleUnits: [...new Set([...staleUnits.filter((unit) => !hasRestarted(unit)), ...staleServicesOf(status, code)])],
    shortages,
    staleProcesses,
    hasNewKernel,
  };
}
