import { z } from 'zod';
import { entityListKinds, entitySortKeys } from '../views/entities/types.ts';

const name = z.string().max(300);

export const entityEndpoints = {
  inventory: {
    method: 'get',
    path: '/v1/inventory',
    scope: 'read',
    summary: 'The current inventory of the cluster',
  },
  changeSets: {
    method: 'get',
    path: '/v1/changes',
    scope: 'read',
    summary: 'The change sets of the last day, newest first; the values in their diffs need the scope logs',
  },
  measuredCluster: {
    method: 'get',
    path: '/v1/measured-cluster',
    scope: 'read',
    summary: 'The inventory with its recent load and service times, from which `chaos capture` writes a scenario',
  },
  entities: {
    method: 'get',
    path: '/v1/entities',
    scope: 'read',
    summary: 'One page of the workloads, instances, nodes, queues, jobs or namespaces, unhealthy first',
    query: z.object({
      kind: z.enum(entityListKinds).default('workloads'),
      namespace: name.optional(),
      parent: name.optional().describe('such as `workload/shop/api` or `node/node-1`'),
      filter: z.string().max(200).optional().describe('terms that must all match: `text`, `label=value` or `!term`'),
      sort: z.enum(entitySortKeys).default('health'),
      reverse: z.enum(['true', 'false']).default('false'),
      healthy: z
        .enum(['auto', 'show', 'fold'])
        .default('auto')
        .describe('`auto` folds the healthy rows of a long list that has unhealthy ones'),
      offset: z.coerce.number().int().min(0).default(0),
      limit: z.coerce.number().int().min(1).max(500).default(50),
    }),
  },
  entity: {
    method: 'get',
    path: '/v1/entity',
    scope: 'read',
    summary: 'One entity: state, charts, changes, events, dependencies, incidents, holds and permitted actions',
    query: z.object({ entity: name.min(1) }),
  },
  traffic: {
    method: 'get',
    path: '/v1/traffic',
    scope: 'read',
    summary: 'The rates, errors and latencies on the map: of up to 50 components, those with a symptom first',
  },
} as const;
