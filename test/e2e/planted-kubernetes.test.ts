import { describe, test } from 'vitest';
import { canRun } from '../servers/availability.ts';
import { type AppOptions, appManifest, kubeconfig, TestNamespace } from './kubernetes/cluster.ts';
import { useExampleCluster } from './kubernetes/example-cluster.ts';
import { applicationFiles, messagesAt, scripts, settingsAt } from './planted/places.ts';
import { expectOnlyMaskedValues, playPlantedIncidents } from './planted/play.ts';

const configMap = (name: string, data: object) => ({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data });

function deployment(name: string, command: string[], container: object, more: AppOptions = {}) {
  const { volumes, volumeMounts } = {
    // The texts that the scripts print are in a Secret, which the agent does not read.
    volumes: [
      { name: 'data', secret: { secretName: 'texts' } },
      { name: 'config', configMap: { name: 'app' } },
      { name: 'tmp', emptyDir: {} },
    ],
    volumeMounts: Object.entries({ data: '/data', config: '/etc/app', tmp: '/tmp' }).map(([volume, mountPath]) => ({
      name: volume,
      mountPath,
    })),
  };
  const readinessProbe = { exec: { command: ['sh', '-c', scripts.check] }, periodSeconds: 3, timeoutSeconds: 10 };
  return appManifest({
    ...{ name, replicas: 1, runs: 'true', pod: { volumes }, spec: { strategy: { type: 'Recreate' } }, ...more },
    container: {
      command,
      readinessProbe,
      volumeMounts,
      terminationMessagePolicy: 'FallbackToLogsOnError',
      ...container,
    },
  });
}

const envOf = (settings: Record<string, string>) => Object.entries(settings).map(([name, value]) => ({ name, value }));

describe.runIf(canRun('kubernetes'))('on Kubernetes', { retry: 0, timeout: 1_500_000 }, () => {
  useExampleCluster({ needsMetrics: false });

  test('no planted secret or personal value leaves the agent', async () => {
    await using space = await TestNamespace.create();
    const { 'app.conf': file, ...stringData } = applicationFiles();
    const serve = ['sh', '-c', scripts.serve];
    await space.start(
      { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'texts' }, stringData },
      configMap('app', { 'app.conf': 'workers = 1\n' }),
      deployment('app', serve, { env: envOf({ RELEASE: '1' }) }),
    );

    const outputs = await playPlantedIncidents({
      integration: { kind: 'kubernetes', kubeconfig, namespaces: [space.name], looks: true },
      workloads: { app: `${space.name}/app`, worker: `${space.name}/worker` },
      objects: ['ConfigMap/app', 'Deployment/app', 'Deployment/worker'].map((object) =>
        object.replace('/', `/${space.name}/`),
      ),
      initFlags: ['--kubeconfig', kubeconfig],
      async breakIt() {
        const [env, args] = [envOf({ RELEASE: '2', ...settingsAt('variable') }), messagesAt('argument')];
        await space.apply(
          configMap('app', { 'app.conf': file, ...settingsAt('file') }),
          deployment('app', serve, { env, args }, { metadata: { annotations: settingsAt('label') } }),
          deployment('worker', ['sh', '-c', scripts.crash], { args }),
        );
      },
    });
    expectOnlyMaskedValues(outputs);
  });
});
