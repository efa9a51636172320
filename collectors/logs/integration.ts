import { hostname } from 'node:os';
import { z } from 'zod';
import type { Integration, IntegrationContext } from '../../agent/integration.ts';
import type { EntityRef } from '../../model/entity.ts';
import { phrase } from '../../model/messages/language.ts';
import { compileLogFilePattern, logOwnerKinds, validLogPathPattern } from './file-pattern.ts';
import type { LogSources } from './logs-collector.ts';

const id = z.string().min(1).max(255).optional();

/** Settings that say which instance, workload or node the logs belong to. At most one may be set. */
const writer = {
  instance: id.describe('the instance that these logs belong to'),
  workload: id.describe('the workload that these logs belong to'),
  node: id.describe('the node that these logs belong to'),
};
type Writer = z.output<z.ZodObject<typeof writer>>;

const unitName = z
  .string()
  .min(1)
  .describe('a systemd unit, or the syslog identifier of a process that runs in no unit');

const hasAtMostOneOwner = (given: Writer): boolean =>
  logOwnerKinds.filter((kind) => given[kind] !== undefined).length <= 1;
const multipleOwnersError = phrase('may set only one of `instance`, `workload` and `node`');

const settings = z.object({
  files: z
    .array(
      z
        .strictObject({
          path: z
            .string()
            .regex(
              validLogPathPattern,
              phrase(
                'is not a valid path pattern; only `*`, `**`, `?`, `{instance}`, `{workload}` and `{node}` are supported',
              ),
            )
            .describe(
              'path pattern: `*` and `**` are wildcards, and `{instance}` matches the name of the instance that writes the file',
            ),
          ...writer,
        })
        .refine(hasAtMostOneOwner, multipleOwnersError),
    )
    .default([])
    .describe('log files to tail'),
  journal: z
    .strictObject({
      folder: z.string().min(1).optional().describe('journal directory; default: the journal of this host'),
      units: z
        .array(z.strictObject({ unit: unitName, ...writer }).refine(hasAtMostOneOwner, multipleOwnersError))
        .default([])
        .describe('maps systemd units to entities; lines of other units belong to this host'),
    })
    .optional()
    .describe('read the systemd journal; `{}` uses the defaults'),
  here: id.describe('node id of this host, as `homeostat status` shows it; default: its host name'),
});

function sourcesOf(given: z.output<typeof settings>, pathOf: IntegrationContext['pathOf']): LogSources {
  const { files, journal } = given;
  return {
    files: files.map((file) => compileLogFilePattern(pathOf(file.path), refOf(file))),
    journal:
      journal === undefined
        ? null
        : {
            folder: journal.folder === undefined ? null : pathOf(journal.folder),
            writers: new Map(journal.units.flatMap((one) => [[one.unit, refOf(one)] as const]).filter(isNamed)),
          },
    here: { kind: 'node', id: given.here ?? hostname() },
  };
}

const isNamed = (entry: readonly [string, EntityRef | null]): entry is [string, EntityRef] => entry[1] !== null;

function refOf(given: Writer): EntityRef | null {
  const kind = logOwnerKinds.find((one) => given[one] !== undefined);
  return kind === undefined ? null : { kind, id: given[kind]! };
}

export const logsIntegration: Integration<typeof settings> = {
  kind: 'logs',
  means: phrase('log files on this machine, and the systemd journal'),
  needs: phrase('read permission: usually the group `adm` for files, and `systemd-journal` for the journal'),
  settings,
  example: {
    files: [{ path: '/var/log/orders/{instance}.log' }, { path: '/var/log/nginx/*.log', workload: 'gateway' }],
    journal: { units: [{ unit: 'nginx.service', workload: 'gateway' }] },
  },
  hasLocalState: true,
  trust: 'queried',
  owns: [],
  actions: [],
  async check(given, { pathOf }) {
    const { checkLogs } = await import('./check.ts');
    return checkLogs(sourcesOf(given, pathOf));
  },
  async open(given, { clock, timer, kept: store, pathOf }) {
    const { logsCollector } = await import('./logs-collector.ts');
    const collector = logsCollector({ ...sourcesOf(given, pathOf), clock, timer, store });
    return { ok: true, collector, actuator: null };
  },
};
