import { z } from 'zod';
import { lineTemplateOf } from '../model/logs/output-lines.ts';
import { phrase } from '../model/messages/language.ts';
import { isHealthPath, isOtherProtocolPort } from '../model/telemetry/http-work.ts';
import type { MetricSli } from '../model/telemetry/metric-sli.ts';
import { accessLogName, logLineName, type SliSettings } from '../model/telemetry/sli.ts';
import { outboundSettings } from './outbound.ts';
import { durationMsSchema } from './units.ts';

export const probesMax = 50;

const name = z.string().min(1).max(200);
const metricName = name.refine((text) => /^[a-zA-Z_:][\w:]*$/.test(text), {
  message: phrase('is not a plain name'),
  params: { hint: phrase('write a name such as jobs_total; a query belongs under `slos`') },
});
const pattern = name.refine(compiles, {
  message: phrase('is not a regular expression'),
  params: { hint: 'bad: "failed|5.."' },
});
const patterns = z.union([
  pattern,
  z
    .array(z.union([pattern, z.int()]))
    .min(1)
    .max(50),
]);
const seconds = durationMsSchema.refine((ms) => ms >= 1_000 && ms <= 30_000, {
  message: phrase('is not between 1s and 30s'),
  params: { hint: 'every: 2s, timeout: 5s' },
});

function compiles(source: string): boolean {
  try {
    return Boolean(new RegExp(source));
  } catch {
    return false;
  }
}

const noHealthCheck = {
  message: phrase('is a health endpoint, which answers even while the work fails'),
  params: { hint: phrase('name a path that your users request, and that changes nothing') },
};
const noOtherProtocol = {
  message: phrase('is the port of a database or of another protocol'),
  params: { hint: phrase('probe the service that uses it') },
};

export const probePathSchema = z
  .string()
  // Other scripts are percent-encoded when the request is sent.
  .refine((path) => /^\/[^\s\p{C}]{0,500}$/u.test(path), {
    message: phrase('is not the path of a URL'),
    params: { hint: 'path: /orders' },
  })
  .refine((path) => !isHealthPath(path), noHealthCheck);

export const probeSchema = z
  .strictObject({
    port: z
      .int()
      .min(1)
      .max(65_535)
      .refine((port) => !isOtherProtocolPort(port), noOtherProtocol)
      .optional()
      .describe(
        'the port inside the container; each replica is probed where it publishes it, or else at its own address',
      ),
    path: probePathSchema.optional().describe('with `port`: what to request; default: `/`'),
    url: z
      .string()
      .refine((url) => /^https?:\/\/[^@/]+(\/|$)/.test(url) && URL.canParse(url), {
        message: phrase('is not an http or https address without credentials'),
        params: { hint: 'url: http://127.0.0.1:8080/orders' },
      })
      .refine((url) => !isHealthPath(URL.parse(url)?.pathname ?? ''), noHealthCheck)
      .refine((url) => !isOtherProtocolPort(Number(URL.parse(url)?.port)), noOtherProtocol)
      .optional()
      .describe('instead of `port`: one address for the whole workload'),
    every: seconds.prefault('2s').describe('time between two requests to one address'),
    timeout: seconds.prefault('5s').describe('a slower answer is bad'),
    headers: outboundSettings.headers,
    caFile: outboundSettings.caFile,
  })
  .refine(({ port, path, url }) => (url === undefined ? port !== undefined : (port ?? path) === undefined), {
    message: phrase('takes either `port` and `path`, or `url`'),
    params: { hint: 'probe: { port: 80, path: /orders }' },
  });

export type ProbeSettings = z.output<typeof probeSchema>;

const sliSchema = z
  .strictObject({
    workload: name.describe('the workload whose work is counted'),
    probe: probeSchema.optional().describe('an HTTP GET that the agent sends'),
    metric: metricName.optional().describe('a counter of requests or jobs'),
    label: metricName.optional().describe('with `metric`: the label that holds the result'),
    good: patterns
      .optional()
      .describe('regular expression, or a list of them, for the good values of `label`; default: all but the bad'),
    bad: patterns
      .optional()
      .describe('regular expression, or a list of them, for the bad values of `label`; default: all but the good'),
    failures: metricName.optional().describe('with `metric`: a second counter, of the bad work'),
    unit: z.enum(['requests', 'jobs']).optional().describe('what `metric` counts'),
    log: name
      .refine((line) => lineTemplateOf(line).key !== '' && lineTemplateOf(line).kind === undefined, {
        message: phrase('has no word to look for, or is a line of an access log'),
        params: { hint: phrase('write words of a line, as in `log: job done`, or use `name: access-log`') },
      })
      .optional()
      .describe('words of the line that the workload logs for each finished job; this SLI is trusted'),
    trusted: z
      .boolean()
      .optional()
      .describe('with `name: access-log`: true lets the log show harm for unattended repairs'),
    name: name.optional().describe('`access-log`, the id of an SLO, or your name for a probe or a log line'),
    enabled: z.boolean().default(true).describe('false switches the SLI off'),
  })
  .refine(({ probe, metric, log, name }) => (metric === undefined) !== ((probe ?? log ?? name) === undefined), {
    message: phrase('takes one of `probe`, `metric` and `name`'),
    params: { hint: '{ workload: web, probe: { port: 80, path: /orders } }' },
  })
  .refine(({ probe, log }) => probe === undefined || log === undefined, {
    message: phrase('takes either `probe` or `log`'),
    params: { hint: phrase('write an entry for each') },
  })
  .refine(({ probe, log, name, trusted }) => trusted === undefined || (name === accessLogName && !probe && !log), {
    message: phrase('`trusted` needs `name: access-log`'),
    params: { hint: '{ workload: web, name: access-log, trusted: true }' },
  })
  .refine(({ metric, label, failures, unit }) => metric !== undefined || (label ?? failures ?? unit) === undefined, {
    message: phrase('`label`, `failures` and `unit` need `metric`'),
    params: { hint: 'metric: jobs_total' },
  })
  .refine(({ label, good, bad }) => label !== undefined || (good ?? bad) === undefined, {
    message: phrase('`good` and `bad` need `label`'),
    params: { hint: 'label: result' },
  });

export type SliEntry = z.output<typeof sliSchema> & {
  /** An earlier `init` chose this probe, and the owner has not accepted it. */
  readonly isUnreviewed?: true;
};

/** Without the query, which may hold a secret. */
const pathnameOf = ({ url, path = '/' }: ProbeSettings): string =>
  URL.parse(url ?? `http://host${path}`)?.pathname ?? path;

export const probeNameOf = (probe: ProbeSettings): string =>
  `probe:${probe.port ?? URL.parse(probe.url ?? '')?.host}${pathnameOf(probe)}`;

export const sliNameOf = ({ name, metric, probe }: SliEntry): string =>
  name ?? metric ?? (probe ? probeNameOf(probe) : logLineName);

export const slisSchema = z
  .array(sliSchema)
  .max(1_000)
  .refine((entries) => entries.filter(({ probe }) => probe).length <= probesMax, {
    message: phrase('has more than 50 probes'),
    params: { hint: phrase('probe only the services where work enters') },
  })
  .superRefine((entries, context) => {
    const keys = entries.map((entry) => `${entry.workload} ${sliNameOf(entry)}`);
    const index = keys.findIndex((key, place) => keys.indexOf(key) < place);
    const params = { hint: phrase('remove one, or give each probe a `name`') };
    if (index >= 0)
      context.addIssue({ code: 'custom', path: [index], message: phrase('repeats an earlier SLI'), params });
  });

export const applicationsSchema = z
  .record(name, z.array(name).min(1))
  .refine(
    (applications) => new Set(Object.values(applications).flat()).size === Object.values(applications).flat().length,
    { message: phrase('names a workload twice'), params: { hint: phrase('put each workload into one application') } },
  );

export interface Probe extends ProbeSettings, Pick<SliEntry, 'isUnreviewed'> {
  readonly workload: string;
  readonly name: string;
}

export const probesIn = (entries: readonly SliEntry[] = []): Probe[] =>
  entries.flatMap((entry) =>
    entry.probe && entry.enabled
      ? {
          ...entry.probe,
          workload: entry.workload,
          name: sliNameOf(entry),
          ...(entry.isUnreviewed && { isUnreviewed: true }),
        }
      : [],
  );

const anyOf = (listed: SliEntry['bad']): string | undefined => (Array.isArray(listed) ? listed.join('|') : listed);

export const metricSlisIn = (entries: readonly SliEntry[] = []): MetricSli[] =>
  entries.flatMap(({ metric, enabled, good, bad, ...rest }) =>
    metric !== undefined && enabled ? { ...rest, metric, good: anyOf(good), bad: anyOf(bad) } : [],
  );

export const sliSettingsOf = (entries: readonly SliEntry[] = []): SliSettings => ({
  disabled: entries.flatMap((entry) => (entry.enabled ? [] : { workload: entry.workload, name: sliNameOf(entry) })),
  probed: probesIn(entries.filter(({ isUnreviewed }) => !isUnreviewed)).map((probe) => ({
    workload: probe.workload,
    path: pathnameOf(probe),
    everyMs: probe.every,
  })),
  trustedLogs: entries
    .filter(({ enabled, log, trusted }) => enabled && (trusted || log !== undefined))
    .map((entry) => ({
      workload: entry.workload,
      name: sliNameOf(entry),
      words: entry.log === undefined ? null : lineTemplateOf(entry.log).key,
    })),
});
