import { existsSync } from 'node:fs';
import { afterAll, beforeAll, describe } from 'vitest';
import { canRun } from '../servers/availability.ts';
import { isNightly } from './fixture/nightly.ts';
import { capacity } from './kubernetes/capacity.ts';
import { example, kubeconfig, sh } from './kubernetes/cluster.ts';
import { firstDay } from './kubernetes/first-day.ts';
import { flinkInPods } from './kubernetes/flink-in-pods.ts';
import { interleavings, owners } from './kubernetes/hands.ts';
import { noHarm } from './kubernetes/no-harm.ts';
import { onCallTable } from './kubernetes/on-call.ts';
import { repairs, revertAction } from './kubernetes/reverts.ts';
import { rights } from './kubernetes/rights.ts';
import { scan } from './kubernetes/scan.ts';
import { serverTrouble } from './kubernetes/server-trouble.ts';

/** The example's cluster: a real control plane and a real node, whose first start builds them. One that runs is used, and left. */
describe.runIf(canRun('kubernetes'))('a real Kubernetes', () => {
  const wasUp = existsSync(kubeconfig);
  beforeAll(async () => {
    await sh(`${example}/build helm; ${example}/up`);
    if (isNightly) await sh(`${example}/metrics`);
  }, 3_600_000);
  afterAll(async () => void (wasUp || (await sh(`${example}/down`))));

  describe('my Kubernetes', firstDay);
  describe.concurrent('rights', rights);
  describe.concurrent('owners', owners);
  describe('scan', scan);
  describe('people', interleavings);
  describe('the on-call table', onCallTable);
  describe.concurrent('reverting a change', revertAction);
  describe.concurrent('faults made by a change', repairs);
  describe('no harm', noHarm);
  if (isNightly) describe('Flink in pods', flinkInPods);
  if (isNightly) describe.concurrent('planned capacity', capacity);
  describe('the API server', serverTrouble);
});
