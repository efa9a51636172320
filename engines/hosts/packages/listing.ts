import { t } from '../../../model/messages/language.ts';
import {
  type HostPackages,
  type PackageJob,
  type PackageVersion,
  packageNamePattern,
  packageVersionPattern,
} from '../../../model/patching/patch.ts';
import { distroReleaseOf } from './feeds/osv.ts';
import { parseSeverityRating, type VulnerabilitySeverity } from './feeds/severity.ts';
import { parseReplacedCode, parseServiceStatus, type ReplacedCode, type ServiceStatus } from './services.ts';
import { compareDpkg, compareRpm } from './version-order.ts';

/* Parses the output of host/common.sh: one record per line, with tab-separated fields. */

export interface PackageStatus {
  /** Changes whenever the package listing would change. */
  readonly stamp: string;
  /** Changes when a watched unit restarts. */
  readonly unitsStamp: string;
  /** Time since the last refresh attempt, by the host's clock; null if there was none. */
  readonly sinceRefreshMs: number | null;
  /** Time of the last successful refresh, by the host's clock. */
  readonly refreshedAtMs: number | null;
  readonly refreshError: string | null;
  readonly running: ServiceStatus;
}

export interface HostPackageJob extends PackageJob {
  readonly hasChanged: boolean;
}

/** An update as the host reports it, before ranking. */
export interface UnrankedPackageUpdate {
  readonly package: string;
  readonly installed: string;
  readonly candidate: string;
  readonly source: { readonly package: string; readonly installed: string; readonly candidate: string };
  readonly held: boolean;
  /** True if a version that the update passes or reaches is in a security repository or advisory. */
  readonly security: boolean;
  readonly advisories: readonly { readonly id: string; readonly severity: VulnerabilitySeverity | null }[];
  readonly units: readonly string[];
}

export interface PackageListing {
  readonly status: PackageStatus;
  readonly manager: 'apt' | 'dnf';
  readonly bootId: string;
  /** Distribution release, such as `debian 12`. */
  readonly release: string;
  /** Why the package manager could not list the updates. */
  readonly error: string | null;
  readonly updates: readonly UnrankedPackageUpdate[];
  readonly installed: readonly PackageVersion[];
  readonly fetched: readonly PackageVersion[];
  readonly interrupted: readonly string[];
  readonly staleUnits: readonly string[];
  readonly replaced: ReplacedCode;
  readonly isRebootDue: boolean;
  readonly job: HostPackageJob | null;
  readonly caveats: Pick<HostPackages, 'irreversible' | 'otherUpdaters' | 'releaseLock'>;
  /** Versions that were rolled back, and that something else has installed again. */
  readonly reinstalled: readonly PackageVersion[];
}

type Rows = (kind: string) => string[][];

function rowsOf(lines: readonly string[]): Rows {
  const all = Map.groupBy(
    lines.map((line) => line.split('\t').map((field) => field.slice(0, 1_000).trim())),
    ([kind]) => kind,
  );
  return (kind) => all.get(kind)?.map((row) => row.slice(1)) ?? [];
}

const unexpected = (lines: readonly string[]) =>
  new Error(t`its packages cannot be read: ${lines.at(-1)?.slice(0, 300) ?? ''}`);

/** @throws Error */
export function parsePackageStatus(lines: readonly string[]): PackageStatus {
  const rows = rowsOf(lines);
  const [[stamp, unitsStamp = ''] = []] = rows('stamp');
  const [[now, tried, refreshed, error] = []] = rows('refresh');
  const ms = (text = '') => (/^\d{1,11}$/.test(text) ? Number(text) * 1_000 : null);
  const [nowMs, triedAtMs] = [ms(now), ms(tried)];
  if (stamp === undefined || nowMs === null) throw unexpected(lines);
  // If the last attempt appears to be in the future, the host's clock was set back. Treat it as no attempt, so that the
  // refresh is not postponed.
  const sinceRefreshMs = triedAtMs === null || triedAtMs > nowMs + 1_000 ? null : nowMs - triedAtMs;
  return {
    stamp,
    unitsStamp,
    sinceRefreshMs,
    refreshedAtMs: ms(refreshed),
    refreshError: error || null,
    running: parseServiceStatus(rows, nowMs),
  };
}

const failures = ['locked', 'mirror-unreachable', 'not-available', 'broken'] as const;

export function parsePackageJob(lines: readonly string[]): HostPackageJob | null {
  const [[actionId, operation, state, failure, changed, detail = ''] = []] = rowsOf(lines)('job');
  if (!actionId || (operation !== 'fetch' && operation !== 'install')) return null;
  if (state !== 'running' && state !== 'succeeded' && state !== 'failed') return null;
  const known = failures.find((one) => one === failure) ?? 'other';
  return {
    actionId,
    operation,
    state,
    failure: state === 'failed' ? known : null,
    detail,
    hasChanged: changed !== 'no',
  };
}

const isValidPackage = (name = '', ...versions: (string | undefined)[]) =>
  packageNamePattern.test(name) && versions.every((one) => packageVersionPattern.test(one ?? ''));

/**
 * Returns a function that finds the dnf security advisories that an update resolves. An advisory is resolved if the
 * update is at least the fixed version that it names, such as `shop-1.1-1.noarch`.
 */
function advisoriesOf(rows: Rows): (name: string, candidate: string) => UnrankedPackageUpdate['advisories'] {
  const all = rows('advisory').map(([id = '', rating = '', build = '']) => {
    const [, name, fixed = ''] = /^(.+)-([^-]+-[^-]+)\.\w+$/.exec(build) ?? [];
    return { name, fixed, id, severity: parseSeverityRating(rating.split('/')[0]!) };
  });
  const byName = Map.groupBy(all, ({ name }) => name);
  return (name, candidate) => byName.get(name)?.filter(({ fixed }) => compareRpm(fixed, candidate) <= 0) ?? [];
}

function updatesOf(rows: Rows): UnrankedPackageUpdate[] {
  const byName = (kind: string) => new Map(rows(kind).map(([name, ...rest]) => [name, rest]));
  const [free, sources, candidateSources] = [byName('free'), byName('source'), byName('candidate-source')];
  const users = Map.groupBy(rows('uses'), ([, name]) => name);
  const securityVersions = Map.groupBy(rows('security-version'), ([name]) => name);
  const advisoriesFor = advisoriesOf(rows);
  return [...byName('update')].flatMap(([name = '', [installed = '', candidate = '', origins = '']]) => {
    if (!isValidPackage(name, installed, candidate) || installed === candidate) return [];
    const bare = name.split(':')[0]!;
    const [source, sourceVersion] = sources.get(name) ?? [];
    const advisories = advisoriesFor(bare, candidate);
    const passesFix = (securityVersions.get(name) ?? []).some(
      ([, version = '']) => compareDpkg(installed, version) < 0 && compareDpkg(version, candidate) <= 0,
    );
    return {
      package: name,
      installed,
      candidate,
      source: {
        package: source || bare,
        installed: sourceVersion || installed,
        candidate: candidateSources.get(bare)?.[0] || candidate,
      },
      held: !free.has(name),
      security: /security/i.test(origins) || passesFix || advisories.length > 0,
      advisories,
      units: users.get(name)?.map(([unit]) => unit!) ?? [],
    };
  });
}

function fetchedOf(rows: Rows): PackageVersion[] {
  const incomplete = new Set(rows('incomplete').flat());
  return rows('files').flatMap(([file = '']) => {
    const stem = file.replace(/\.(deb|rpm)$/, '');
    const [name = '', version = ''] = stem.split('@');
    return isValidPackage(name, version) && !incomplete.has(stem) ? { package: name, version } : [];
  });
}

function caveatsOf(rows: Rows): PackageListing['caveats'] {
  const [[release, setting = ''] = []] = rows('release-lock');
  return {
    irreversible: rows('no-rollback').flat(),
    otherUpdaters: rows('updater').flat(),
    ...(release && { releaseLock: { release, setting } }),
  };
}

/**
 * Parses a host's package listing.
 * @throws Error if the output is truncated, which could otherwise look like a host with no updates
 */
export function parsePackageListing(lines: readonly string[]): PackageListing {
  const rows = rowsOf(lines);
  const [[manager, bootId = '', id = '', version = ''] = []] = rows('host');
  if (lines.at(-1) !== 'end' || (manager !== 'apt' && manager !== 'dnf')) throw unexpected(lines);
  const updates = updatesOf(rows);
  const installed = new Map(rows('installed').map(([name = '', at = '']) => [name, at]));
  for (const update of updates) installed.set(update.package, update.installed);
  return {
    status: parsePackageStatus(lines),
    manager,
    bootId,
    release: distroReleaseOf(id, version),
    error: rows('error')[0]?.[0] ?? null,
    updates,
    installed: [...installed].flatMap(([name, at]) => (isValidPackage(name, at) ? { package: name, version: at } : [])),
    fetched: fetchedOf(rows),
    interrupted: rows('broken').flat().filter(Boolean),
    staleUnits: rows('stale').flat().filter(Boolean),
    replaced: parseReplacedCode(rows),
    isRebootDue: rows('reboot').length > 0,
    job: parsePackageJob(lines),
    caveats: caveatsOf(rows),
    reinstalled: rows('returned').flatMap(([name = '', at = '', left = '']) =>
      (manager === 'apt' ? compareDpkg : compareRpm)(at, left) > 0 ? { package: name, version: at } : [],
    ),
  };
}
