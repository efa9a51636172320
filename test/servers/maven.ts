import { execFileSync } from 'node:child_process';
import { join } from 'node:path';

const opened = ['sun.nio.ch', 'java.lang', 'java.lang.invoke', 'java.nio', 'java.net', 'java.util'];

/** Options of a JVM that starts quickly, and lets Flink and Spark reflect on the JDK. */
export const smallJvm = [
  '-Xmx640m',
  '-XX:+UseSerialGC',
  '-XX:TieredStopAtLevel=1',
  ...opened.map((name) => `--add-opens=java.base/${name}=ALL-UNNAMED`),
];

const inCache = (script: string, ...args: string[]): string =>
  execFileSync('bash', ['-c', `. ./common.sh && ${script}`, 'bash', ...args], {
    cwd: join(import.meta.dirname, '../../examples/jvm'),
    encoding: 'utf8',
  });

/** The folder with each `GROUP:ARTIFACT:VERSION` and its dependencies, which is cached under `name`. */
export const mavenJars = (name: string, ...artifacts: string[]): string =>
  inCache('jars "$@" && printf %s "$cache/$1/jars"', name, ...artifacts);

/** The cached jar of `GROUP:ARTIFACT:VERSION` alone. */
export const mavenJar = (artifact: string): string =>
  inCache(
    '{ [ -f "$cache/$2" ] || { need mvn maven && mvn -B -q dependency:copy -Dartifact="$1" -DoutputDirectory="$cache" >&2; }; } && printf %s "$cache/$2"',
    artifact,
    `${artifact.split(':').slice(1).join('-')}.jar`,
  );
