import { z } from 'zod';
import { outboundSettings } from '../../../config/outbound.ts';
import { durationMsSchema } from '../../../config/units.ts';
import type { ConditionType } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { hostSelectorSchema } from '../core-settings.ts';
import type { HostFeatureSettings } from '../feature.ts';

const source = z.string().min(1);
const { proxy, caFile } = outboundSettings;

const feeds = z.strictObject({
  osv: z
    .union([source, z.array(source)])
    .optional()
    .describe('OSV records: JSON files, folders or zip archives, or their URLs'),
  kev: source.optional().describe("file or URL of CISA's Known Exploited Vulnerabilities, in JSON"),
  epss: source.optional().describe('file or URL of the EPSS scores, in CSV, plain or gzip'),
  maxAge: durationMsSchema.prefault('7d').describe('age at which a feed is reported as stale; it is still used'),
  proxy,
  caFile,
});
export type VulnerabilityFeedSettings = z.output<typeof feeds>;

const packages = z.strictObject({
  install: z
    .union([z.boolean(), hostSelectorSchema])
    .default(false)
    .describe('whether the forced command allows fetching and installing, or the hosts and groups on which it does'),
  restartServices: z
    .union([z.boolean(), hostSelectorSchema])
    .default(false)
    .describe(
      'whether the forced command allows restarting services outside `units` after a patch, or the hosts and groups on which it does',
    ),
  neverRestart: z
    .array(
      z
        .string()
        .regex(/^[\w:.@*-]{1,250}$/, phrase('must be the name of a service, in which * stands for any characters')),
    )
    .default([])
    .describe('services that `restartServices` leaves alone; a name may contain `*`'),
  manager: z.enum(['auto', 'apt', 'dnf']).default('auto').describe('`auto`: apt where dpkg has packages, else dnf'),
  refreshEvery: durationMsSchema
    .refine((ms) => ms >= 5_000, phrase('is shorter than 5s'))
    .prefault('6h')
    .describe('interval between refreshes of a host’s package lists'),
  lockTimeout: durationMsSchema
    .refine((ms) => ms <= 3_600_000, phrase('is longer than 1h'))
    .prefault('30s')
    .describe('how long to wait for the package manager’s lock'),
  feeds: feeds
    .prefault({})
    .describe('vulnerability feeds that rank the updates (docs/reference/rules/vulnerabilities.md)'),
});
export type PackageSettings = z.output<typeof packages>;

export const packagesFeatureSettings = {
  packages: packages.optional().describe('list pending updates; `{}` uses the defaults'),
};
export type PackagesFeatureSettings = HostFeatureSettings<typeof packagesFeatureSettings>;

export const packageListsUnavailableType: ConditionType = {
  id: 'package-lists-unavailable',
  title: phrase('Pending updates of * are unknown'),
  layer: 'configuration',
  severity: 4,
  holdDownMs: 3_600_000,
};

export const installInterruptedType: ConditionType = {
  id: 'package-install-interrupted',
  title: phrase('A package installation was interrupted on *'),
  layer: 'configuration',
  severity: 4,
  holdDownMs: 600_000,
};

export const rollbackUndoneType: ConditionType = {
  id: 'package-rollback-undone',
  title: phrase('A version that was rolled back is installed again on *'),
  layer: 'configuration',
  severity: 3,
  holdDownMs: 60_000,
};
