import { z } from 'zod';
import { outboundSettings } from '../../config/outbound.ts';
import { configHttpUrlSchema } from '../../config/units.ts';
import { phrase } from '../../model/messages/language.ts';
import { awsSettings } from '../../net/aws-signer.ts';
import { cloudPollIntervalSetting } from '../shared/cloud-provider.ts';

const name = z.string().min(1).max(255).describe('name of the Auto Scaling group, which is also the node group’s id');

const group = z
  .strictObject({
    name,
    autoscaled: z
      .boolean()
      .optional()
      .describe(
        '`true`: something scales the group in, so the agent moves only its minimum; `false`: its tags are to be ignored, and the agent grows it; detected by default',
      ),
    takeOver: z
      .boolean()
      .default(false)
      .describe('let the agent grow the group and terminate its machines, whatever else seems to size it'),
  })
  .refine(
    ({ autoscaled, takeOver }) => !(autoscaled && takeOver),
    phrase('cannot have both `autoscaled: true` and `takeOver: true`'),
  );

export const awsIntegrationSettings = z.strictObject({
  ...awsSettings.shape,
  groups: z
    .array(group)
    .min(1)
    .max(100)
    .refine((groups) => new Set(groups.map((one) => one.name)).size === groups.length, phrase('names a group twice'))
    .describe('the Auto Scaling groups'),
  interruptionQueue: configHttpUrlSchema
    .optional()
    .describe('URL of an SQS queue to which EventBridge sends Spot notices'),
  replaceOnRebalance: z
    .boolean()
    .default(true)
    .describe('treat a rebalance recommendation as an interruption notice, unless the group uses Capacity Rebalancing'),
  endpoint: configHttpUrlSchema
    .optional()
    .describe('endpoint URL for all AWS services; default: `AWS_ENDPOINT_URL`, otherwise the regional endpoints'),
  interval: cloudPollIntervalSetting,
  proxy: outboundSettings.proxy,
  caFile: outboundSettings.caFile.describe('PEM file of a private CA, trusted as well; by default `AWS_CA_BUNDLE`'),
});

export type AwsSettings = z.output<typeof awsIntegrationSettings>;
