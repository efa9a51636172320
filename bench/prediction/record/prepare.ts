import { execFile } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';

export const image = 'pred-base:1';

export async function run(command: string, args: readonly string[], cwd?: string): Promise<string> {
  return (await promisify(execFile)(command, args, { cwd })).stdout.trim();
}

const jars = [
  'io.prometheus:simpleclient_hotspot:0.16.0',
  'io.prometheus:simpleclient_httpserver:0.16.0',
  'io.micrometer:micrometer-registry-prometheus:1.12.13',
  'com.zaxxer:HikariCP:5.1.0',
  'org.postgresql:postgresql:42.7.4',
];

/** Builds the services and fetches the exporters into `app`, which every container mounts. */
export async function buildServices(app: string): Promise<void> {
  cpSync(join(import.meta.dirname, 'services'), app, { recursive: true });
  writeFileSync(join(app, 'package.json'), '{"type":"module"}');
  const pip = run('pip', ['install', '-q', '--target', app, 'prometheus_client==0.21.1']);
  await Promise.all([pip, buildGo(app), buildJava(app), fetchExporters(app)]);
}

async function buildGo(app: string): Promise<void> {
  writeFileSync(join(app, 'go.mod'), 'module service\ngo 1.22\n');
  await run('go', ['get', 'github.com/prometheus/client_golang@v1.20.5', 'github.com/lib/pq@v1.10.9'], app);
  await run('env', ['CGO_ENABLED=0', 'go', 'build', '-mod=mod', '-o', 'service', 'service.go'], app);
}

async function buildJava(app: string): Promise<void> {
  const coordinates = (jar: string): string =>
    jar.replace(/(.*):(.*):(.*)/, '<groupId>$1</groupId><artifactId>$2</artifactId><version>$3</version>');
  const dependencies = jars.map((jar) => `<dependency>${coordinates(jar)}</dependency>`).join('');
  const project = `<modelVersion>4.0.0</modelVersion>${coordinates('bench:service:1')}`;
  writeFileSync(join(app, 'pom.xml'), `<project>${project}<dependencies>${dependencies}</dependencies></project>`);
  await run('mvn', ['-q', 'dependency:copy-dependencies', '-DoutputDirectory=jars'], app);
  await run('javac', ['--release', '17', '-cp', 'jars/*', 'Service.java'], app);
}

/** Unpacked rather than installed, so that no service starts on the machine. */
async function fetchExporters(app: string): Promise<void> {
  await run('apt-get', ['download', 'prometheus-redis-exporter', 'prometheus-postgres-exporter'], app);
  for (const file of readdirSync(app)) if (file.endsWith('.deb')) await run('dpkg', ['-x', file, '.'], app);
}

/** The image holds only links into `/usr`, which is mounted from the machine. */
export async function buildImage(root: string): Promise<void> {
  for (const folder of ['etc', 'tmp', 'data']) mkdirSync(join(root, folder), { recursive: true });
  for (const folder of ['bin', 'lib', 'lib64']) symlinkSync(`usr/${folder}`, join(root, folder));
  writeFileSync(join(root, 'etc/passwd'), 'postgres:x:1000:1000::/tmp:/bin/sh\n');
  await run('cp', ['-rL', '/etc/java-17-openjdk', 'etc'], root);
  await run('chmod', ['1777', 'tmp', 'data'], root);
  await run('tar', ['-cf', '../image.tar', '.'], root);
  await run('docker', ['import', '../image.tar', image], root);
}
