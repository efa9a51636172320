import { afterAll, beforeAll, expect, test } from 'vitest';
import { unmarkedWords } from '../model/unmarked.ts';
import { noKeepAliveHeaders, startTestSite, type TestSite } from './site.ts';

let site: TestSite;
beforeAll(async () => {
  site = await startTestSite();
  site.untilApprovalRequested();
});
afterAll(() => site[Symbol.asyncDispose]());

const ask = (path: string, language: string, more = {}) =>
  fetch(site.url + path, { headers: { 'accept-language': language, ...noKeepAliveHeaders, ...more } });
const read = async (...asked: Parameters<typeof ask>) => (await ask(...asked)).text();
const hangul = /[가-힣]/;

/**
 * Text that is not translated: ids, severities, this cluster's names, a metric, units, and the simulated date,
 * which `Intl` formats.
 */
const names =
  /^((INC|D|A|worker|broker|gateway|node|zone|orders|stream)(-[\w.-]+)?|SEV\d|sim|memory\.usage|CPU|v1|GiB|MiB|Mi|Gi|m|ms|UTC|Mon|Jan)$/;

test.each([
  '/',
  '/map',
  '/map?q=broker-1',
  '/forecast',
  '/stories',
  '/stories/INC-0001',
  '/stories/INC-0001/propose',
  '/stories/INC-9',
  '/sources',
  '/week',
  '/entities',
  '/entities?kind=instances',
  '/entities?kind=queues',
  '/entity?q=worker-3',
  '/ask',
  '/logs',
  '/page/callback',
])('every word of %s is from the catalogue', async (path) => {
  const markup = await read(path, 'marked');
  const labels = [...markup.matchAll(/ (?:aria-label|placeholder|data-ended|data-unsure)="(.*?)"/g)].map(
    ([, label]) => label,
  );
  const text = [
    markup.replace(/<code>.*?<\/code>|<option value="%7B.*?<\/option>|<[^>]*>|&\w+;/g, ' '),
    ...labels,
  ].join(' ');
  expect(unmarkedWords(text).filter((word) => !names.test(word))).toEqual([]);
});

test("a user's chosen language overrides the browser's", async () => {
  const cookie = (await ask('/?lang=en', 'ko')).headers.get('set-cookie')!.split(';')[0];
  expect(await read('/', 'ko-KR,en;q=0.8')).toContain('<h2>확인이 필요한 일이');
  expect(await read('/', 'ko', { cookie })).toContain('<h2>One thing needs you.');
});

test('the API answers concurrent callers in their own languages, and the journal stays untranslated', async () => {
  const responsesIn = (language: string) =>
    Promise.all([
      read('/v1/incidents', language),
      read('/v1/incidents/INC-9', language),
      site.asToken('/v1/incidents/INC-0001/own', {}, { 'accept-language': language }).then((answer) => answer.text()),
      ask('/v1/events?from=1', language).then(async ({ body }) => {
        let text = '';
        for await (const piece of body!.pipeThrough(new TextDecoderStream())) {
          text += piece;
          if (text.includes('homeostat.approval')) break;
        }
        return text;
      }),
    ]);
  const [korean, english] = await Promise.all([responsesIn('ko'), responsesIn('*')]);
  for (const text of korean) expect(text).toMatch(hangul);
  expect(JSON.stringify([english, site.knowledge.controls])).not.toMatch(hangul);
});

test("shows times in the browser's time zone, or in UTC if that is invalid", async () => {
  const endIn = async (zone: string) => {
    const [, time] = /If nobody answers by ([\d:]+)/.exec(await read('/', 'en', { cookie: `homeostat-zone=${zone}` }))!;
    return Date.parse(`1970-01-01T${time}Z`) / 3_600_000;
  };
  const [india, nowhere, utc] = await Promise.all([endIn('Asia/Kolkata'), endIn('<b>'), endIn('')]);
  expect(india).toBeCloseTo((utc + 5.5) % 24);
  expect(nowhere).toBe(utc);
});

test('user-supplied text is escaped, never rendered as markup', async () => {
  const hostile = '"><img src=x>\u202e';
  await site.asToken('/v1/pause', { why: hostile });
  for (const path of ['/', `/map?q=${encodeURIComponent(hostile)}`]) {
    await expect.poll(() => read(path, 'en'), { timeout: 600_000 }).toContain('&quot;&gt;&lt;img src=x&gt;');
    expect(await read(path, 'en')).not.toMatch(/<img|\u202e/);
  }
});
