import { z } from 'zod';
import { accessSettings } from '../../collectors/access.ts';
import { bytes } from '../../config/units.ts';
import { memberSettings } from '../member-settings.ts';
import { authSettings, hasOneMechanism } from './auth-settings.ts';
import { connectSettings } from './connect/settings.ts';

const { caFile, certFile, keyFile } = accessSettings;

const keys = z.object({
  brokers: z
    .array(z.string().regex(/^[^/@]+:\d+$/, 'is not HOST:PORT'))
    .min(1)
    .describe('some of them; the others are found'),
  tls: z
    .strictObject({ caFile, certFile, keyFile })
    .optional()
    .describe('`{}` where the system trusts their certificates'),
  ...authSettings,
  controllers: z
    .array(z.string().regex(/^\d+@[^/@]+:\d+$/, 'is not ID@HOST:PORT'))
    .optional()
    .describe('KRaft controllers as in `controller.quorum.voters`, where the brokers do not reveal them'),
  acceptDowntime: z
    .array(z.string().min(1))
    .optional()
    .describe('topics that can never spare a replica and may be down while a broker restarts, with `*` for any text'),
  groups: z
    .strictObject({
      include: z
        .array(z.string().min(1))
        .default(['*'])
        .describe('ids, with `*` for any text; a group that is named in full never counts as abandoned'),
      exclude: z.array(z.string().min(1)).default(['console-consumer-*']).describe('the same; it overrides `include`'),
    })
    .prefault({})
    .describe('which consumer groups are monitored'),
  exporterPort: z
    .int()
    .min(1)
    .max(65_535)
    .optional()
    .describe('of the JMX exporter of each broker: slow disks and runaway clients show there'),
  clientBytesPerS: bytes
    .optional()
    .describe('a client id that writes twice this to one broker runs away, and may be limited to it'),
  moveBytesPerS: bytes
    .default(50 * 2 ** 20)
    .describe('throttle while replicas are moved, for each broker that has none'),
  connect: connectSettings,
  ...memberSettings,
});
export const settings = keys.refine(...hasOneMechanism);
export type Settings = z.output<typeof settings>;
