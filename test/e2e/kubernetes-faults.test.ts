import { describe } from 'vitest';
import { canRun } from '../servers/availability.ts';
import { isNightly } from './fixture/nightly.ts';
import { apiConnectionFaultTests } from './kubernetes/api-server-faults.ts';
import { useExampleCluster } from './kubernetes/example-cluster.ts';
import { noHarmTests } from './kubernetes/no-harm.ts';
import { changeFaultTests, revertActionTests } from './kubernetes/reverts.ts';

describe.runIf(canRun('kubernetes'))('a real Kubernetes', () => {
  useExampleCluster();

  // These mostly wait for hold-downs, and each agent watches only its own namespaces. At night they are too many for that.
  describe('in separate namespaces', { concurrent: !isNightly }, () => {
    describe.concurrent('reverting a change', revertActionTests);
    describe('faults caused by a change', changeFaultTests);
    describe('no harmful actions', noHarmTests);
    describe('the connection to the API server', apiConnectionFaultTests);
  });
});
