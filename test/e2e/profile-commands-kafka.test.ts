import { execFileSync } from 'node:child_process';
import { expect, onTestFinished, test } from 'vitest';
import { canRun } from '../servers/availability.ts';
import { mavenJars } from '../servers/maven.ts';
import { startPrograms } from './profile-commands/programs.ts';

test.runIf(canRun('docker', 'compose', 'java'))(
  'the commands of Kafka’s profile work on a real broker',
  { timeout: 900_000 },
  async () => {
    const artifacts = ['kafka_2.13', 'kafka-tools'].map((name) => `org.apache.kafka:${name}:4.4.0`);
    const JARS = mavenJars('kafka-tools-4.4.0', ...artifacts);
    const JAVA = execFileSync('sh', ['-c', 'readlink -f "$(command -v java)"'], { encoding: 'utf8' }).trim();
    const programs = await startPrograms('kafka', { JARS, JAVA });
    onTestFinished(programs.stop);
    const tool = (name: string) => `/opt/kafka/bin/kafka-${name}.sh --bootstrap-server localhost:9092`;
    expect(await programs.read('kafka-produce')).toMatch(/^ok/);
    const consume = `${tool('console-consumer')} --topic homeostat-probe --group mail --from-beginning --max-messages 1`;
    expect(await programs.shell('kafka', consume)).toMatch(/^probe$/m);
    expect(await programs.read('kafka-groups')).toMatch(/^mail .*Empty/m);
    expect(await programs.read('kafka-partitions')).toMatch(/^ok.*All replicas are in sync/s);
    expect(await programs.read('kafka-disk')).toMatch(/^ok: \d+ \d+$/);
    await programs.repair('kafka-elect-leaders');
    await programs.shell('kafka', `${tool('topics')} --delete --topic homeostat-probe`);
    await programs.shell('kafka', `${tool('topics')} --create --topic homeostat-probe --config max.message.bytes=10`);
    expect(await programs.read('kafka-produce')).toMatch(/^failed/);
    expect(programs.untried()).toEqual([]);
  },
);
