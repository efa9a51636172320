import { z } from 'zod';
import { awsSettings } from '../../collectors/aws-signer.ts';
import { outboundSettings } from '../../config/outbound.ts';
import { webUrl } from '../../config/units.ts';
import { phrase } from '../../model/words/language.ts';
import { pollInterval } from '../cloud-provider.ts';

const name = z.string().min(1).max(255).describe('name of the Auto Scaling group, which is also the node group’s id');

const group = z.strictObject({
  name,
  autoscaled: z
    .boolean()
    .default(false)
    .describe('an autoscaler that leaves no tag owns the count, so only the minimum size is moved'),
});

export const settings = z.strictObject({
  ...awsSettings.shape,
  groups: z
    .array(group)
    .min(1)
    .max(100)
    .refine((groups) => new Set(groups.map((one) => one.name)).size === groups.length, phrase('names a group twice'))
    .describe('the Auto Scaling groups'),
  interruptionQueue: webUrl.optional().describe('URL of an SQS queue to which EventBridge sends Spot notices'),
  replaceOnRebalance: z
    .boolean()
    .default(true)
    .describe('a rebalance recommendation counts as an interruption, unless the group has Capacity Rebalancing'),
  endpoint: webUrl
    .optional()
    .describe('one address for all services; by default `AWS_ENDPOINT_URL`, else the region’s'),
  interval: pollInterval,
  proxy: outboundSettings.proxy,
  caFile: outboundSettings.caFile.describe('PEM file of a private CA, trusted as well; by default `AWS_CA_BUNDLE`'),
});

export type Settings = z.output<typeof settings>;
