import { execFileSync } from 'node:child_process';
import { chmodSync, mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished, test } from 'vitest';
import { canRun } from '../servers/availability.ts';
import { docker } from './fixture/docker.ts';
import { applicationFiles, messagesAt, scripts, settingsAt } from './planted/places.ts';
import { expectOnlyMaskedValues, playPlantedIncidents } from './planted/play.ts';

const project = `planted-${process.pid}`;
const label = `com.docker.compose.project=${project}`;
const flagsOf = (flag: string, settings: Record<string, string>) =>
  Object.entries(settings).flatMap(([name, value]) => [flag, `${name}=${value}`]);

test.runIf(canRun('docker', 'example-image'))(
  'no planted secret or personal value leaves the agent on Docker',
  { retry: 0, timeout: 1_200_000 },
  async () => {
    const image = execFileSync(join(import.meta.dirname, '../../examples/docker-cluster/build-image'))
      .toString()
      .trim();
    const folder = mkdtempSync(join(tmpdir(), 'planted-'));
    chmodSync(folder, 0o755);
    for (const [name, text] of Object.entries(applicationFiles())) writeFileSync(join(folder, name), text);
    const run = (service: string, script: string, flags: string[], args: string[] = []) => {
      const labels = [
        '-l',
        label,
        '-l',
        `com.docker.compose.service=${service}`,
        '-l',
        `homeostat.workload=${service}`,
      ];
      const mounts = ['--tmpfs', '/tmp', '-v', `${folder}:/data:ro`];
      const own = ['--name', `${project}-${service}`, '--network', 'none', '--restart', 'always'];
      docker('run', '-d', ...own, ...labels, ...mounts, ...flags, image, 'sh', '-c', script, ...args);
    };
    const check = ['--health-cmd', scripts.check, '--health-interval', '2s', '--health-retries', '2'];
    onTestFinished(
      () => void docker('rm', '-f', ...docker('ps', '-aq', '--filter', `label=${label}`).split('\n')),
      60_000,
    );
    const file = ['-v', `${join(folder, 'mounted.conf')}:/etc/app.conf:ro`];
    writeFileSync(join(folder, 'mounted.conf'), 'workers = 1\n');
    run('app', scripts.serve, [...check, ...file, '-e', 'RELEASE=1']);

    const outputs = await playPlantedIncidents({
      integration: { kind: 'docker', label, looks: true },
      workloads: { app: 'app', worker: 'worker' },
      objects: [],
      initFlags: ['--compose', project],
      async breakIt() {
        const settings = [...flagsOf('-e', settingsAt('variable')), ...flagsOf('-l', settingsAt('label'))];
        writeFileSync(join(folder, 'mounted.conf'), applicationFiles()['app.conf']!);
        docker('rm', '-f', `${project}-app`);
        run('app', scripts.serve, [...check, ...file, '-e', 'RELEASE=2', ...settings], messagesAt('argument'));
        run('worker', scripts.crash, [], messagesAt('argument'));
      },
    });
    // Mounted files are searched for the names of hosts, and are not quoted.
    expectOnlyMaskedValues(outputs, ['file']);
  },
);
