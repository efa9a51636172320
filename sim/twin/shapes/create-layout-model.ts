import type { EngineLayout } from '../../../model/cluster/layout.ts';
import type { RandomStream } from '../kernel/random.ts';
import { BatchJobModel } from './batch-job.ts';
import { BlockReplicasModel } from './block-replicas.ts';
import type { DataPlacementSimulation } from './layout-model.ts';
import { PartitionReplicasModel } from './partition-replicas.ts';
import { StreamJobModel } from './stream-job.ts';

export function createLayoutModel(layout: EngineLayout, random: RandomStream): DataPlacementSimulation {
  switch (layout.kind) {
    case 'partitions':
      return new PartitionReplicasModel(layout);
    case 'blocks':
      return new BlockReplicasModel(layout, random);
    case 'stream':
      return new StreamJobModel(layout);
    case 'batch':
      return new BatchJobModel(layout, random);
    default:
      return layout satisfies never;
  }
}
