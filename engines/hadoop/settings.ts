import { z } from 'zod';
import { accessSettings, address } from '../../collectors/access.ts';
import { durationMs } from '../../config/units.ts';
import { memberSettings } from '../member-settings.ts';
import { yarnFilterSettings } from '../yarn-applications.ts';

const file = z.string().min(1);

export const settings = z.object({
  nameNodes: z
    .array(address)
    .default([])
    .describe('web address of each, of all name services; the active ones are found'),
  resourceManagers: z.array(address).default([]).describe('web address of each; the active one is found'),
  keytabFile: file
    .optional()
    .describe('of the agent’s principal, where the cluster has Kerberos; `curl` does the negotiating'),
  userName: z
    .string()
    .regex(/^[\w.-]+$/, 'is not a name')
    .default('hdfs')
    .describe('who the agent says it is, where the cluster has no Kerberos'),
  hdfsCommand: file.optional().describe('the program `hdfs`, for `dfsadmin -refreshNodes` and `balancer`'),
  hostsFile: file.optional().describe('the JSON file that the NameNodes read as `dfs.hosts`'),
  replication: z.int().min(1).default(3).describe('so many DataNodes always stay in service'),
  spareQueue: z.string().min(1).optional().describe('queue of YARN to which an application that waits may be moved'),
  stalledAfter: durationMs
    .default(3_600_000)
    .describe('a MapReduce or Tez application hangs where its progress has stood still for so long'),
  ...yarnFilterSettings,
  ...accessSettings,
  ...memberSettings,
});
export type Settings = z.output<typeof settings>;
