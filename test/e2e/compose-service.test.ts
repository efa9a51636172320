import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, onTestFinished, test } from 'vitest';
import { version } from '../../api/version.ts';
import { canRun } from '../servers/availability.ts';

const root = join(import.meta.dirname, '../..');
const patiently = { timeout: 180_000, interval: 2_000 };

describe.runIf(canRun('docker', 'compose'))('the Compose service that init writes', () => {
  test('starts the agent, which sees the application and answers the command line', { timeout: 900_000 }, async () => {
    // Compose must take the space and the dollar sign literally.
    const folder = mkdtempSync(join(tmpdir(), 'homeostat $service-'));
    const project = `service-test-${process.pid}`;
    const env = { ...process.env, PATH: `${root}/bin:${process.env.PATH}`, HOMEOSTAT_IMAGE: `homeostat:${project}` };
    const sh = async (line: string) => (await promisify(execFile)('sh', ['-ec', line], { cwd: folder, env })).stdout;
    onTestFinished(async () => {
      await sh(`for name in homeostat-${project} ${project}; do docker compose -p $name down --timeout 1; done`);
      await sh('docker image rm "$HOMEOSTAT_IMAGE"');
      rmSync(folder, { recursive: true });
    }, 120_000);
    await sh(`node '${root}/tools/image.ts' --out .`);
    // Loading the archive takes the release's tag, which may belong to an image of the developer's.
    await sh(`tag=homeostat:${version}; before=$(docker images --quiet $tag)
      docker load --input homeostat.tar && docker tag $tag "$HOMEOSTAT_IMAGE"
      if [ -n "$before" ]; then docker tag $before $tag; else docker image rm $tag; fi`);
    const web = { image: env.HOMEOSTAT_IMAGE, entrypoint: ['/bin/node', '-e', 'setInterval(() => {}, 1e6)'] };
    writeFileSync(
      join(folder, 'compose.yaml'),
      JSON.stringify({ services: { web: { ...web, network_mode: 'none' } } }),
    );
    await sh(`docker compose -p ${project} up --detach`);

    const { service } = JSON.parse(await sh(`homeostat init --compose ${project} --service --no-input -o json`));
    const configFile = join(folder, 'homeostat/homeostat.yaml');
    writeFileSync(configFile, `${readFileSync(configFile, 'utf8')}api: { port: 0 }\n`);
    await sh(service.command);

    await expect.poll(() => sh('homeostat map'), patiently).toContain(`${project}-web`);
    expect(await sh('homeostat doctor || true')).toMatch(/^ok +daemon +ready at/m);
    const inspected = `docker inspect --format '{{.HostConfig.RestartPolicy.Name}} {{.RestartCount}}'`;
    expect(await sh(`${inspected} homeostat-${project}-homeostat-1`)).toBe('unless-stopped 0\n');
  });
});
