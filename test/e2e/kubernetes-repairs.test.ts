import { describe } from 'vitest';
import { canRun } from '../servers/availability.ts';
import { useExampleCluster } from './kubernetes/example-cluster.ts';
import { repairTests } from './kubernetes/repairs.ts';

describe.runIf(canRun('kubernetes'))('a real Kubernetes', () => {
  useExampleCluster();

  describe('repairs', repairTests);
});
