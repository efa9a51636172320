import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { VulnerabilityFeeds } from '../../../../engines/hosts/packages/feeds/feeds.ts';
import { zipEntries } from '../../../../engines/hosts/packages/feeds/zip.ts';
import { vulnerabilityFeedFindings } from '../../../../engines/hosts/packages/problems.ts';
import type { VulnerabilityFeedSettings } from '../../../../engines/hosts/packages/settings.ts';
import { osvRecord } from './fixture.ts';

const folder = mkdtempSync(join(tmpdir(), 'feeds-'));
afterAll(() => rmSync(folder, { recursive: true }));
const pathOf = (name: string) => join(folder, name);
const dayMs = 86_400_000;
const publishedAtMs = Date.parse('2026-01-02T00:00:00Z');

async function opened(settings: Partial<VulnerabilityFeedSettings>) {
  const time = { nowMs: publishedAtMs + dayMs };
  const feeds = new VulnerabilityFeeds(
    { maxAge: 7 * dayMs, ...settings },
    { pathOf, clock: { nowMs: () => time.nowMs } },
  );
  await feeds.update();
  return { feeds, time, findings: () => vulnerabilityFeedFindings(feeds.snapshot().feeds, time.nowMs) };
}

mkdirSync(pathOf('osv/deep'), { recursive: true });
const [shop, curl] = ['shop', 'curl'].map((name) => osvRecord(`DSA-${name}`, 'Debian:12', name, '1.1'));
writeFileSync(pathOf('osv/shop.json'), JSON.stringify(shop));
writeFileSync(pathOf('osv/deep/curl.json'), JSON.stringify(curl));
writeFileSync(pathOf('list.json.gz'), gzipSync(JSON.stringify([shop, curl])));
// A Python script that writes a zip archive, with a Zip64 directory if there are more files than its second argument.
const zipper = `import sys, zipfile
zipfile.ZIP_FILECOUNT_LIMIT = int(sys.argv[2])
with zipfile.ZipFile(sys.argv[1], 'w', zipfile.ZIP_DEFLATED) as z:
  for name in ['osv', 'osv/shop.json', 'osv/deep/curl.json']: z.write(name)`;
for (const args of [
  ['all.zip', '65535'],
  ['zip64.zip', '1'],
])
  execFileSync('python3', ['-c', zipper, ...args], { cwd: folder });
const kev = JSON.stringify({
  dateReleased: '2026-01-02T00:00:00.0000Z',
  vulnerabilities: [{ cveID: 'CVE-2099-0001' }],
});
const epss = '#model_version:v1,score_date:2026-01-02T00:00:00+0000\ncve,epss,percentile\nCVE-2099-0001,0.5,0.9\n';

test.each(['osv', 'list.json.gz', 'all.zip', 'zip64.zip'])('OSV is read from %s', async (osv) => {
  const { feeds, contents } = (await opened({ osv })).feeds.snapshot();
  expect(feeds).toMatchObject([{ publishedAtMs, error: null, isStale: false }]);
  expect([...contents[0]!.osv!.keys()].sort()).toEqual(['debian 12/curl', 'debian 12/shop']);
});

test('a URL is followed through a redirect and shown without its query; an HTTP error is reported', async () => {
  const server = createServer(({ url }, response) => {
    if (url?.startsWith('/current')) response.writeHead(302, { location: '/day.csv.gz' }).end();
    else response.writeHead(url === '/day.csv.gz' ? 200 : 404).end(gzipSync(epss));
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const base = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const { feeds } = await opened({ epss: `${base}/current?token=x`, kev: `${base}/kev.json`, proxy: 'none' });
  expect(feeds.snapshot()).toMatchObject({
    feeds: [
      { kind: 'kev', publishedAtMs: null, error: 'HTTP 404' },
      { source: `${base}/current`, publishedAtMs, error: null },
    ],
    contents: [{ epss: new Map([['CVE-2099-0001', 0.5]]) }],
  });
});

test('a feed that grows stale or breaks is reported, and its last content is still used', async () => {
  writeFileSync(pathOf('kev.json'), kev);
  const { feeds, time, findings } = await opened({ kev: 'kev.json' });
  expect(findings()).toMatchObject([{ result: 'ok', says: expect.stringMatching(/^KEV kev.json is .* old$/) }]);
  time.nowMs += 7 * dayMs;
  expect(findings()).toMatchObject([{ result: 'WARN', says: expect.stringContaining('is stale') }]);
  writeFileSync(pathOf('kev.json'), '{}');
  utimesSync(pathOf('kev.json'), 1, 1);
  await feeds.update();
  expect(findings()[0]!.says).toContain('it is not the KEV catalog');
  expect(feeds.snapshot().contents).toMatchObject([{ exploited: new Set(['CVE-2099-0001']) }]);
});

test.each<[keyof VulnerabilityFeedSettings, string | Buffer, string]>([
  ['osv', '<html>', 'it contains no OSV record'],
  ['osv', JSON.stringify([shop, { id: 7 }]), '1 of 2 records are unreadable'],
  ['osv', readFileSync(pathOf('all.zip')).subarray(0, 200), 'truncated'],
  ['epss', kev, 'it contains no line of the form'],
])('a broken %s feed says why (%#)', async (kind, content, why) => {
  writeFileSync(pathOf('broken'), content);
  expect((await opened({ [kind]: 'broken' })).findings()).toMatchObject([
    { result: 'WARN', says: expect.stringContaining(why) },
  ]);
});

test('an entry of a zip archive is not inflated beyond the limit, whatever size it states', async () => {
  const script =
    "import zipfile\nwith zipfile.ZipFile('bomb.zip', 'w', 8) as z: z.writestr('a.json', ' ' * (2**26 + 1))";
  execFileSync('python3', ['-c', script], { cwd: folder });
  const bytes = readFileSync(pathOf('bomb.zip'));
  const readFirst = async () => (await Array.fromAsync(zipEntries(bytes)))[0]!.read();
  await expect(readFirst()).rejects.toThrow('a.json is too large');
  bytes.writeUInt32LE(10, bytes.indexOf('PK\x01\x02') + 24);
  await expect(readFirst()).rejects.toThrow('too many bytes');
});
