import { expect, test } from 'vitest';
import { readPodSetup } from '../../../engines/kubernetes/pod-setup.ts';
import type { KubernetesApi } from '../../../engines/shared/kube-api.ts';

test('a pod’s setup has its mounted ConfigMaps and its power over the node, and no secret', async () => {
  const container = {
    name: 'app',
    image: 'app:1',
    env: [{ name: 'DB_PASSWORD', value: 'quince-Jelly-42' }],
    envFrom: [{ configMapRef: { name: 'variables' } }, { secretRef: { name: 'keys' } }],
    securityContext: { capabilities: { add: ['NET_BIND_SERVICE', 'SYS_ADMIN'] } },
    volumeMounts: [
      { name: 'files', mountPath: '/etc/app.conf', subPath: 'main' },
      { name: 'logs', mountPath: '/logs', readOnly: true },
      { name: 'keys', mountPath: '/keys' },
    ],
  };
  const volumes = [
    { name: 'files', configMap: { name: 'files' } },
    { name: 'logs', hostPath: { path: '/var/log' } },
    { name: 'keys', secret: { secretName: 'keys' } },
  ];
  const objects: Record<string, object> = {
    'pods/app-1': { spec: { containers: [container], volumes } },
    'configmaps/files': { data: { main: 'slots = 8', other: 'unused' } },
    'configmaps/variables': { data: { PEER: 'db:5432' } },
  };
  const asked: string[] = [];
  const request = async ({ path }: { path: string }) => {
    asked.push(path.replace('/api/v1/namespaces/shop/', ''));
    return objects[asked.at(-1) ?? ''];
  };
  const subject = { kind: 'instance', id: 'shop/app-1', name: 'app-1' } as const;
  const setup = await readPodSetup({ request } as KubernetesApi, subject, new AbortController().signal);
  expect(setup).toMatchObject({
    settings: expect.arrayContaining(['image: "app:1"', 'env PEER: "db:5432"']),
    files: [{ path: '/etc/app.conf', text: 'slots = 8', source: 'ConfigMap shop/files, key main' }],
    containers: [
      {
        name: 'app',
        user: null,
        mounts: [{ kind: 'configMap', isWritable: false }, { kind: 'hostPath' }, { kind: 'secret' }],
        variables: [
          { name: 'DB_PASSWORD', value: '[secret]' },
          { name: 'PEER', value: 'db:5432', from: 'ConfigMap variables' },
        ],
      },
    ],
    privileges: ['SYS_ADMIN'],
    hostMounts: [{ path: '/var/log', isWritable: false }],
  });
  expect(JSON.stringify(setup)).not.toContain('quince');
  expect(asked.sort()).toEqual(Object.keys(objects).sort());
});
