import { z } from 'zod';
import { consumerGroupSelection } from '../../collectors/shared/consumers/selection.ts';
import { bytesSchema } from '../../config/units.ts';
import { httpAccessSettings } from '../../net/access.ts';
import { engineMemberSettings } from '../shared/member-settings.ts';
import { atMostOneSaslMechanismCheck, kafkaAuthSettings } from './auth-settings.ts';
import { kafkaConnectSettings } from './connect/settings.ts';

const { caFile, certFile, keyFile } = httpAccessSettings;

const keys = z.object({
  brokers: z
    .array(z.string().regex(/^[^/@]+:\d+$/, 'is not HOST:PORT'))
    .min(1)
    .describe('bootstrap servers; the other brokers are discovered'),
  tls: z
    .strictObject({ caFile, certFile, keyFile })
    .optional()
    .describe('enables TLS; `{}` uses the system’s CA certificates'),
  ...kafkaAuthSettings,
  controllers: z
    .array(z.string().regex(/^\d+@[^/@]+:\d+$/, 'is not ID@HOST:PORT'))
    .optional()
    .describe('KRaft controllers as in `controller.quorum.voters`; needed only if the brokers do not report them'),
  acceptDowntime: z
    .array(z.string().min(1))
    .optional()
    .describe(
      'topics without a spare in-sync replica that may be unavailable while a broker restarts; `*` is a wildcard',
    ),
  groups: consumerGroupSelection,
  exporterPort: z
    .int()
    .min(1)
    .max(65_535)
    .optional()
    .describe(
      'port of the JMX exporter on each broker; needed to detect slow disks, runaway clients, a failed log cleaner and saturation',
    ),
  clientBytesPerS: bytesSchema
    .optional()
    .describe('produce quota for a runaway client: a client id that writes twice this rate to one broker'),
  moveBytesPerS: bytesSchema
    .default(50 * 2 ** 20)
    .describe('replication throttle during a reassignment, for brokers that have none'),
  connect: kafkaConnectSettings,
  ...engineMemberSettings,
});
export const kafkaSettings = keys.refine(...atMostOneSaslMechanismCheck);
export type KafkaSettings = z.output<typeof kafkaSettings>;
