import { expect, test } from 'vitest';
import type { VulnerabilityFeedContent } from '../../../../engines/hosts/packages/feeds/read-feed.ts';
import { cvss3Score } from '../../../../engines/hosts/packages/feeds/severity.ts';
import { parsePackageListing } from '../../../../engines/hosts/packages/listing.ts';
import { rankPackageUpdate } from '../../../../engines/hosts/packages/rank.ts';
import { osvFeedOf, osvRecord, packageListingLines, packageListingOf } from './fixture.ts';

function ranked(rows: string[], feeds: VulnerabilityFeedContent[] = [], host?: string) {
  const listing = packageListingOf(rows, host);
  return listing.updates.map((one) => rankPackageUpdate(one, listing, feeds));
}

const libssl = [
  'update|libssl3|3.0.9-1+b1|3.0.11-1|Debian:12.4/stable',
  'source|libssl3|openssl|3.0.9-1',
  'free|libssl3',
];
const cve = 'CVE-2099-0001';
const openssl = (events: object[] | string, more?: object, ecosystem = 'Debian:12') =>
  osvFeedOf(osvRecord(`DEBIAN-${cve}`, ecosystem, 'openssl', events, more));
const cvss = (score: string) => ({ severity: [{ type: 'CVSS_V3', score }] });
const remoteCode = 'CVSS:3.1/AV:N/AC:L/PR:N/UI:N/S:U/C:H/I:H/A:H';

test('without feeds the security pocket decides, and what apt would not upgrade is held', () => {
  expect(ranked([...libssl, 'update|shop|1.0|1.1|Shop:stable-security'])).toMatchObject([
    { package: 'libssl3', sourcePackage: 'openssl', security: false, urgency: 'none', held: false },
    { package: 'shop', security: true, urgency: 'medium', held: true },
  ]);
});

test.each<[string, VulnerabilityFeedContent, string]>([
  ['an unrated fix', openssl('3.0.10-1'), 'medium'],
  ['a fix in the candidate itself', openssl('3.0.11-1', cvss(remoteCode)), 'high'],
  ["the distribution's rating before CVSS", openssl('3.0.11-1', { ...cvss(remoteCode), summary: 'Low: x' }), 'low'],
  ['a last affected version', openssl([{ introduced: '0' }, { last_affected: '3.0.9-1' }]), 'medium'],
  [
    'unsorted events',
    openssl([{ fixed: '3.0.10' }, { introduced: '3.0' }, { introduced: '0' }, { fixed: '1' }]),
    'medium',
  ],
  ['a fix that is installed', openssl('3.0.9-1'), 'none'],
  ['a fix after the candidate', openssl('3.0.11-1+deb12u1'), 'none'],
  ['a flaw that came later', openssl([{ introduced: '3.0.10' }, { fixed: '3.0.11-1' }]), 'none'],
  ['another release', openssl('3.0.10-1', {}, 'Debian:11'), 'none'],
  ['a withdrawn record', openssl('3.0.10-1', { withdrawn: '2026-01-01T00:00:00Z' }), 'none'],
])('OSV: %s', (_what, feed, urgency) => {
  expect(ranked(libssl, [feed])).toMatchObject([{ urgency, security: urgency !== 'none' }]);
});

test('known exploitation is critical, and likely exploitation high', () => {
  const low = openssl('3.0.10-1', { summary: 'Low: x' });
  const urgencyWith = (feed: Partial<VulnerabilityFeedContent>) =>
    ranked(libssl, [low, { publishedAtMs: 0, ...feed }])[0];
  expect(urgencyWith({ exploited: new Set([cve]) })).toMatchObject({ urgency: 'critical', cves: [cve], epss: null });
  expect(urgencyWith({ exploited: new Set(['CVE-2099-0002']) })?.urgency).toBe('low');
  expect(urgencyWith({ epss: new Map([[cve, 0.1]]) })).toMatchObject({ urgency: 'high', epss: 0.1 });
  expect(urgencyWith({ epss: new Map([[cve, 0.09]]) })?.urgency).toBe('low');
});

test('restart cost orders updates of equal urgency, and never outweighs a higher urgency', () => {
  const rows = ['libc6', 'shop', 'curl'].map((name) => `update|${name}|1|2|Debian-Security:12`);
  const all = ranked([...rows, 'update|vim|1|2|Debian:12', 'uses|shop.service|shop']);
  expect(all.toSorted((a, b) => b.priority - a.priority)).toMatchObject([
    { package: 'curl', units: [], needsReboot: false },
    { package: 'shop', units: ['shop.service'] },
    { package: 'libc6', needsReboot: true, isKernel: false },
    { package: 'vim' },
  ]);
});

test.each([
  ['debian|12', 'linux-image-amd64|6.1.76-1|6.1.85-1', 'linux-signed-amd64|6.1.76+1', 'Debian:12', 'linux', '6.1.82-1'],
  [
    'ubuntu|22.04',
    'linux-image-aws|5.15.0.91.88|5.15.0.92.89',
    'linux-meta-aws|5.15.0.91.88',
    'Ubuntu:22.04:LTS',
    'linux-aws',
    '5.15.0-92.102',
  ],
])('a kernel of %s is found under the source that builds it', (release, update, source, ecosystem, name, fixed) => {
  const rows = [`update|${update}|`, `source|${update.split('|')[0]}|${source}`];
  const feed = osvFeedOf(osvRecord('USN-1-1', ecosystem, name, fixed, { upstream: [`UBUNTU-${cve}`] }));
  expect(ranked(rows, [feed], `apt|b|${release}`)).toMatchObject([{ isKernel: true, needsReboot: true, cves: [cve] }]);
});

const rpm = ['update|openssl-libs|1:3.0.7-6.el9|1:3.0.7-16.el9|', 'source|openssl-libs|openssl|1:3.0.7-6.el9'];

test.each([
  ['rhel', 'Red Hat:enterprise_linux:9::baseos', 'openssl-libs'],
  ['almalinux', 'AlmaLinux:9', 'openssl-libs'],
  ['rocky', 'Rocky Linux:9', 'openssl'],
])('OSV records of %s apply to its minor releases', (id, ecosystem, name) => {
  const feed = osvFeedOf(
    osvRecord('SA-1', ecosystem, name, '1:3.0.7-10.el9', { related: [cve], summary: 'Important: x' }),
  );
  expect(ranked(rpm, [feed], `dnf|b|${id}|9.4`)).toMatchObject([{ urgency: 'high', cves: [cve] }]);
});

test("dnf's advisories rank an update, unless they need a newer build than the candidate", () => {
  const advised = (build: string) =>
    ranked([...rpm, `advisory|${cve}|Important/Sec.|openssl-libs-${build}.x86_64`], [], 'dnf|b|fedora|41');
  expect(advised('1:3.0.7-16.el9')).toMatchObject([{ security: true, urgency: 'high', cves: [cve] }]);
  expect(advised('1:3.0.7-17.el9')).toMatchObject([{ security: false, urgency: 'none' }]);
});

test.each([
  [remoteCode, 9.8],
  ['CVSS:3.1/AV:N/AC:L/PR:N/UI:N/S:C/C:H/I:H/A:H', 10],
  ['CVSS:3.0/AV:N/AC:L/PR:N/UI:R/S:C/C:L/I:L/A:N', 6.1],
  ['CVSS:3.1/AV:L/AC:L/PR:L/UI:N/S:U/C:N/I:N/A:H', 5.5],
  ['CVSS:3.1/AV:N', null],
])('%s scores %s', (vector, score) => expect(cvss3Score(vector)).toBe(score));

test('a truncated listing is an error, and malformed names are dropped', () => {
  expect(() => parsePackageListing(packageListingLines(libssl).slice(0, -1))).toThrow('its packages cannot be read');
  expect(packageListingOf(['update|--purge|1|2|', 'update|shop|1|2 x|']).updates).toEqual([]);
});

test('a cached version whose dependencies are not cached is not available for rollback', () => {
  const { fetched } = packageListingOf(['files|shop@1:1.0.deb', 'files|shop@1:1.1.deb', 'incomplete|shop@1:1.0']);
  expect(fetched).toEqual([{ package: 'shop', version: '1:1.1' }]);
});

test.each([
  ['1.0', false],
  ['1.1', true],
  ['1.10', true],
  ['1.11', false],
])('with %s in a security suite, the update from 1.0 to 1.10 is one for security: %s', (version, security) => {
  expect(ranked(['update|tool|1.0|1.10|Debian:12', `security-version|tool|${version}`])).toMatchObject([{ security }]);
});

const link = (url: string) => ({ references: [{ type: 'ADVISORY', url }] });
const redHat = 'Red Hat:enterprise_linux:9::baseos';
const localRead = 'CVSS:3.1/AV:L/AC:L/PR:L/UI:N/S:U/C:L/I:N/A:N';

test.each([
  ['ALBA-2022:1', 'AlmaLinux:9', 'almalinux|9.4', {}, 'none'],
  ['ALBA-2022:2', 'AlmaLinux:9', 'almalinux|9.4', link(`https://example.com/${cve}`), 'medium'],
  ['ALSA-2022:3', 'AlmaLinux:9', 'almalinux|9.4', {}, 'medium'],
  ['RLEA-2022:1', 'Rocky Linux:9', 'rocky|9.4', {}, 'none'],
  ['RHBA-2022:1', redHat, 'rhel|9.4', { upstream: [cve] }, 'medium'],
  [
    'RHSA-2022:2',
    redHat,
    'rhel|9.4',
    { ...cvss(remoteCode), ...link('https://access.redhat.com/security/updates/classification/#low') },
    'low',
  ],
  [
    'RHSA-2022:3',
    redHat,
    'rhel|9.4',
    { severity: [localRead, remoteCode].flatMap((one) => cvss(one).severity) },
    'high',
  ],
  ['SUSE-SU-2024:1-1', 'SUSE:Linux Enterprise Module for Python 3 15 SP6', 'sles|15.6', {}, 'medium'],
  ['SUSE-SU-2024:2-1', 'SUSE:Linux Enterprise Server 15-LTSS', 'sles_sap|15', {}, 'medium'],
  ['SUSE-SU-2024:3-1', 'SUSE:Linux Enterprise Server 15 SP5-LTSS', 'sles|15.6', {}, 'none'],
  ['SUSE-RU-2024:4-1', 'openSUSE:Leap 15.6', 'opensuse-leap|15.6', {}, 'none'],
  ['SUSE-SU-2024:5-1', 'openSUSE:Leap 15.6', 'opensuse-leap|15.6', {}, 'medium'],
  ['openSUSE-SU-2024:6-1', 'openSUSE:Tumbleweed', 'opensuse-tumbleweed|20260101', {}, 'medium'],
])('%s of %s is ranked on %s', (id, ecosystem, host, more, urgency) => {
  const feed = osvFeedOf(osvRecord(id, ecosystem, 'openssl', '1:3.0.7-10.el9', more));
  expect(ranked(rpm, [feed], `dnf|b|${host}`)).toMatchObject([{ urgency, security: urgency !== 'none' }]);
});

test('kernels are known by their names, and their tools are not kernels', () => {
  const kernels = ['proxmox-kernel-6.8', 'proxmox-default-kernel', 'pve-kernel-5.15', 'kernel6.12', 'kernel-default'];
  const all = ranked([...kernels, 'proxmox-kernel-helper', 'kernel-headers'].map((name) => `update|${name}|1|2|`));
  expect(all.filter((one) => one.isKernel).map((one) => one.package)).toEqual(kernels);
});

test('a version that returns after a rollback is reported, and a downgrade by hand is not', () => {
  const { reinstalled } = packageListingOf(['returned|shop|1.10|1.9', 'returned|tool|1.9|1.10']);
  expect(reinstalled).toEqual([{ package: 'shop', version: '1.10' }]);
});
