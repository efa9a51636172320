import { chmodSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { image, run } from './prepare.ts';
import type { Program } from './program.ts';

const network = 'pred-net';
const subnet = '172.30.163';
const databaseAddress = `${subnet}.2`;

export interface Replica {
  readonly program: Program;
  readonly name: string;
  readonly address: string;
  /** Address of the node-exporter, if the program has a disk. */
  readonly hostAddress: string;
}

export interface Container extends Replica {
  readonly id: string;
  readonly startedAtMs: number;
}

export function replicasOf(programs: readonly Program[]): Replica[] {
  return programs
    .flatMap((program) =>
      Array.from({ length: program.replicas ?? 1 }, (_, index) => ({
        program,
        name: program.replicas === undefined ? program.name : `${program.name}-${index + 1}`,
      })),
    )
    .map((replica, index) => ({
      ...replica,
      address: `${subnet}.${10 + index}`,
      hostAddress: `${subnet}.${130 + index}`,
    }));
}

function commandOf({ runtime, flags = '' }: Pick<Program, 'runtime' | 'flags'>): string {
  const bin = '/usr/lib/postgresql/15/bin';
  switch (runtime) {
    case 'python':
      return 'exec /usr/bin/python3 /app/service.py';
    case 'node':
      return 'exec /node /app/service.ts';
    case 'go':
      return 'exec /app/service';
    case 'java':
      return `exec /usr/lib/jvm/java-17-openjdk-*/bin/java -XX:TieredStopAtLevel=1 -XX:-UsePerfData ${flags} -cp '/app:/app/jars/*' Service`;
    case 'redis':
      return `exec redis-server --save '' --protected-mode no --hz 2 ${flags}`;
    case 'postgres':
      return `${bin}/initdb -N -A trust --wal-segsize=1 /data/pg && echo 'host all all samenet trust' >> /data/pg/pg_hba.conf &&
        exec ${bin}/postgres -D /data/pg -h '*' -k /tmp -c shared_buffers=32MB -c fsync=off ${flags}`;
  }
}

const exporters: Partial<Record<Program['runtime'], string>> = {
  redis: 'exec /app/usr/bin/prometheus-redis-exporter -web.listen-address :8000',
  postgres: `DATA_SOURCE_NAME='postgresql://postgres@127.0.0.1:5432/postgres?sslmode=disable' exec /app/usr/bin/prometheus-postgres-exporter --web.listen-address :8000`,
};

/** The containers, network and mounts of one recording. */
export class Lab {
  private readonly folder: string;
  private readonly cleanups: (readonly [string, ...string[]])[] = [];

  constructor(folder: string) {
    this.folder = folder;
  }

  /** Creates the network, and the unrecorded database behind the programs' connection pools. */
  async open(): Promise<void> {
    await run('docker', ['network', 'create', '--internal', '--subnet', `${subnet}.0/24`, network]);
    this.cleanups.push(['docker', 'network', 'rm', network]);
    const command = commandOf({ runtime: 'postgres', flags: '-c max_connections=200' });
    await this.launch('database', ['--network', network, '--ip', databaseAddress], command);
  }

  async start(replica: Replica): Promise<Container> {
    const { program, name, address } = replica;
    const options = [
      ...['--network', network, '--ip', address, '-v', `${await this.dataFolder(replica)}:/data`],
      ...['--memory', `${program.memoryMiB}m`, '--memory-swap', `${program.memoryMiB}m`],
      ...['--ulimit', `nofile=${program.maxDescriptors ?? 16384}`, '--pids-limit', `${program.maxPids ?? -1}`],
      ...['-e', `POOL=${program.poolSize ?? 0}`, '-e', `DATABASE=${databaseAddress}`],
    ];
    const id = await this.launch(name, options, commandOf(program));
    const startedAtMs = Date.now();
    const exporter = exporters[program.runtime];
    if (exporter !== undefined) await this.launch(`${name}-exporter`, ['--network', `container:${id}`], exporter);
    return { ...replica, id, startedAtMs };
  }

  async close(): Promise<void> {
    for (const [command, ...args] of this.cleanups.splice(0).reverse()) await run(command, args).catch(console.error);
  }

  private async dataFolder({ program: { disk }, name, hostAddress }: Replica): Promise<string> {
    const data = join(this.folder, 'data', name);
    mkdirSync(data, { recursive: true });
    if (disk !== undefined) {
      await run('mkfs.ext4', [
        '-q',
        '-b',
        '4096',
        '-J',
        'size=4',
        '-N',
        `${disk.inodes}`,
        `${data}.img`,
        `${disk.sizeMiB}M`,
      ]);
      await run('mount', ['-o', 'loop', `${data}.img`, data]);
      this.cleanups.push(['umount', data]);
      await this.launch(
        `${name}-host`,
        ['--network', network, '--ip', hostAddress, '--hostname', `${name}-host`, '-v', `${data}:/data`],
        'exec prometheus-node-exporter --collector.disable-defaults --collector.filesystem --collector.uname',
      );
    }
    chmodSync(data, 0o777);
    return data;
  }

  private async launch(name: string, options: readonly string[], command: string): Promise<string> {
    const modules = join(import.meta.dirname, '../../../node_modules');
    const mounts = ['/usr:/usr', `${this.folder}/app:/app`, `${process.execPath}:/node`, `${modules}:/node_modules`];
    const id = await run('docker', [
      ...['run', '-d', '--pull', 'never', '--name', `pred-${name}`, '--user', '1000'],
      ...mounts.flatMap((mount) => ['-v', `${mount}:ro`]),
      ...[...options, image, '/bin/bash', '-c', command],
    ]);
    this.cleanups.push(['docker', 'rm', '-f', id]);
    return id;
  }
}

/** A container's cgroup (v1) under cAdvisor's names and formulas. Empty once the container has exited. */
export function cadvisorLines({ id, name, program, startedAtMs }: Container): string[] {
  const read = (file: string): string =>
    readFileSync(`/sys/fs/cgroup/${file.split('.')[0]}/docker/${id}/${file}`, 'utf8');
  const labels = `id="/docker/${id}",name="${name}",image="${program.name}:1",container_label_com_docker_compose_project="lab",container_label_com_docker_compose_service="${program.name}"`;
  try {
    const stat = new Map(
      read('memory.stat')
        .split('\n')
        .map((line) => line.split(' ') as [string, string]),
    );
    const usage = Number(read('memory.usage_in_bytes'));
    return Object.entries({
      memory_usage_bytes: usage,
      memory_working_set_bytes: Math.max(0, usage - Number(stat.get('total_inactive_file'))),
      memory_rss: stat.get('total_rss'),
      memory_cache: stat.get('total_cache'),
      spec_memory_limit_bytes: Number(read('memory.limit_in_bytes')),
      start_time_seconds: Math.floor(startedAtMs / 1000),
      threads: Number(read('pids.current')),
      threads_max: Number(read('pids.max')) || 0,
      cpu_usage_seconds_total: Number(read('cpuacct.usage')) / 1e9,
    }).map(([metric, value]) => `container_${metric}{${labels}} ${value}\n`);
  } catch (error) {
    if (['ENOENT', 'ENODEV'].includes(String((error as NodeJS.ErrnoException).code))) return [];
    throw error;
  }
}
