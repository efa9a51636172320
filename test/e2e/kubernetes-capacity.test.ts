import { afterAll, beforeAll, describe } from 'vitest';
import { canRun } from '../servers/availability.ts';
import { type Agent, type CapacityApis, startCapacityApis } from './kubernetes/capacity-apis.ts';
import { clusterApi } from './kubernetes/capacity-cluster-api.ts';
import { headroom } from './kubernetes/capacity-headroom.ts';
import { serverless } from './kubernetes/capacity-serverless.ts';

describe.runIf(canRun('kubernetes'))('a real API server without controllers', () => {
  let apis: CapacityApis;
  let kubernetes: Agent;
  beforeAll(async () => {
    apis = await startCapacityApis();
    kubernetes = await apis.open('kubernetes', { kubelets: 'none' });
  }, 300_000);
  afterAll(() => Promise.try(() => kubernetes?.close()).finally(() => apis?.stop()));

  describe('Knative and KEDA', () =>
    serverless(
      () => apis,
      () => kubernetes,
    ));
  describe('Cluster API', () => clusterApi(() => apis));
  describe('Karpenter and the Cluster Autoscaler', () =>
    headroom(
      () => apis,
      () => kubernetes,
    ));
});
