import { describe } from 'vitest';
import { canRun } from '../servers/availability.ts';
import { isNightly } from './fixture/nightly.ts';
import { concurrentChangeTests, ownerTests } from './kubernetes/actions.ts';
import { apiServerFaultTests } from './kubernetes/api-server-faults.ts';
import { badPatchTests } from './kubernetes/bad-patches.ts';
import { capacityTests } from './kubernetes/capacity.ts';
import { useExampleCluster } from './kubernetes/example-cluster.ts';
import { flinkPodTests } from './kubernetes/flink-in-pods.ts';
import { gettingStartedTests } from './kubernetes/getting-started.ts';
import { longTailTests } from './kubernetes/long-tail.ts';
import { permissionTests } from './kubernetes/permissions.ts';
import { scanTests } from './kubernetes/scan.ts';
import { stateAfterTests } from './kubernetes/state-after.ts';

describe.runIf(canRun('kubernetes'))('a real Kubernetes', () => {
  useExampleCluster();

  describe('the getting-started guide', gettingStartedTests);
  describe.concurrent('RBAC permissions', permissionTests);
  describe('scan', scanTests);
  // Not beside the permissions: this installs an operator's kind, for which `doctor` then misses a permission.
  describe.concurrent('workloads with other owners', ownerTests);
  describe('concurrent changes by operators', concurrentChangeTests);
  if (isNightly) describe('faults that no rule can fix', longTailTests);
  if (isNightly) describe.concurrent('bad patches', badPatchTests);
  if (isNightly) describe('the state after an action', stateAfterTests);
  if (isNightly) describe('Flink in pods', flinkPodTests);
  if (isNightly) describe.concurrent('planned capacity', capacityTests);
  describe('the API server', apiServerFaultTests);
});
