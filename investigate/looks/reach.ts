import { BlockList, isIP } from 'node:net';
import type { LookFinding } from '../../model/investigation/look.ts';
import { phrase } from '../../model/messages/language.ts';
import { templated } from '../../model/statement.ts';
import { isLocal, type Look, type LookTarget, optionalStep } from './look-target.ts';
import { type Endpoint, endpointKey, resolveNames, tryConnections } from './network-checks.ts';
import { outsideIdOf, type SettingAddress, settingAddressesOf } from './setting-addresses.ts';

/** An address that the instance is expected to call. */
interface Destination {
  /** A workload, the instance itself, or an outside service. */
  readonly id: string;
  readonly isOutside: boolean;
  readonly label: string;
  readonly host: string | undefined;
  readonly port: number | undefined;
  /** From the inventory. */
  readonly address?: string | undefined;
  /** Set if no setting names the port. */
  readonly otherPorts?: readonly number[] | undefined;
}

interface Check {
  readonly text: string;
  readonly failed?: 'DNS' | 'TCP';
}

const destinationsMax = 16;
const otherPortsMax = 8;

/** Link-local addresses and the metadata services of clouds are never contacted, whatever a setting says. */
const forbidden = new BlockList();
forbidden.addSubnet('169.254.0.0', 16);
forbidden.addAddress('100.100.100.200');
forbidden.addSubnet('fe80::', 10, 'ipv6');
forbidden.addSubnet('fd00:ec2::', 32, 'ipv6');

/** With the host's network, `localhost` is the host and not the instance. */
const watchedIdAt = (target: LookTarget, host: string): string | undefined =>
  isLocal(host) && !target.usesHostNetwork ? target.id : target.workloadAt(host);

/** The addresses in the settings, and then the known dependencies that no variable names. Watched ones come first. */
function destinationsOf(target: LookTarget, addresses: readonly SettingAddress[]): Destination[] {
  const inSettings = addresses.map((setting): Destination => {
    const { variable, host } = setting;
    const id = watchedIdAt(target, host);
    if (id === undefined) {
      const outsideId = outsideIdOf(setting);
      return { id: outsideId, isOutside: true, label: `${outsideId} (${variable})`, host, port: setting.port };
    }
    const name = `${isIP(host) && !isLocal(host) ? id : host}${setting.port ? `:${setting.port}` : ''}`;
    const declared = setting.port ? undefined : target.dependencies.find((dependency) => dependency.id === id);
    const label = `${name} (${id === target.id ? 'itself' : id}, ${variable})`;
    return {
      id,
      isOutside: false,
      label,
      host,
      port: setting.port ?? declared?.port,
      address: declared?.address,
      otherPorts: declared?.otherPorts,
    };
  });
  const others = target.dependencies
    .filter(({ id }) => !inSettings.some((named) => named.id === id))
    .map(({ id, hostName, address, port, otherPorts }): Destination => {
      return {
        id,
        isOutside: false,
        label: port ? `${id} on port ${port}` : id,
        host: hostName,
        port,
        address,
        otherPorts,
      };
    });
  return [...inSettings, ...others].sort((a, b) => Number(a.isOutside) - Number(b.isOutside));
}

/** Where to connect to, or why no connection is tried. */
function endpointOf(target: LookTarget, { host = '', address, port }: Destination, resolved?: readonly string[]) {
  const mayLeave = target.allowed.includes('outside');
  const found = isIP(host) ? [host] : (resolved ?? []);
  const chosen = address ?? found.find((one) => mayLeave || watchedIdAt(target, one) !== undefined);
  if (port === undefined) return 'no port is declared';
  if (chosen === undefined) return found.length > 0 ? 'it resolves to an unwatched address' : 'no address is known';
  if (!isIP(chosen) || forbidden.check(chosen, isIP(chosen) === 6 ? 'ipv6' : 'ipv4'))
    return 'it is a link-local or metadata address';
  return { address: chosen, port } satisfies Endpoint;
}

function checkOf(
  label: string,
  resolved: readonly string[] | undefined,
  endpoint: Endpoint | string,
  connections: ReadonlyMap<string, string | null> | undefined,
): Check {
  if (resolved?.length === 0) return { text: `cannot reach ${label}: the name does not resolve`, failed: 'DNS' };
  const why = typeof endpoint === 'string' ? undefined : connections?.get(endpointKey(endpoint));
  if (why === null) return { text: `can reach ${label}` };
  if (why !== undefined) return { text: `cannot reach ${label}: ${why}`, failed: 'TCP' };
  const skipped = typeof endpoint === 'string' ? endpoint : 'the check did not work';
  return { text: `${resolved ? 'can resolve' : 'did not try'} ${label}; TCP was not tested, as ${skipped}` };
}

/** Another exposed port that answers, if the guessed one does not. The destination is then no fault. */
async function openPortOf(target: LookTarget, { otherPorts = [] }: Destination, endpoint: Endpoint | string) {
  if (typeof endpoint === 'string') return undefined;
  const others = otherPorts.slice(0, otherPortsMax).map((port) => ({ ...endpoint, port }));
  const { value } = await optionalStep(tryConnections(target, others));
  return others.find((one) => value?.get(endpointKey(one)) === null)?.port;
}

/** Resolves each name and opens a TCP connection. Without `outside`, it contacts only what the agent watches. */
export const lookAtReach: Look = async (target) => {
  const settings = await optionalStep(settingAddressesOf(target));
  const all = destinationsOf(target, settings.value?.addresses ?? []);
  const { tried = [], withheld = [] } = Object.groupBy(all.slice(0, destinationsMax), ({ isOutside }) =>
    isOutside && !target.allowed.includes('outside') ? 'withheld' : 'tried',
  );
  const hosts = tried.flatMap(({ host }) => host ?? []);
  const names = await optionalStep(resolveNames(target, hosts));
  const planned = tried.map((destination) => {
    const resolved = names.value?.get(destination.host ?? '');
    return { ...destination, resolved, endpoint: endpointOf(target, destination, resolved) };
  });
  const endpoints = planned.flatMap(({ endpoint }) => (typeof endpoint === 'string' ? [] : endpoint));
  const connections = await optionalStep(tryConnections(target, endpoints));
  const problem = [...new Set([settings, names, connections].flatMap((step) => step.problem ?? []))].join('; ');
  if (settings.problem && !names.value?.size && !connections.value?.size) throw new Error(problem);
  const checks = await Promise.all(
    planned.map(async (destination): Promise<Check & { readonly id: string }> => {
      const { id, label, resolved, endpoint } = destination;
      const check = checkOf(label, resolved, endpoint, connections.value);
      const port = check.failed === 'TCP' ? await openPortOf(target, destination, endpoint) : undefined;
      return port === undefined ? { id, ...check } : { id, text: `can reach ${id} on port ${port}; ${check.text}` };
    }),
  );
  checks.sort((a, b) => Number(!a.failed) - Number(!b.failed));
  const lines = [
    ...checks.map(({ text }) => text),
    ...withheld.map(({ label }) => `did not try ${label}, as \`looks\` does not list \`outside\``),
    ...(settings.value?.unclear ?? []).map((name) => `did not read ${name}, as its host may be part of a password`),
    ...(all.length > destinationsMax ? [`did not try ${all.length - destinationsMax} more addresses`] : []),
  ];
  return {
    lines: lines.length > 0 ? lines : ['its variables name no address, and it has no known dependency'],
    findings: checks.flatMap(({ id, failed }): LookFinding[] =>
      failed && id !== target.id
        ? [{ cause: 'no-route', summary: templated(phrase('{0} from {1} to {2} fails'), failed, target.id, id) }]
        : [],
    ),
    ...(problem && { problem }),
  };
};
