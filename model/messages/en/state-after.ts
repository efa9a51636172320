import type { NamedReference } from '../../plans/state-after.ts';
import { phrase, t, translated } from '../language.ts';

type Names = readonly string[];

const obstacles = {
  'no-node': phrase('no other node is ready and schedulable'),
  selector: phrase('no schedulable node matches its node selector or node affinity'),
  volume: phrase('no matching node can attach its volumes'),
  taint: phrase('the matching nodes have taints that it does not tolerate'),
  'host-port': phrase('its host port is taken on every matching node'),
  affinity: phrase('no matching node meets its affinity to other instances'),
  'anti-affinity': phrase('anti-affinity excludes every matching node'),
  spread: phrase('its topology spread constraint excludes every matching node'),
  room: phrase('no matching node has room for its resource requests'),
};
export type PlacementObstacle = keyof typeof obstacles;

export const stateAfterMessages = {
  'tied-to-node': (it: { instance: string; volume: string; node: string }) =>
    t`${it.instance} cannot run on another node: its volume ${it.volume} is only on ${it.node}`,
  'no-node-fits': (it: { instance: string; obstacle: PlacementObstacle }) =>
    t`${it.instance} would stay pending: ${translated(obstacles[it.obstacle])}`,
  'placement-unchecked': (it: { instance: string; constraint: string }) =>
    t`${it.instance} may stay pending: ${it.constraint} cannot be checked`,
  'node-partly-watched': ({ node }: { node: string }) =>
    t`${node} may run instances in namespaces that are not watched; whether they can move is unknown`,
  'node-volumes-unreadable': ({ node }: { node: string }) => t`the local volumes of ${node} cannot be read`,
  'scale-in-deletes-data': (it: { workload: string; volumes: Names }) =>
    t`scaling ${it.workload} in deletes the volumes of the removed replicas (${it.volumes.join(', ')})`,
  'volume-deletion-pending': (it: { instance: string; volume: string }) =>
    t`volume ${it.volume} was deleted, and lasts only while ${it.instance} uses it; save its data first`,
  'replacement-may-not-start': (it: { workload: string; changed: string }) =>
    t`a new instance of ${it.workload} may not start, because of a change to ${it.changed}`,
  'ephemeral-data-lost': (it: { workload: string; volumes: Names }) =>
    t`a replaced instance of ${it.workload} loses the contents of ${it.volumes.join(', ')}`,
  'older-version-on-data': (it: { workload: string; volumes: Names }) =>
    t`an earlier version of ${it.workload} would open data that the current one may have migrated (volumes: ${it.volumes.join(', ')})`,
  'reference-would-dangle': ({ from, to }: NamedReference) => t`${from} needs ${to}, which would be missing`,
  'reference-dangles': ({ from, to }: NamedReference) => t`${from} needs ${to}, which is missing`,
  'reference-unchecked': ({ from, to }: NamedReference) => t`${from} may need ${to}, which may be missing afterwards`,
  'version-unchecked': (it: { workload: string; version: string }) =>
    t`the references of version ${it.version} of ${it.workload} cannot be checked`,
  'read-by': (it: { object: string; readers: Names }) => t`${it.object} is used by ${it.readers.join(', ')}`,
  'new-consequence': ({ why }: { why: string }) => t`new since the approval was requested: ${why}`,
  'ready-after-move': (it: { workload: string; ready: number; wanted: number }) =>
    t`${it.workload} has ${it.ready} of ${it.wanted} instances ready after the drain`,
  'references-resolve': ({ object }: { object: string }) => t`the revert of ${object} left no dangling reference`,
};
