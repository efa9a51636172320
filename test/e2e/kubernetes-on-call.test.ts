import { describe } from 'vitest';
import { canRun } from '../servers/availability.ts';
import { useExampleCluster } from './kubernetes/example-cluster.ts';
import { onCallTests } from './kubernetes/on-call.ts';

describe.runIf(canRun('kubernetes'))('a real Kubernetes', () => {
  useExampleCluster();

  describe('the on-call table', onCallTests);
});
