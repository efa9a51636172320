import { expect, test } from 'vitest';
import { vanishedLaunches } from '../../../agent/capacity/nodes/vanished-machines.ts';
import { matchNodesToMachines } from '../../../agent/monitor/match-nodes.ts';
import { nodeGroupSettings } from '../../../agent/policy/node-settings.ts';
import type { NodeGroup } from '../../../model/capacity/node-group.ts';
import { minuteMs } from '../../../model/time.ts';

type Life = readonly [created: number, deleted: number, joined?: number];

/** The minutes at which a fault begins, each with its cause, and ends. `joinWithin` is 15 min. */
function changesOver(lives: readonly Life[], fields: object): (number | string)[] {
  const changes: (number | string)[] = [];
  let [groups, last]: [readonly NodeGroup[], unknown] = [[], undefined];
  for (let minute = 0; minute < 90; minute++) {
    const live = lives.flatMap(([from, to, joined = to], i) =>
      minute >= from && minute < to ? { id: `m${i}`, from, joined } : [],
    );
    const members = live.map(({ id, from }) => ({
      id,
      names: [],
      providerId: `lab:///${id}`,
      state: 'running',
      createdAtMs: from * minuteMs,
      ...fields,
    }));
    const nodes = [{ id: 'system' }, ...live.filter(({ joined }) => minute >= joined)].map(({ id }) => ({
      id,
      providerId: `lab:///${id}`,
      state: 'ready',
      labels: {},
    }));
    const inventory = {
      nodes,
      instances: [],
      nodeGroups: [{ id: 'pool', control: { by: 'agent' }, members }],
    } as never;
    groups = matchNodesToMachines(inventory, [], groups, minute * minuteMs).nodeGroups;
    const cause = vanishedLaunches(
      groups[0]!,
      nodeGroupSettings(groups[0]!, undefined),
      inventory,
      minute * minuteMs,
    )[0]?.cause;
    if (cause !== last) changes.push(minute, ...(cause ? [cause] : []));
    last = cause;
  }
  return changes;
}

const rounds = (count: number, minutes: number) =>
  Array.from({ length: count }, (_, i): Life => [i * minutes, (i + 1) * minutes]);
const failed = { state: 'failed', failure: { cause: 'quota-exceeded', detail: 'quota' } };

test.each<[string, Life[], (number | string)[], object?]>([
  ['replaced at the deadline, until one joins', [...rounds(3, 15), [45, 50, 47]], [15, 'unjoined', 47]],
  ['replaced before the deadline, until the group gives up', rounds(3, 10), [10, 'unjoined', 40]],
  ['replaced quickly, three times', rounds(4, 3), [9, 'unjoined', 22]],
  ['that fail to launch and are replaced', rounds(3, 5), [5, 'quota-exceeded', 25], failed],
  ['replaced quickly, once', [...rounds(1, 7), [7, 90, 9]], []],
  ['of one order that is withdrawn', new Array(4).fill([0, 10]), []],
  ['that joined and were consolidated', rounds(4, 10).map(([from, to]) => [from, to, from + 2]), []],
  ['of a group outside the cluster', rounds(4, 10), [], { providerId: undefined }],
])('machines %s', (_, lives, changes, fields = {}) => expect(changesOver(lives, fields)).toEqual(changes));
