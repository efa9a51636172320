import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { AccuracyTask } from '../../bench/accuracy/task.ts';

type Names = readonly [string, string, string];

interface Sample {
  /** Real names from the public data set, in alphabetical order. A setting could be overfitted to these. */
  readonly names: Names;
  readonly files: (names: Names) => Record<string, string>;
}

/** Sorted in reverse, to show that names do not break ties either. */
const aliases: Names = ['zzthird', 'yysecond', 'xxfirst'];

const rows = (count: number, row: (at: number) => string | number, between = '\n') =>
  Array.from({ length: count }, (_, at) => row(at)).join(between);
const wave = (at: number, series: number) =>
  Math.round(100 + 20 * Math.sin((at * Math.PI) / 12 + series) + ((at * at) % (7 + series)) + (at === 250 ? 90 : 0));
const each = (files: (name: string, series: number) => Record<string, string>) => (names: Names) =>
  Object.assign({}, ...names.map(files));
const stamped = each((name, series) => ({
  [`${name}.csv`]: `timestamp,value\n${rows(300, (at) => `${new Date(at * 3_600_000).toISOString()},${wave(at, series)}`)}`,
}));

/** The first service calls the other two, which are equally slow. */
function callGraph([a, b, c]: Names): Record<string, string> {
  const head = `,${a},${b},${c},${a},${b},${c}\n${',latency'.repeat(3)}${',requests'.repeat(3)}\n${',Average'.repeat(3)}${',Sum'.repeat(3)}\n`;
  return {
    'graph.csv': `,${a},${b},${c}\n${a},0,1,1`,
    'normal.csv': head + rows(40, (at) => `${at},300,${wave(at, 0)},${wave(at, 0)},50,50,50`),
    'cases/slow.csv': head + rows(5, (at) => `${at},3000,900,900,50,50,50`),
    'targets.json': JSON.stringify({ slow: { node: a, metric: 'latency', agg: 'Average' } }),
  };
}

function traces([a, b, c]: Names): Record<string, string> {
  const minute = (stem: string, us: number, message: string) => ({
    [`${stem}.trace.csv`]: `span,parent,service,operation,duration_us\n${rows(6, (i) => `r${i},0,${a},/,${us}\na${i},r${i},${a},GET,${us}\nb${i},a${i},${b},/,900\nc${i},a${i},${c},/,900`)}`,
    [`${stem}.log.jsonl`]: rows(6, (i) => JSON.stringify([i, a, i, `r${i}`, message])),
  });
  return {
    ...minute('normal.monday', 3_000, 'INFO done'),
    ...minute('cases/slow', 2_000_000, 'ERROR late'),
    'cases/slow.metrics.csv': 'service,timestamp,CpuUsageRate(%)',
    'targets.json': JSON.stringify({ slow: { day: 'monday', window_start_unix: 6_000 } }),
  };
}

const samples: Record<string, Sample> = {
  nab: {
    names: ['realTweets/Twitter_volume_FB', 'realTweets/Twitter_volume_KO', 'realTweets/Twitter_volume_PFE'],
    files: stamped,
  },
  cloudmon: {
    names: [
      'mongodb-application-rps__mongo-01',
      'mongodb-application-rps__mongo-03',
      'mongodb-machine-rps__machine-01',
    ],
    files: stamped,
  },
  smd: {
    names: ['machine-1-2', 'machine-2-1', 'machine-3-4'],
    files: each((name, series) => {
      const part = (count: number) =>
        rows(3, (metric) =>
          rows(count, (at) => 1000 * (wave(at, series + metric) - (at && wave(at - 1, series + metric))), ','),
        );
      return { [`${name}.train.dcol`]: part(240), [`${name}.test.dcol`]: part(300) };
    }),
  },
  asd: {
    names: ['omi-5', 'omi-7', 'omi-9'],
    files: each((name, series) => {
      const part = (count: number) => rows(count, (at) => rows(3, (metric) => wave(at, series + metric), ','));
      return { [`${name}.train.csv`]: part(240), [`${name}.test.csv`]: part(300) };
    }),
  },
  loghub2k: {
    names: ['Android', 'Linux', 'Proxifier'],
    files: each((name, series) => ({
      [`${name}.content.txt`]: rows(
        2 + series,
        (at) => `sent ${at} bytes (1 KB) to ${['ann', 'bob', 'eve', 'kim'][at]}`,
      ),
    })),
  },
  petshop: {
    names: ['PetSite', 'payforadoption_AWS::ECS::Container', 'petInfo_AWS::DynamoDB::Table'],
    files: callGraph,
  },
  'nezha-tt': { names: ['ts-contacts-service', 'ts-security-service', 'ts-travel-service'], files: traces },
  m4hourly: {
    names: ['H1', 'H3', 'H5'],
    files: (names) => ({
      'train.csv': rows(3, (series) => `${names[series]},${rows(420, (at) => wave(at, series), ',')}`),
    }),
  },
  reqrate: {
    names: ['tweets_CRM', 'tweets_FB', 'tweets_KO'],
    files: (names) => ({
      ...each((name, series) => ({ [`${name}.csv`]: rows(240, (at) => wave(at, series)) }))(names),
      'tasks.json': JSON.stringify(
        Object.fromEntries(names.map((name) => [name, { season: 24, horizon: 24, origins: [200] }])),
      ),
    }),
  },
  backblaze: {
    names: ['HGST HMS5C4040ALE640', 'ST3000DM001', 'ST4000DM000'],
    files: (names) => ({
      'drives.csv': `drive,model,size_tb,first_hour\n${rows(3, (i) => `${names[i]}-1,${names[i]},4,0`)}`,
      'events.csv': `drive,hour,smart_5,smart_10,smart_12,smart_187,smart_188,smart_189,smart_196,smart_197,smart_198\n${rows(30, (at) => `${names[at % 3]}-1,${at * 100},${rows(9, () => Math.floor(at / 6), ',')}`)}`,
    }),
  },
};

/** Returns all predictions, with the names replaced by their indexes. */
async function predict(set: string, names: Names): Promise<string[]> {
  const root = mkdtempSync(path.join(tmpdir(), 'renaming-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  for (const [file, text] of Object.entries(samples[set]!.files(names))) {
    const full = path.join(root, set, 'input', file);
    mkdirSync(path.dirname(full), { recursive: true });
    writeFileSync(full, text);
  }
  const { task } = (await import(`../../bench/accuracy/${set}.ts`)) as { task: AccuracyTask };
  const parts = (await task.run(root, root)).flatMap((file) => {
    const text = readFileSync(file, 'utf8');
    // The order of series is irrelevant, but the order of suspects must match.
    return (file.endsWith('.json') ? [text] : text.split('\n')).map((part) => `${path.basename(file)} ${part}`);
  });
  return parts.map((part) => names.reduce((text, name, at) => text.replaceAll(name, `<name ${at}>`), part)).sort();
}

test.each(Object.keys(samples))('%s: no score changes when everything is renamed', async (set) => {
  const named = await predict(set, samples[set]!.names);
  for (const at of aliases.keys()) expect(named.join()).toContain(`<name ${at}>`);
  expect(await predict(set, aliases)).toEqual(named);
});
