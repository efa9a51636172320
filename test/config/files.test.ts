import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, describe, expect, test } from 'vitest';
import { compilePolicy } from '../../agent/policy/policy-reader.ts';
import { readLogFileLines } from '../../cli/commands/backtest/data-file.ts';
import { readSeriesFile } from '../../cli/commands/backtest/series-file.ts';
import { readCallGraphFile, readServiceMetricsFile } from '../../cli/commands/backtest/services-file.ts';
import type { CliError, CliOptions } from '../../cli/io.ts';
import { loadPolicy } from '../../daemon/agent-files.ts';
import { readRunbooksIn } from '../../investigate/tools/runbooks.ts';
import { readSecretFile } from '../../net/files.ts';
import { readScenario } from '../../sim/read-scenario.ts';
import { createTestIo } from '../cli/io-fixture.ts';

const folder = mkdtempSync(join(tmpdir(), 'files-'));
afterAll(() => rmSync(folder, { recursive: true }));
const io = createTestIo(folder, []);

function write(content: string | Buffer, name = 'f.csv') {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}
function read(content: string | Buffer, options: CliOptions = {}) {
  write(content);
  return readSeriesFile(io, 'f.csv', options);
}
function refusal(content: string | Buffer, options: CliOptions = {}) {
  try {
    return JSON.stringify(read(content, options));
  } catch (error) {
    const { where, message, hint } = (error as CliError).problems[0]!;
    return `${(error as CliError).exitCode} ${where}: ${message}; ${hint}`;
  }
}
const withValues = (cells: string[], separator = ',', name = 'value') =>
  [`time${separator}${name}`, ...cells.map((cell, i) => `2026-12-04 15:0${i}${separator}"${cell}"`)].join('\n');
const atMs = Date.UTC(2026, 11, 24, 15);

describe('numbers', () => {
  test.each([
    [
      ['788', '3.71 K', '1.2 Mil'],
      [788, 3_710, 1_200_000],
    ],
    [
      ['788 ms', '790 ms', '3.71 s', '500 µs', '1.5 min', '0 s', '1m30s'],
      [788, 790, 3_710, 0.5, 90_000, 0, 90_000],
    ],
    [
      ['512 MiB', '600 MiB', '1.5 GiB'],
      [512, 600, 1_536],
    ],
    [
      ['900 kB/s', '950 kB/s', '1.2 MB/s'],
      [900, 950, 1_200],
    ],
    [
      ['900 req/s', '950 req/s', '1.2K req/s'],
      [900, 950, 1_200],
    ],
    [
      ['250m', '2'],
      [0.25, 2],
    ],
    [
      ['9,000', '1.2만'],
      [9_000, 12_000],
    ],
    [
      ['$1,234.50', '($5)', '−7', '７８８'],
      [1_234.5, -5, -7, 788],
    ],
    [
      ['788,2', '3.712,4', '1.200', '1 234,5', "1'000"],
      [788.2, 3_712.4, 1_200, 1_234.5, 1_000],
    ],
    [
      ['5', '#DIV/0!', 'n/a', '1.5E+03'],
      [5, Number.NaN, Number.NaN, 1_500],
    ],
  ])('%j', (cells, values) => expect(read(withValues(cells)).values).toEqual(values));

  test('a bare number has the unit of its header', () => {
    expect(read(withValues(['788', '3.7 s'], ',', 'Latency (ms)')).values).toEqual([788, 3_700]);
    expect(refusal(withValues(['788', '3.7 s']))).toMatch(/^2 f.csv:3: "3.7 s" .* cannot be converted/);
  });

  test('rejects an ambiguous decimal or thousands separator unless --decimal is given', () => {
    const text = withValues(['788', '3.712'], ';');
    expect(refusal(text)).toMatch(/^2 f.csv:3: "3.712" .*ambiguous.*--decimal comma/);
    expect(read(text, { decimal: 'comma' }).values).toEqual([788, 3_712]);
    expect(read(text, { decimal: 'point' }).values).toEqual([788, 3.712]);
  });

  test('an unparsable value is dropped only with --skip-invalid', () => {
    const text = withValues(['1', '2', '>3712']);
    expect(refusal(text)).toMatch(/^2 f.csv:4: ">3712" .*--skip-invalid/);
    expect(read(text, { skipInvalid: true }).values).toEqual([1, 2, Number.NaN]);
  });

  test('an unquoted comma in a number is refused, unless the file has one column', () => {
    expect(refusal('time,v\n2026-12-04,788\n2026-12-05,3,712\n')).toMatch(/^2 f.csv:3: has 3 fields/);
    expect(read('latency\n788,2\n700,5\n').values).toEqual([788.2, 700.5]);
  });
});

describe('times', () => {
  test.each([
    '2026/12/24 15:00:00',
    '2026-12-25T00:00:00+09:00',
    '2026-12-24 10:00:00 -0500 EST',
    '2026-12-25 00:00 KST',
    '2026-12-25 00:00 kst',
    '2026-12-24t15:00:00z',
    '2026. 12. 24. 오후 3:00',
    '2026년 12월 24일 (목) 15시 00분',
    '2026年12月24日 15:00',
    '24.12.2026 15.00',
    '12/24/2026 3:00:00 PM',
    '24-Dec-26 15:00',
    'Dec 24, 2026 @ 15:00:00.000',
    'Thu Dec 24 15:00:00 UTC 2026',
    'Fri Dec 25 2026 00:00:00 GMT+0900 (Korean Standard Time)',
    '24/Dec/2026:15:00:00 +0000',
    '20261224T150000Z',
    '202612241500',
    '46380.625',
    `${atMs}000000`,
  ])('%s', (time) => expect(read(`time,v\n"${time}",1\n`).atMs).toEqual([atMs]));

  test.each([
    'Date,Time,v\n2026-12-24,15:00:00,1',
    '날짜,시간,v\n2026.12.24,오후 3:00,1',
    'date,hour,v\n2026-12-24,15,1',
    'Time (KST),v\n2026-12-25 00:00,1',
    ...[
      'Time (kst)',
      'time_kst',
      'Time (utc+9)',
      'Time (+09:00)',
      'Time (Asia/Seoul)',
      'Time zone: KST\ntime',
      'Timezone,Asia/Seoul\ntime',
    ].map((header) => `${header},v\n2026-12-25 00:00,1`),
    ...['Time (ISO)', 'time-1', 'Date (YYYY/MM/DD)', 'Exported at 10:00 KST\ntime', 'Ce qui est lent\ntime'].map(
      (header) => `${header},v\n2026-12-24 15:00,1`,
    ),
    'Time (KST),v\n202612250000,1',
    'Time (IST),v\n2026-12-24T15:00Z,1',
    'DATE;TIME;v\n24.12.2026;15.00;1',
    '_start,_value,_time\n2026-12-01T00:00:00Z,1,2026-12-24T15:00:00Z',
  ])('%j', (text) => expect(read(text)).toMatchObject({ atMs: [atMs], values: [1] }));

  test('a zone with a full name follows summer time', () => {
    const { atMs } = read('Time (Europe/Berlin),v\n2026-03-28 12:00,1\n2026-03-29 12:00,2');
    expect(atMs).toEqual([Date.UTC(2026, 2, 28, 11), Date.UTC(2026, 2, 29, 10)]);
  });

  test.each(['Zeit (MEZ)', 'Time (IST)', 'time_ist', 'Time (Asia/Seul)', 'Time zone: CST\ntime'])(
    'the zone in %j is refused',
    (header) => {
      expect(refusal(`${header},v\n2026-12-24 15:00,1`)).toMatch(/^2 f.csv: the time zone in/);
    },
  );

  test('infers the day and month order from even spacing, or asks for --date-order', () => {
    const rows = (days: string[]) => `t,v\n${days.flatMap((day) => [`${day} 00:00,1`, `${day} 12:00,2`]).join('\n')}`;
    expect(read(rows(['03/12/2026', '04/12/2026'])).atMs[2]).toBe(Date.UTC(2026, 11, 4));
    expect(read(rows(['12/03/2026', '12/04/2026'])).atMs[2]).toBe(Date.UTC(2026, 11, 4));
    expect(refusal(rows(['04/12/2026']))).toMatch(/^2 f.csv:2: .*ambiguous.*--date-order dmy, --date-order mdy/);
    expect(read(rows(['04/12/2026']), { dateOrder: 'mdy' }).atMs[0]).toBe(Date.UTC(2026, 3, 12));
  });

  test.each(['12/04 15:0', '2026-12-04 CST 15:0'])('times like %s0 are refused', (start) => {
    expect(refusal(`time,v\n${[0, 1, 2].map((i) => `${start}${i},1`).join('\n')}`)).toMatch(/^2 f.csv:2: .*not a date/);
  });

  test('a leap second is read as the second before it', () => {
    expect(read('time,v\n2016-12-31 23:59:60,1\n').atMs).toEqual([Date.UTC(2016, 11, 31, 23, 59, 59)]);
  });

  test('a first column of measurements is not taken for times', () => {
    expect(read('cpu,mem\n5,1\n3,2\n9,3\n4,4\n').values).toEqual([1, 2, 3, 4]);
  });
});

describe('layouts', () => {
  const body = '2026-12-24 15:00,1\n2026-12-24 16:00,2\n2026-12-24 17:00,3\n';
  test.each([
    ['a separator line', `\uFEFFsep=,\nTime,p95\n${body}`],
    ['titles', `Latency, last week\n\nExported,2026-12-26\nTime,p95\n${body}`],
    ['a title that looks like data', `2026-12-26,500\n\nTime,p95\n${body}`],
    ['CloudWatch headings', `Id,m1\nStatusCode,Complete\nMessages,\nLabel,p95\n${body}`],
    ['units and totals', `Time,p95\nUTC,ms\n${body}Total,6\n,\n`],
    ['a Markdown table', `| Time | p95 |\n|---|---|\n${body.replaceAll(',', ' | ').replace(/.+/g, '| $& |')}`],
    ['a quoted line break', `Time,p95,note\n${body.replaceAll('\n', ',"a\nb; c"\n')}`],
    ['semicolons in a text', `Time,tags,p95\n${body.replaceAll(',', ',a=1;b=2;c=3;d=4,')}`],
    ['commas in a text', `Time;tags;p95\n${body.replaceAll(',', ';a,b,c,d;')}`],
    ['decimal commas, a title and a footer', `Latency, last week\nTime;p95\n${body.replace(/,(.)/g, ';$1,0')}By a,b\n`],
    ['gzip', gzipSync(`Time,p95\n${body}`)],
    ['UTF-16 and tabs', Buffer.from(`\uFEFFTime,p95\n${body}`.replaceAll(',', '\t'), 'utf16le').swap16()],
    [
      'Prometheus JSON',
      JSON.stringify({
        data: {
          result: [
            { metric: { __name__: 'p95' }, values: [1, 2, 3].map((n) => [atMs / 1e3 + 3_600 * (n - 1), `${n}`]) },
          ],
        },
      }),
    ],
  ])('%s', (_, content) => {
    expect(read(content)).toMatchObject({ column: 'p95', values: [1, 2, 3], atMs: [atMs, atMs + 3.6e6, atMs + 7.2e6] });
  });

  test.each(['2026-12-04', '1796396400'])('series may have numbers as names, beside times like %s', (time) => {
    expect(read(`Time,500,200\n${time},1,2\n`, { column: '500' })).toMatchObject({ column: '500', values: [1] });
  });

  test('several series in one column are refused until one is chosen', () => {
    const rows = Array.from({ length: 12 }, (_, i) => `${1.7e9 + i},a,1\n${1.7e9 + i},b,2\n`);
    expect(refusal(`time,host,v\n${rows.join('')}`)).toMatch(/^2 f.csv:3: .*--where host=b/);
    expect(read(`time,host,v\n${rows.join('')}`, { where: ['host=a'] }).values).toEqual(Array(12).fill(1));
  });

  test.each([
    ['an unclosed quote', 'time,v\n1,"2\n3,4\n', /^2 f.csv:2: .*quote/],
    ['a workbook', Buffer.from('504b030414000600', 'hex'), /xlsx/],
    ['cut-off gzip', gzipSync(body).subarray(0, 20), /gzip compression is damaged/],
    ['other JSON', '{"status":"error"}', /is JSON/],
  ])('%s is refused', (_, content, expectedMessage) => expect(refusal(content)).toMatch(expectedMessage));

  test('service metrics keep their units, and may be named as Prometheus series', () => {
    write('Service,Metric,Value,Timestamp\na,p95,900 ms,1\na,rss,1 GiB,1\na,p95,1.1 s,2\na,rss,512 MiB,2\n');
    expect([...readServiceMetricsFile(io, 'f.csv', {}).services.get('a')!.values()]).toEqual([
      [900, 1_100],
      [1, 0.5],
    ]);
    write('Time,"p95{job=""cart""}"\n2026-12-04,5\n');
    expect(readServiceMetricsFile(io, 'f.csv', {}).services).toEqual(new Map([['cart', new Map([['p95', [5]]])]]));
    write('Calls\nCallee;Caller\ndb;cart\n');
    expect(readCallGraphFile(io, 'f.csv', {})).toEqual(new Map([['cart', ['db']]]));
  });
});

describe('encodings', () => {
  const withName = (hex: string) =>
    Buffer.concat([Buffer.from('Export\ntime,'), Buffer.from(hex, 'hex'), Buffer.from('\n1,2\n')]);
  const policy =
    'version: 1\nname: a\nmode: guarded\ntimezone: UTC\nrules:\n  - { id: a, effect: deny, actions: [instance.restart], why: 사람이 먼저 봅니다. }\n';

  test.each([
    ['CP949', '8c63b9e6', '똠방'],
    ['windows-1252', '4772f6df6580', 'Größe€'],
    ['shift_jis', '899e939a', '応答'],
    ['gbk', 'cfecd3a6cab1', '响应时'],
    ['windows-1251', 'c7e0e4e5f0e6eae0', 'Задержка'],
  ])('%s is refused until it is named', (encoding, hex, name) => {
    expect(refusal(withName(hex))).toMatch(/^2 f.csv:2: is not valid UTF-8; .*--encoding/);
    expect(read(withName(hex), { encoding }).column).toBe(name);
  });

  test('bytes that are invalid in the named encoding are refused, and so is an unknown name', () => {
    expect(refusal(withName('b9e6ff'), { encoding: 'cp949' })).toMatch(/^2 f.csv:2: is not valid cp949; .*--encoding/);
    expect(refusal(withName('61'), { encoding: 'korea' })).toMatch(/the encoding korea is unknown/);
  });

  test('a byte order mark wins over the name, and UTF-16 without one must be named', () => {
    expect(read(Buffer.from('\uFEFFtime,응답\n1,2\n', 'utf16le'), { encoding: 'cp949' }).column).toBe('응답');
    const unmarked = Buffer.from('time,v\n1,2\n', 'utf16le');
    expect(refusal(unmarked)).toMatch(/^2 f.csv:1: .*--encoding/);
    expect(read(unmarked, { encoding: 'utf-16le' }).values).toEqual([2]);
  });

  test('a replacement character that the file itself holds is no error', () => {
    expect(read(withName('61efbfbd')).column).toBe('a\uFFFD');
  });

  test('a log may hold the zeros of a crash, and its damaged lines are left out on request', () => {
    write(Buffer.concat([Buffer.from('결제 서버\n\0\0\0\0started\n'), Buffer.from('결').subarray(0, 1)]));
    expect(() => readLogFileLines(io, 'f.csv', {})).toThrow(
      expect.objectContaining({
        problems: [expect.objectContaining({ where: 'f.csv:3', hint: expect.stringContaining('--skip-invalid') })],
      }),
    );
    expect(readLogFileLines(io, 'f.csv', { skipInvalid: true })).toEqual(['결제 서버', 'started']);
  });

  test('a policy may end in ---, but nothing may follow it', () => {
    expect(compilePolicy(`${policy}---\n# end\n`, 'p.yaml').ok).toBe(true);
    expect(compilePolicy(`${policy}---\n---\nrules: []\n`, 'p.yaml').ok).toBe(false);
  });

  test.each(['utf8', 'utf16le'] as const)('a policy in %s with a byte order mark parses the same', (encoding) => {
    const expected = loadPolicy(write(policy, 'policy.yaml'));
    expect(expected.ok).toBe(true);
    expect(JSON.stringify(loadPolicy(write(Buffer.from(`\uFEFF${policy}`, encoding), 'policy.yaml')))).toBe(
      JSON.stringify(expected),
    );
  });

  test('a secret may have a byte order mark', async () => {
    expect(await readSecretFile(write(Buffer.from('\uFEFFs3cret\r\n', 'utf16le')), 'tokenFile')).toBe('s3cret');
    await expect(readSecretFile(write(Buffer.from('s3cret', 'utf16le')), 'tokenFile')).rejects.toThrow(
      /f.csv:1: .*UTF-8/,
    );
  });

  test('a runbook in another encoding is reported, and the others are read', async () => {
    write('Größe', 'good.md');
    write(Buffer.from('Größe', 'latin1'), 'other.md');
    const problems: string[] = [];
    expect(await readRunbooksIn([folder], (problem) => problems.push(problem))).toEqual([
      { file: 'good.md', text: 'Größe' },
    ]);
    expect(problems).toEqual([expect.stringMatching(/other.md:1: is not valid UTF-8/)]);
  });

  test('a policy in another encoding is refused at its line', () => {
    expect(loadPolicy(write(Buffer.from('version: 1\nname: Größe\n', 'latin1'), 'policy.yaml'))).toMatchObject({
      problems: [{ where: expect.stringMatching(/policy.yaml:2$/), hint: 'save it as UTF-8' }],
    });
  });
});

test('a scenario parses its load file the same way, and names the key that resolves an ambiguity', () => {
  const scenario = (more: string) =>
    readScenario(
      write(
        `version: 1\nname: a\nduration: 5m\ncluster: { preset: stream-small }\nload: { pattern: replay, file: f.csv${more} }`,
        's.yaml',
      ),
    );
  write(withValues(['500', '1.500'], ';'));
  expect(scenario('')).toMatchObject({ errors: [{ hint: expect.stringContaining('load.decimal: comma') }] });
  expect(scenario(', decimal: comma')).toMatchObject({ scenario: { load: { recorded: { factors: [0.5, 1.5] } } } });
});
