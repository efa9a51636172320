import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { openSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { freePort } from '../../../test/e2e/fixture/agent.ts';
import type { Container } from '../containers.ts';
import type { RunningGroup } from '../play-group.ts';
import { serveLocally } from '../serve-locally.ts';
import { standInMetrics } from './stand-ins.ts';

export interface ScrapeTarget {
  readonly targets: readonly [address: string];
  readonly labels: { readonly service?: string };
}

/** One of Debian's programs `prometheus-NAME-exporter`. */
interface Exporter {
  readonly name: string;
  readonly flags?: readonly string[];
  readonly variables?: Readonly<Record<string, string>>;
  /** The service whose program it reads. */
  readonly service?: string;
}

/** The databases of the cases have one account, `app`. The exporter of nginx shows no limit. */
function programExportersOf({ programs, address, variables: given, service }: Container): Exporter[] {
  const runs = (...names: string[]) => names.some((name) => programs.includes(name));
  const login = `app:${encodeURIComponent(given.POSTGRES_PASSWORD ?? '')}`;
  const found = [
    runs('postgres') && {
      name: 'postgres',
      variables: { DATA_SOURCE_NAME: `postgresql://${login}@${address}:5432/postgres?sslmode=disable` },
    },
    runs('mysqld', 'mariadbd') && {
      name: 'mysqld',
      variables: { DATA_SOURCE_NAME: `app:${given.MARIADB_PASSWORD ?? ''}@tcp(${address}:3306)/` },
    },
    runs('redis-server') && { name: 'redis', flags: [`--redis.addr=redis://${address}:6379`] },
  ];
  return found.flatMap((exporter) => (exporter ? { ...exporter, service } : []));
}

function hostExporters(folder: string, containers: readonly Container[]): Exporter[] {
  // To read every process of the machine would cost several times as much.
  const comm = [...new Set(containers.flatMap(({ programs }) => programs))];
  const file = join(folder, 'process-exporter.yaml');
  writeFileSync(file, JSON.stringify({ process_names: [{ name: '{{.Comm}} {{.Cgroups}}', comm }] }));
  // By default, the node exporter leaves out Docker's volumes.
  const fileSystems = [
    '--collector.filesystem',
    '--collector.filesystem.mount-points-exclude=^/(dev|proc|sys|run)($|/)',
  ];
  return [
    { name: 'node', flags: ['--collector.disable-defaults', ...fileSystems] },
    {
      name: 'process',
      flags: [`--config.path=${file}`, '--threads=false', '--gather-smaps=false', '--children=false'],
    },
  ];
}

async function start({ folder, cleanup }: RunningGroup, { name, flags = [], variables, service }: Exporter) {
  const address = `127.0.0.1:${await freePort()}`;
  const log = openSync(join(folder, `${name}-exporter.log`), 'a');
  const child = spawn(`prometheus-${name}-exporter`, [`--web.listen-address=${address}`, ...flags], {
    env: { ...process.env, ...variables },
    stdio: ['ignore', log, log],
  });
  await once(child, 'spawn');
  cleanup.defer(() => void child.kill());
  return { targets: [address], labels: service ? { service } : {} } satisfies ScrapeTarget;
}

export async function startExporters(running: RunningGroup, containers: readonly Container[]): Promise<ScrapeTarget[]> {
  const address = await serveLocally(running.cleanup, async (_, response) => {
    const parts = await Promise.all(containers.map(standInMetrics));
    response.setHeader('content-type', 'text/plain; version=0.0.4').end(parts.join(''));
  });
  const targets: ScrapeTarget[] = [{ targets: [address], labels: {} }];
  for (const exporter of [...hostExporters(running.folder, containers), ...containers.flatMap(programExportersOf)])
    targets.push(await start(running, exporter));
  return targets;
}
