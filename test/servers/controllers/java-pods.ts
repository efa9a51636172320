import { execFileSync } from 'node:child_process';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { smallJvm } from '../maven.ts';
import type { ControlPlane } from './control-plane.ts';
import { reconcileLoop } from './kubelet.ts';
import type { TestObject } from './objects.ts';

/**
 * Runs a class of this folder for as long as a selected pod exists. Its working directory has the files of the pod's
 * ConfigMaps, and its port `rest` answers on loopback. Its log ends with `exit code N`.
 */
export function runJavaPods(plane: ControlPlane, selector: string, jars: string, main: string, argument: string) {
  const source = join(import.meta.dirname, `${main}.java`);
  execFileSync('javac', ['-J-XX:TieredStopAtLevel=1', '-proc:none', '-cp', `${jars}/*`, '-d', plane.folder, source], {
    stdio: 'pipe',
  });
  const start = async ({ metadata, spec }: TestObject) => {
    const folder = mkdtempSync(join(plane.folder, 'pod-'));
    for (const { configMap } of spec.volumes.filter((one: object) => 'configMap' in one)) {
      const found: object = await plane.get(`/api/v1/namespaces/${metadata.namespace}/configmaps/${configMap.name}`);
      for (const [file, text] of Object.entries((found as { data: object }).data))
        writeFileSync(join(folder, file), text);
    }
    const port = spec.containers[0].ports.find((one: { name: string }) => one.name === 'rest')?.containerPort;
    const java = [...smallJvm, `-Djava.io.tmpdir=${folder}`, '-cp', `${jars}/*:${plane.folder}`, main, argument];
    return plane.startController('sh', ['-c', 'cd "$0" && java "$@"; echo "exit code $?"', folder, ...java], {
      expose: port ? { [port]: port } : {},
      env: { SPARK_LOCAL_IP: '127.0.0.1' },
    });
  };
  const running = new Map<string, Awaited<ReturnType<typeof start>>>();
  const stop = reconcileLoop(async () => {
    const pods = await plane.list(`/api/v1/pods?labelSelector=${selector}`);
    for (const [uid, program] of running) if (!pods.some(({ metadata }) => metadata.uid === uid)) await program.stop();
    for (const pod of pods) if (!running.has(pod.metadata.uid)) running.set(pod.metadata.uid, await start(pod));
  });
  return { stop, logOf: ({ metadata }: TestObject) => running.get(metadata.uid)?.log() ?? '' };
}
