import { afterAll, beforeAll, expect, test } from 'vitest';
import { systemTime } from '../../daemon/system-clock.ts';
import { checkKubernetes } from '../../engines/kubernetes/check.ts';
import { kubeApiPath } from '../../engines/kubernetes/collections.ts';
import { scanKubernetes } from '../../engines/kubernetes/scan.ts';
import { connectToKubernetes } from '../../engines/shared/kube-connect.ts';
import type { Condition } from '../../model/conditions/condition.ts';
import { adviceCases, drainingMachine } from '../engines/kubernetes/advice-cases.ts';
import { adviceObjects, expectAdvice } from '../engines/kubernetes/expect-advice.ts';
import { startKubeApiServer } from '../servers/kube-apiserver.ts';
import { until } from '../servers/until.ts';

/* Scans a real API server, and runs the printed changes on it. No controller runs, so the test writes the statuses. */

let kube: Awaited<ReturnType<typeof startKubeApiServer>>;
let found: readonly Condition[];

const schema = { openAPIV3Schema: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true } };
const machines = {
  metadata: { name: 'machines.cluster.x-k8s.io' },
  spec: {
    group: 'cluster.x-k8s.io',
    scope: 'Namespaced',
    names: { kind: 'Machine', plural: 'machines' },
    versions: [{ name: 'v1beta2', served: true, storage: true, schema, subresources: { status: {} } }],
  },
};

beforeAll(async () => {
  kube = await startKubeApiServer(['--disable-admission-plugins=TaintNodesByCondition']);
  const access = { kubeconfig: kube.kubeconfig };
  const api = await connectToKubernetes(access);
  const create = (path: string, body: object) => api.request({ method: 'POST', path, body });
  await create('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', machines);
  for (const [name] of [...adviceCases, ['machines']]) await create('/api/v1/namespaces', { metadata: { name } });
  await until('the CRD', () => kube.kubectl(['get', 'machines', '-o=json']), 120_000);
  for (const { collection, status, ...body } of [...adviceObjects, { ...drainingMachine, collection: 'machines' }]) {
    const { name, namespace = null, finalizers } = body.metadata;
    const path = kubeApiPath(body.apiVersion, collection, namespace);
    await create(path, body);
    const patch = [{ op: 'add', path: '/status', value: status }];
    if (status) await api.request({ method: 'PATCH', path: `${path}/${name}/status`, body: patch });
    if (finalizers) await api.request({ method: 'DELETE', path: `${path}/${name}` });
  }
  // The clock is ahead, so that every fault has outlasted its grace period.
  const clock = { nowMs: () => Date.now() + 600_000 };
  const setAt = (atMs: number, run: () => void) => {
    const timeout = setTimeout(run, atMs - clock.nowMs());
    return () => clearTimeout(timeout);
  };
  found = (
    await scanKubernetes(access, [], { clock, timer: { setAt }, pathOf: String, signal: AbortSignal.timeout(120_000) })
  ).conditions;
}, 900_000);
afterAll(() => kube?.stop());

test.each(adviceCases)('%s prints kubectl %s', (namespace, verb, fact) => {
  const command = expectAdvice(found, namespace, verb, fact);
  if (command && verb !== 'describe') kube.kubectl(command.slice(1));
});

test('a draining machine keeps its finalizer, and the finding says what it waits for', () => {
  expectAdvice(found, 'machines', 'describe', 'shop/db-0');
});

test('a misspelt namespace is never reported as healthy', async () => {
  const [access, signal] = [{ kubeconfig: kube.kubeconfig }, AbortSignal.timeout(240_000)];
  const scan = (...namespaces: string[]) =>
    scanKubernetes(access, namespaces, { ...systemTime, pathOf: String, signal });
  await expect(scan('shpo')).rejects.toThrow('shpo');
  expect((await scan('default', 'shpo')).notes).toEqual([expect.stringContaining('shpo')]);
  const findings = await checkKubernetes(access, { namespaces: ['default', 'shpo'], kubelets: 'none' }, signal);
  expect(findings.filter(({ what }) => what === 'names')).toMatchObject([{ says: expect.stringContaining('shpo') }]);
});
