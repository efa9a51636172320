import { z } from 'zod';
import type { VersionComparator } from '../version-order.ts';
import { parseSeverityRating, type VulnerabilitySeverity } from './severity.ts';

const ratings = z.array(z.object({ type: z.string(), score: z.string() })).nullish();
const texts = z.array(z.string()).nullish();
const rated = z.object({ urgency: z.string(), ubuntu_priority: z.string(), severity: z.string() }).partial();
const event = z.object({ introduced: z.string(), fixed: z.string(), last_affected: z.string() }).partial();

const recordSchema = z.object({
  id: z.string(),
  modified: z.string().optional(),
  withdrawn: z.string().nullish(),
  summary: z.string().optional(),
  aliases: texts,
  upstream: texts,
  related: texts,
  references: z.array(z.object({ url: z.string() })).catch([]),
  severity: ratings,
  database_specific: rated.catch({}),
  affected: z
    .array(
      z.object({
        package: z.object({ ecosystem: z.string(), name: z.string() }).optional(),
        severity: ratings,
        ecosystem_specific: rated.catch({}),
        ranges: z.array(z.object({ type: z.string(), events: z.array(event) })).nullish(),
      }),
    )
    .nullish(),
});
type OsvRecord = z.output<typeof recordSchema>;
type Affected = NonNullable<OsvRecord['affected']>[number];
type Event = z.output<typeof event>;

/** One OSV record's data for one package in one distribution release. */
export interface Vulnerability {
  /** CVE ids, or the record's own id if it lists none. */
  readonly ids: readonly string[];
  readonly severity: VulnerabilitySeverity | null;
  readonly ranges: readonly (readonly Event[])[];
}

/** Vulnerabilities by `release/package`. */
export type OsvIndex = Map<string, Vulnerability[]>;

/** Maps OSV's distribution names to `ID` in os-release. */
const distributions: Readonly<Record<string, string>> = {
  Debian: 'debian',
  Ubuntu: 'ubuntu',
  'Red Hat': 'rhel',
  AlmaLinux: 'almalinux',
  'Rocky Linux': 'rocky',
  openEuler: 'openeuler',
  Mageia: 'mageia',
  'Azure Linux': 'azurelinux',
};

/**
 * Builds a release key such as `debian 12`, `ubuntu 22.04` or `rhel 9`. The minor version is dropped, except where it is
 * part of a date or names a release with packages of its own.
 */
export function distroReleaseOf(id: string, version: string): string {
  const name = id.toLowerCase().replace(/^sle(d|s_sap|_hpc)$/, 'sles');
  if (name === 'opensuse-tumbleweed') return name;
  const [, major = '', minor = '0'] = /(\d+)(?:(?:\.| SP)(\d+))?/.exec(version) ?? [];
  return ['ubuntu', 'openeuler', 'sles', 'opensuse-leap'].includes(name)
    ? `${name} ${major}.${minor}`
    : `${name} ${major}`;
}

/** SUSE names a product, such as `SUSE:Linux Enterprise Module for Python 3 15 SP6`. */
const suseProducts: readonly (readonly [RegExp, string])[] = [
  [/^SUSE:Linux Enterprise (?!Micro|Real Time|Live Patching).* (\d\d(?: SP\d+|\.\d+)?)(?:-.*)?$/, 'sles'],
  [/^openSUSE:Leap (\d+\.\d+)/, 'opensuse-leap'],
  [/^openSUSE:Tumbleweed$/, 'opensuse-tumbleweed'],
];

/** Bug-fix and enhancement advisories (ALBA, RLEA, RHBA, MGAA), and SUSE's recommended, optional and feature updates. */
const ordinaryAdvisory = /^([A-Z]{2}[BE]A|MGAA|(open)?SUSE-[ROF]U)-/;

/**
 * Maps an OSV ecosystem to a release key. Null for unsupported ecosystems, and for variants with their own package
 * versions, such as FIPS and EUS.
 */
function releaseOfEcosystem(ecosystem: string): string | null {
  const [product, id] = suseProducts.find(([pattern]) => pattern.test(ecosystem)) ?? [];
  if (product && id) return distroReleaseOf(id, product.exec(ecosystem)![1] ?? '');
  const [name = '', ...rest] = ecosystem.split(':');
  if (!Object.hasOwn(distributions, name) || /FIPS|Realtime|Nvidia/i.test(ecosystem)) return null;
  if (name === 'Red Hat' && rest[0] !== 'enterprise_linux') return null;
  return distroReleaseOf(distributions[name]!, rest.join(':'));
}

/** The distribution's rating takes precedence over CVSS, because it accounts for how the package is built. */
function severityIn(record: OsvRecord, { ecosystem_specific: own, severity }: Affected): VulnerabilitySeverity | null {
  const scores = [...(severity ?? []), ...(record.severity ?? [])];
  const candidates = [
    own.urgency,
    own.ubuntu_priority,
    own.severity,
    scores.find(({ type }) => type === 'Ubuntu')?.score,
    record.database_specific.severity,
    /^(\w+): /.exec(record.summary ?? '')?.[1],
    // Red Hat gives its rating only as a link.
    ...record.references.map(({ url }) => /\/security\/updates\/classification\/?#(\w+)$/.exec(url)?.[1]),
  ];
  // An advisory may have a score for each of its CVEs.
  const scored = scores.map(({ score }) => parseSeverityRating(score));
  const highest = (['high', 'medium', 'low'] as const).find((one) => scored.includes(one));
  return candidates.map((one) => parseSeverityRating(one ?? '')).find((one) => one !== null) ?? highest ?? null;
}

/**
 * Adds an OSV record to the index. Skips vulnerabilities without a fix, since no update removes them, and
 * bug-fix advisories that name no CVE.
 * @returns the record's modification time, or 0 if it has none; null if the input is not an OSV record
 */
export function addOsvRecord(index: OsvIndex, json: unknown): number | null {
  const { data: record } = recordSchema.safeParse(json);
  if (record === undefined) return null;
  const cvesIn = (...names: string[]) => [...new Set(names.join(' ').match(/CVE-\d{4}-\d{4,}/g))];
  const own = cvesIn(record.id, ...(record.aliases ?? []), ...(record.upstream ?? []));
  // Older advisories list the CVEs that they fix under `related`, or only link to them.
  const related = own.length > 0 ? own : cvesIn(...(record.related ?? []));
  const cves = related.length > 0 ? related : cvesIn(...record.references.map(({ url }) => url));
  const isSecurity = cves.length > 0 || !ordinaryAdvisory.test(record.id);
  for (const affected of record.withdrawn || !isSecurity ? [] : (record.affected ?? [])) {
    const release = releaseOfEcosystem(affected.package?.ecosystem ?? '');
    const ranges = (affected.ranges ?? []).filter(({ type }) => type === 'ECOSYSTEM').map(({ events }) => events);
    if (release === null || !ranges.flat().some((one) => one.fixed ?? one.last_affected)) continue;
    const key = `${release}/${affected.package!.name}`;
    const list = index.get(key) ?? [];
    list.push({ ids: cves.length > 0 ? cves : [record.id], severity: severityIn(record, affected), ranges });
    index.set(key, list);
  }
  return Date.parse(record.modified ?? '') || 0;
}

export function isVersionAffected({ ranges }: Vulnerability, version: string, compare: VersionComparator): boolean {
  // `introduced: "0"` is before every version, `0~git1` included.
  const order = (a: string, b: string) =>
    a === '0' || b === '0' ? Number(b === '0') - Number(a === '0') : compare(a, b);
  const versionOf = (one: Event) => one.introduced ?? one.fixed ?? one.last_affected ?? '0';
  return ranges.some((events) => {
    const passed = events
      .filter((one) => Object.keys(one).length > 0)
      .filter((one) => order(versionOf(one), version) < (one.last_affected === undefined ? 1 : 0))
      .sort((a, b) => order(versionOf(a), versionOf(b)) || Number(!a.introduced) - Number(!b.introduced));
    return passed.at(-1)?.introduced !== undefined;
  });
}
