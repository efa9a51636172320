import type { InventoryPart } from '../../model/inventory.ts';
import { type Cloud, onGroup } from '../servers/cloud-driver.ts';
import { actuatorContract } from './actuator-contract.ts';
import { collectorContract } from './collector-contract.ts';

export interface CloudFixture {
  /** Each is opened on the same cloud; the contract runs two collectors at once. */
  readonly clouds: readonly Cloud[];
  readonly cutOff: Cloud;
  readonly groupId: string;
  kill(): Promise<unknown>;
  pause(): Promise<unknown>;
  revive(): Promise<unknown>;
  looksDown(part: InventoryPart): boolean;
}

/** Both contracts for a provider of node groups. */
export function cloudContracts(name: string, fixture: () => CloudFixture): void {
  let turn = 0;
  collectorContract(name, () => {
    const { clouds, cutOff, groupId, kill, pause, revive, looksDown } = fixture();
    return {
      clock: clouds[0]!.clock,
      passTime: null,
      collector: () => clouds[turn++ % clouds.length]!.collector,
      cutOffCollector: () => cutOff.collector,
      measured: { kind: 'node-group', id: groupId },
      ...{ kill, pause, revive, looksDown },
      looksWell: (part) => !looksDown(part),
      close: () => {},
    };
  });
  actuatorContract(name, () => {
    const { clouds, groupId } = fixture();
    const { actuator, clock, group } = clouds[0]!;
    const count = async () => `${(await group(groupId)).desired}`;
    return {
      actuator,
      clock,
      passTime: null,
      effective: async () => onGroup(groupId, 'grow', { to: Number(await count()) + 1 }),
      onUnknownTarget: onGroup('unknown', 'grow', { to: 1 }),
      unsupported: onGroup(groupId, 'reserve', { nodes: 1 }),
      generation: count,
      mark: count,
      close: () => {},
    };
  });
}
