import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'vitest';
import { canRun } from '../servers/availability.ts';
import { checkHungAndIdleWorker, type JobQueue } from './job-queue/hung-worker.ts';
import { appManifest, kubeconfig, TestNamespace } from './kubernetes/cluster.ts';
import { useExampleCluster } from './kubernetes/example-cluster.ts';

const script = {
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name: 'job-queue' },
  data: { 'app.sh': readFileSync(join(import.meta.dirname, 'job-queue/app.sh'), 'utf8') },
};

/** Creates the Service of a role. The cluster has no DNS, so its clients get the address as a host alias. */
async function expose(space: TestNamespace, role: string) {
  const spec = { selector: { app: role }, ports: [{ port: 8080 }] };
  await space.apply({ apiVersion: 'v1', kind: 'Service', metadata: { name: role }, spec });
  return {
    env: [{ name: `${role.toUpperCase()}_URL`, value: `http://${role}:8080` }],
    hostAliases: [{ ip: await space.get(`service/${role}`, '.spec.clusterIP'), hostnames: [role] }],
  };
}

function deploymentOf(role: string, callee?: Awaited<ReturnType<typeof expose>>) {
  return appManifest({
    name: role,
    replicas: 1,
    runs: `exec sh /job-queue/app.sh ${role}`,
    pod: { hostAliases: callee?.hostAliases, volumes: [{ name: 'script', configMap: { name: 'job-queue' } }] },
    container: {
      env: callee?.env,
      readinessProbe: undefined,
      volumeMounts: [{ name: 'script', mountPath: '/job-queue' }],
    },
  });
}

describe.runIf(canRun('kubernetes'))('a job queue on Kubernetes with no metrics or health check', () => {
  useExampleCluster({ needsMetrics: false });

  test('a worker that gets no jobs is left alone, and one that hangs pages', {
    timeout: 2_600_000,
    retry: 0,
  }, async (context) => {
    await using app = await TestNamespace.create();
    await using outside = await TestNamespace.create();
    const [toQueue, toApi] = [await expose(app, 'queue'), await expose(app, 'api')];
    await app.start(script, deploymentOf('queue'), deploymentOf('api', toQueue), deploymentOf('worker', toQueue));
    await outside.start(script, deploymentOf('load', toApi));
    const queue: JobQueue = {
      id: app.name,
      integration: { kind: 'kubernetes', kubeconfig, namespaces: [app.name] },
      workloadId: `${app.name}/worker`,
      restart: `workload.restart ${app.name}/worker`,
      exec: (role, ...command) =>
        (role === 'load' ? outside : app).kubectl(`exec deployment/${role} -- ${command.join(' ')}`),
      workerLogSince: (time) => app.kubectl(`logs deployment/worker --since-time=${time}`),
    };
    await checkHungAndIdleWorker(queue, context);
  });
});
