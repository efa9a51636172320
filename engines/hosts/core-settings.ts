import { z } from 'zod';
import { durationMsSchema } from '../../config/units.ts';
import { phrase } from '../../model/messages/language.ts';

/**
 * Values that match these patterns cannot be mistaken for an `ssh` option, or inject shell syntax into a ProxyCommand.
 */
export const hostNamePattern = /^[A-Za-z0-9_][\w.-]{0,252}$/;
export const hostAddressPattern = /^[A-Za-z0-9_:][\w.:-]{0,252}$/;
export const userNamePattern = /^[A-Za-z0-9_][\w.@-]{0,63}$/;

const file = z.string().min(1);
const name = z.string().regex(hostNamePattern, phrase('is not a host name'));
const user = z.string().regex(userNamePattern, phrase('is not a user name'));
const port = z.int().min(1).max(65_535);

/** Names of hosts or groups, with `*` as a wildcard. */
export const hostSelectorSchema = z.array(z.string().min(1)).min(1);

const host = z.strictObject({
  name: name.describe('id of its node'),
  address: z
    .string()
    .regex(hostAddressPattern, phrase('is not a host name'))
    .optional()
    .describe('host name or IP address for `ssh`; default: `name`'),
  port: port.optional().describe('its SSH port'),
  user: user.optional().describe('the account on this host'),
  identityFile: file.optional().describe('the private key for this host'),
  groups: z.array(name).optional().describe('groups that it belongs to'),
  zone: name.optional().describe('its failure domain'),
  labels: z.record(z.string(), z.string()).optional().describe('labels of its node'),
});

export const hostsCoreSettings = z.object({
  hosts: z
    .array(z.union([name, host]))
    .default([])
    .describe('names as `ssh` accepts them, or objects with `name`'),
  inventory: file.optional().describe('an Ansible inventory: a file or a folder'),
  limit: hostSelectorSchema
    .optional()
    .describe('only these hosts and groups; as in Ansible, `!` excludes and `&` intersects'),
  user: user.optional().describe('the account on every host; it overrides `ansible_user`'),
  port: port.optional().describe('default SSH port'),
  identityFile: file.optional().describe('the private key for every host; it overrides that of the inventory'),
  sshConfig: file.optional().describe('read instead of `~/.ssh/config`'),
  knownHostsFile: file.optional().describe('read instead of `~/.ssh/known_hosts`; an unknown key is never accepted'),
  interval: durationMsSchema
    .refine((ms) => ms >= 1_000, phrase('is shorter than 1s'))
    .optional()
    .describe('polling interval per host; default: 5s, or 75ms times the number of hosts if that is longer'),
});
export type HostsCoreSettings = z.output<typeof hostsCoreSettings>;
