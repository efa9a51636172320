import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { until } from '../fixture/until.ts';
import {
  adminEnv,
  adminShell,
  appManifest,
  exampleDir,
  repositoryRoot,
  serveReadyScript,
  TestNamespace,
} from './cluster.ts';

/** The guide whose shell blocks these tests run. */
const guide = readFileSync(join(repositoryRoot, 'docs/guides/kubernetes.md'), 'utf8');
const [fromLaptop, build, , install, ask] = [...guide.matchAll(/```sh\n(.*?)```/gs)].map(([, lines]) => lines!) as [
  string,
  string,
  string,
  string,
  string,
];

export function gettingStartedTests(): void {
  let space: TestNamespace;
  let folder: string;
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'first-day-'));
    space = await TestNamespace.create();
    await space.start(appManifest({ runs: serveReadyScript }));
    await space.apply(appManifest({ runs: 'echo no such table; exit 3' }));
  });
  afterAll(async () => {
    rmSync(folder, { recursive: true });
    await space[Symbol.asyncDispose]();
  });

  test('with a kubeconfig it says what is wrong and why', async () => {
    const child = spawn('bash', ['-c', `exec ${fromLaptop}`], {
      cwd: repositoryRoot,
      env: { ...adminEnv, XDG_STATE_HOME: folder },
    });
    onTestFinished(async () => void (child.kill() && (await once(child, 'exit'))), 30_000);
    let output = '';
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (part) => {
        output += part;
      });
    await until(
      'the finding',
      120_000,
      () => output.includes(`A deploy of ${space.name}/app went wrong`),
      () => output,
    );
    expect(output).toMatch(/exit(s with|ed with)? code 3/);
  });

  test('the image is the same twice, its signature holds, and from the chart it says the same', async () => {
    const first = await adminShell(build);
    const second = await adminShell(`cd ${folder}
      openssl ecparam -name prime256v1 -genkey -noout -out key.pem
      node ${repositoryRoot}/tools/image.ts --out . --key key.pem
      openssl dgst -sha256 -prverify key.pem -signature <(base64 -d homeostat.tar.sig) homeostat.tar`);
    expect(second.match(/\w{64}/g)).toEqual(first.match(/\w{64}/g));
    expect(readFileSync(join(folder, 'homeostat.cdx.json'), 'utf8')).toContain('pkg:npm/zod@');

    // Substitutes for a registry and a storage class.
    await adminShell(
      `ctr -a ${exampleDir}/.run/containerd.sock -n k8s.io images import out/homeostat.tar; rm out/homeostat.*`,
    );
    const flexVolume = { driver: 'example/memory', options: { size: '2g' } };
    const spec = { accessModes: ['ReadWriteOnce'], capacity: { storage: '2Gi' }, flexVolume };
    await adminShell(
      'kubectl create -f -',
      JSON.stringify({ apiVersion: 'v1', kind: 'PersistentVolume', metadata: { generateName: 'journal-' }, spec }),
    );
    onTestFinished(
      async () =>
        void (await adminShell(
          'helm uninstall homeostat -n homeostat; kubectl delete namespace homeostat --wait=false',
        )),
      60_000,
    );
    const withProfile = `${install.trim().replaceAll('out/cluster', join(folder, 'cluster'))} --set-file profiles.redis=profiles/redis/profile.yaml`;
    await adminShell(`IMAGE=homeostat:0.7.0\n${withProfile}`);
    await expect
      .poll(() => adminShell(ask), { timeout: 120_000, interval: 3_000 })
      .toContain(`A deploy of ${space.name}/app went wrong`);

    const inPod = (command: string) => adminShell(`kubectl -n homeostat exec deploy/homeostat -- homeostat ${command}`);
    expect(await inPod(`describe ${space.name}/app-3`)).toMatch(/Started: .*no such table/s);
    await expect.poll(() => inPod('sources -o json'), { timeout: 90_000, interval: 3_000 }).toMatch(/"series": ?[1-9]/);
  }, 600_000);
}
