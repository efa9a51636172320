import { z } from 'zod';
import { durationMsSchema } from '../../config/units.ts';
import { phrase } from '../../model/messages/language.ts';
import { isIpAddressOrCidr } from '../../model/security/address.ts';
import { addressBlockMsMax } from '../../model/security/containment-kinds.ts';

const networks = z
  .array(z.string().refine(isIpAddressOrCidr, phrase('is not an IP address or a CIDR range such as 10.0.0.0/8')))
  .default([]);

export const containmentSchema = z.strictObject({
  blockFor: durationMsSchema
    .refine((ms) => ms >= 1_000 && ms <= addressBlockMsMax, phrase('is not between 1s and 7d'))
    .default(3_600_000)
    .describe('how long an address stays blocked; a playbook may choose less'),
  blocksMax: z.int().min(0).max(1_000).default(100).describe('maximum number of blocked addresses per host'),
  neverBlock: networks.describe('addresses and CIDR ranges that are never blocked, such as offices, VPNs and bastions'),
  clusterNetworks: networks.describe(
    'CIDR ranges that hold every cluster member, and are never blocked; without them a block needs the address of every node',
  ),
  askForDestinations: z
    .boolean()
    .default(true)
    .describe('whether `traffic.block-destination` needs an approval even under an `auto` rule'),
  neverLock: z
    .array(z.string().min(1))
    .default([])
    .describe('accounts that are never locked, in addition to root and the agent’s own'),
});

export type ContainmentPolicy = z.output<typeof containmentSchema>;
