import { chmodSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { programPath } from '../fixture/program.ts';
import { adminShell, appManifest, kubeconfigWith, TestNamespace } from './cluster.ts';

/**
 * Creates a kubeconfig that can read only the pods and workloads of one namespace, with an exec plugin that counts its
 * runs.
 */
async function tenantOf(space: TestNamespace): Promise<{ file: string; starts: () => number }> {
  await space.kubectl('create serviceaccount tenant');
  const resources = 'pods,pods/log,events,deployments,replicasets,statefulsets,daemonsets';
  await space.kubectl(`create role tenant --verb=get,list --resource=${resources}`);
  await space.kubectl(`create rolebinding tenant --role=tenant --serviceaccount=${space.name}:tenant`);
  const apiVersion = 'client.authentication.k8s.io/v1';
  const credential = {
    apiVersion,
    kind: 'ExecCredential',
    status: { token: await space.kubectl('create token tenant') },
  };
  const file = kubeconfigWith({});
  const [command, log] = [join(dirname(file), 'plugin'), join(dirname(file), 'starts')];
  writeFileSync(command, `#!/bin/sh\nprintf x >>${log}\necho '${JSON.stringify(credential)}'\n`);
  chmodSync(command, 0o700);
  const config = parse(readFileSync(file, 'utf8'));
  config.users[0].user = { exec: { apiVersion, command } };
  config.contexts[0].context.namespace = space.name;
  writeFileSync(file, stringify(config));
  return { file, starts: () => readFileSync(log, 'utf8').length };
}

export function scanTests(): void {
  test('scan explains a fault with permissions for one namespace, and starts the exec plugin once', async () => {
    await using space = await TestNamespace.create();
    const broken = appManifest({
      replicas: 1,
      runs: 'sleep 600',
      container: { envFrom: [{ secretRef: { name: 'bank-link' } }] },
    });
    await space.apply(broken, appManifest({ name: 'parked', replicas: 0 }));
    const { file, starts } = await tenantOf(space);
    let runs = 0;
    const run = async () => {
      runs += 1;
      const [code, ...json] = (
        await adminShell(`${programPath()} scan --kubeconfig ${file} -o json && echo 0 || echo $?`)
      )
        .split('\n')
        .reverse();
      return { code, ...JSON.parse(json.reverse().join('\n')) };
    };
    await expect.poll(run, { timeout: 90_000, interval: 5_000 }).toMatchObject({
      code: '8',
      findings: [
        { object: `Deployment/${space.name}/app`, cause: expect.stringContaining(`Secret ${space.name}/bank-link`) },
      ],
      notes: [expect.stringContaining(`namespace ${space.name}`), expect.stringContaining('configmaps')],
    });
    expect(starts()).toBe(runs);
  }, 120_000);
}
