import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { redactText } from '../../../agent/knowledge/redact.ts';
import { containerSettings } from '../../../engines/docker/queries.ts';
import { kubeObjectLines } from '../../../engines/kubernetes/reading/object-lines.ts';
import { redactObjectSecrets } from '../../../model/secrets/in-objects.ts';

describe('a password in a health check does not reach the model', () => {
  const password = 'Wintergarten42';
  const commands = [
    ['redis-cli', '-a', password, 'ping'],
    ['mysqladmin', 'ping', '-uroot', `-p${password}`],
    ['curl', '-f', '-u', `elastic:${password}`, 'http://localhost:9200'],
  ];

  /** What the tool `settings` returns, after the second redaction of `run-tool.ts`. */
  async function settingsWith(Test: string[]): Promise<string> {
    const folder = mkdtempSync(join(tmpdir(), 'docker-'));
    const empty = { HostConfig: {}, Mounts: [], NetworkSettings: { Networks: {} }, State: {}, Path: 'app', Args: [] };
    const body = JSON.stringify({ ...empty, ApiVersion: '1.41', Config: { Image: 'app', Healthcheck: { Test } } });
    const server = createServer((_, response) => response.end(body)).listen(join(folder, 'socket'));
    onTestFinished(() => {
      server.close();
      rmSync(folder, { recursive: true });
    });
    await once(server, 'listening');
    const { found } = await containerSettings(join(folder, 'socket'), 'app', AbortSignal.timeout(120_000));
    return redactText(found.find((line) => line.startsWith('healthcheck')) ?? password);
  }

  test.each(commands)('control: %s as CMD-SHELL', async (...command) => {
    expect(await settingsWith(['CMD-SHELL', command.join(' ')])).not.toContain(password);
  });

  test.each(commands)('%s as CMD', async (...command) => {
    expect(await settingsWith(['CMD', ...command])).not.toContain(password);
  });

  test('nor from a Kubernetes exec probe', () => {
    const containers = [{ name: 'redis', livenessProbe: { exec: { command: commands[0] } } }];
    const { declared } = kubeObjectLines({ metadata: { name: 'redis' }, spec: { containers } } as never);
    expect(redactText(declared.join('\n'))).not.toContain(password);
  });
});

test.each(['word', 'two words', `a"b'c;d&e`])('only the password %j is taken out of a command', (password) => {
  const commands = (secret: string) => [
    ['/usr/bin/redis-cli', '-h', 'cache', '-a', secret, 'ping'],
    ['mariadb-admin', `-p${secret}`, 'ping'],
    ['mongosh', '--eval', 'db.ping(); quit()', '-p', secret],
    ['curl', '--user', `app:${secret}`, 'http://localhost'],
    ['redis-cli', 'config', 'set', 'requirepass', secret],
    { command: ['redis-cli'], args: ['-a', secret, 'ping'] },
  ];
  expect(redactObjectSecrets(commands(password), '')).toEqual(commands('[secret]'));
});

test('a command without a secret is left alone', () => {
  const commands = [
    ['sh', '-c', 'pg_isready -p 5432 && ls -a /data'],
    ['redis-cli', '-p', '6380', '', 'ping'],
    ['redis-cli', '-a', '$(REDIS_PASSWORD)', 'ping'],
    ['secrets', 'configmaps', 'serviceaccounts/token', 'pods'],
  ];
  expect(redactObjectSecrets(commands, '')).toEqual(commands);
});
