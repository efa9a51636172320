import { z } from 'zod';
import { configHttpUrlSchema, durationMsSchema } from '../../../config/units.ts';
import { workloadRoles } from '../../../model/cluster/membership.ts';
import type { ConditionType } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { hostNamePattern, hostSelectorSchema } from '../core-settings.ts';
import type { HostFeatureSettings } from '../feature.ts';

export const unitOperations = ['restart', 'start', 'stop'] as const;
export type UnitOperation = (typeof unitOperations)[number];

/**
 * A systemd service name. `*` is allowed only after `@`, as in `kafka@*`, so that a wildcard cannot match `sshd` by
 * accident.
 */
const unitName = z
  .string()
  .max(200)
  .regex(/^\w[\w:.\\-]*(@[\w:.\\*-]+)?$/, phrase('is not a service such as nginx, kafka@1.service or kafka@*'))
  .refine((name) => !/\.(socket|target|timer|mount|path|slice|scope)$/.test(name), phrase('is not a service'));

const probe = z.union([
  z.strictObject({ http: configHttpUrlSchema.describe('URL that must return a status below 400') }),
  z.strictObject({ tcp: z.int().min(1).max(65_535).describe('a port that must accept connections on 127.0.0.1') }),
  z.strictObject({
    command: z.array(z.string().min(1)).min(1).describe('command that runs as root, and must exit with 0'),
  }),
]);

const unit = z.strictObject({
  name: unitName.describe('such as `nginx`, `kafka@1.service` or `kafka@*`'),
  hosts: hostSelectorSchema.optional().describe('the hosts and groups that run it; default: all that have it'),
  workload: z
    .string()
    .regex(hostNamePattern)
    .optional()
    .describe('name of the workload; default: the unit name without its instance and suffix'),
  role: z.enum(workloadRoles).optional().describe('role of the workload, for policy rules; default: `worker`'),
  actions: z
    .array(z.enum(unitOperations))
    .optional()
    .describe('actions that the forced command allows on the unit; default: all three'),
  probe: probe.optional().describe('a health check that runs on the host with every poll, for up to 2 s'),
  startTimeout: durationMsSchema.optional().describe('how long after a start the probe may fail; default: 1m'),
  member: z.string().min(1).optional().describe('id of the engine member that it runs, or `none`'),
  labels: z.record(z.string(), z.string()).optional().describe('labels of its instances'),
});
export type WatchedUnitSettings = z.output<typeof unit>;

export const systemdUnitsSettings = {
  units: z
    .array(z.union([unitName, unit]))
    .default([])
    .describe('the systemd services to watch: names, or objects with `name`'),
};
export type SystemdUnitsFeatureSettings = HostFeatureSettings<typeof systemdUnitsSettings>;

export const unitCrashLoopType: ConditionType = {
  id: 'unit-crash-loop',
  title: phrase('systemd keeps restarting *'),
  layer: 'instance',
  severity: 3,
  holdDownMs: 15_000,
};
