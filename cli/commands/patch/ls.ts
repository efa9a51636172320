import type { Config } from '../../../config/config.ts';
import { inLinesOfNames } from '../../../model/cluster/host-services.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { phrase, t } from '../../../model/messages/language.ts';
import type { HostPackages, PackageReport, PendingUpdate } from '../../../model/patching/patch.ts';
import {
  describeReleaseLock,
  describeVulnerabilityFeed,
  isVulnerabilityFeedHealthy,
} from '../../../model/patching/patch-text.ts';
import { escapeForDisplay, percentText } from '../../../model/text.ts';
import { loadConfig } from '../../config-file.ts';
import { getFromDaemon, noDaemonError, responseBodyOrThrow } from '../../daemon-client.ts';
import { CliError, type CliIo, type CliOptions, exitCodes, printResult, usageError } from '../../io.ts';
import { tableTextWithSelectedColumns } from '../../table.ts';

type Row = PendingUpdate & { readonly host: string };

/** `homeostat patch ls`. Exit code 8 if the list may be incomplete. */
export async function listPatches(io: CliIo, _: readonly string[], options: CliOptions): Promise<number> {
  const report = await reportOf(io, loadConfig(io), options);
  const rows = report.hosts
    .flatMap(({ nodeId, updates }) => updates.map((one) => ({ ...one, host: nodeId })))
    .sort((a, b) => b.priority - a.priority || a.package.localeCompare(b.package) || a.host.localeCompare(b.host));
  const gaps = gapsOf(report);
  const feeds = [...new Map(report.hosts.flatMap((one) => one.feeds).map((one) => [one.source, one])).values()];
  const feedLines = (shown: typeof feeds) => shown.map((one) => describeVulnerabilityFeed(one, io.nowMs()));
  const patches = rows.map(({ host, package: name, installed, candidate, security, urgency, needsReboot }) => {
    return { host, package: name, installed, candidate, security, urgency, needsReboot };
  });
  printResult(io, { patches }, () => {
    const none = gaps.length === 0 ? t`No updates are pending.` : t`No pending update is known.`;
    const unranked = t`No vulnerability feeds are configured, so urgency comes only from the distribution’s security repository or advisories.`;
    const notes = [...report.hosts.flatMap(hostNotes), ...(feeds.length > 0 ? feedLines(feeds) : [unranked]), ...gaps];
    return [
      rows.length === 0 ? none : tableTextWithSelectedColumns(io, head, rows.map(cells)),
      '',
      ...notes.map(escaped),
    ].join('\n');
  });
  if (io.json)
    for (const line of [...feedLines(feeds.filter((one) => !isVulnerabilityFeedHealthy(one))), ...gaps])
      io.log(escaped(line));
  return gaps.length === 0 ? exitCodes.done : exitCodes.findings;
}

const escaped = (line: string) => escapeForDisplay(line, 600);

/**
 * Reads packages directly from the hosts, for current data. Without the SSH key, falls back to the daemon's inventory.
 */
async function reportOf(io: CliIo, config: Config, { cached, refresh }: CliOptions): Promise<PackageReport> {
  if (cached && refresh) throw usageError('--cached', t`--cached and --refresh exclude each other`);
  const direct = cached
    ? { hosts: [], unread: [] }
    : await (await import('../../../daemon/read-packages.ts'))
        .readPendingPackageUpdates(config, await io.loadIntegrations(), refresh === true)
        .catch(failed);
  if (direct === null)
    throw usageError(
      config.file,
      t`no integration lists packages`,
      t`add \`packages: {}\` to an integration of kind hosts`,
    );
  if (direct.hosts.length > 0 || refresh) return direct;
  const answer = await getFromDaemon(config, '/v1/inventory');
  if (answer === null && cached) throw noDaemonError(config);
  if (answer === null) return direct;
  const { hostPackages: hosts = [], nodes } = responseBodyOrThrow(answer) as Inventory;
  if (hosts.length === 0 && !cached) return direct;
  const unknown = nodes.filter(({ id, state }) => state === 'unknown' && !hosts.some(({ nodeId }) => nodeId === id));
  const unread = unknown.map(({ id }) => ({ nodeId: id, why: t`the agent has not read this host’s package lists` }));
  if (hosts.length + unread.length > 0) return { hosts, unread };
  return failed(new Error(t`the agent has not read the packages of any host yet`));
}

function failed({ message }: Error): never {
  const hint = t`homeostat doctor checks the hosts`;
  throw new CliError(exitCodes.failed, { code: 'PACKAGES_UNREADABLE', message, where: 'patch ls', hint });
}

const head = [
  phrase('HOST'),
  phrase('PACKAGE'),
  phrase('INSTALLED'),
  phrase('CANDIDATE'),
  phrase('URGENCY'),
  phrase('RESTARTS'),
  phrase('NOTES'),
];

function cells({ host, package: name, installed, candidate, urgency, needsReboot, units, ...rest }: Row): string[] {
  const { held, security, cves, epss } = rest;
  const notes = [
    held && t`held`,
    security && t`security`,
    cves.length > 0 && `${cves[0]}${cves.length > 1 ? ' ...' : ''}`,
    epss !== null && `EPSS ${percentText(epss)}`,
  ];
  const restarts = needsReboot ? t`reboot` : units.join(', ');
  return [host, name, installed, candidate, urgency, restarts || '-', notes.filter(Boolean).join(', ') || '-'].map(
    escaped,
  );
}

function hostNotes({ nodeId, isRebootDue, staleUnits, staleProcesses = [], interrupted = [] }: HostPackages): string[] {
  return [
    ...(isRebootDue ? [t`${nodeId}: a reboot is due`] : []),
    ...inLinesOfNames([...staleUnits, ...staleProcesses]).map(
      (names) => t`${nodeId}: still running outdated binaries or libraries: ${names.join(', ')}`,
    ),
    ...(interrupted.length > 0 ? [t`${nodeId}: an installation was interrupted: ${interrupted.join(', ')}`] : []),
  ];
}

function gapsOf({ hosts, unread }: PackageReport): string[] {
  return [
    ...unread.map(({ nodeId, why }) => t`${nodeId}: its updates are unknown: ${why}`),
    ...hosts.flatMap(({ nodeId, releaseLock }) =>
      releaseLock ? t`${nodeId}: updates may be missing: ${describeReleaseLock(releaseLock)}` : [],
    ),
    ...hosts.flatMap(({ nodeId, refreshError }) =>
      refreshError === null ? [] : t`${nodeId}: updates may be missing: ${refreshError}`,
    ),
  ];
}
