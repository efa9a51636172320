import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { get } from 'node:https';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { packageRoot } from '../../daemon/agent-files.ts';
import type { Overview } from '../../views/overview.ts';
import { scratchDir } from '../agent/knowledge/records.ts';
import { canRun } from '../servers/availability.ts';
import { pagerDutyAlertsOf, startPager } from '../servers/pager.ts';
import { until } from '../servers/until.ts';
import { programPath } from './fixture/program.ts';

/** Starts `homeostat run` with TLS and a damaged model store. */
async function startSite() {
  const cwd = scratchDir();
  const file = (name: string) => join(cwd, name);
  const pager = await startPager();
  onTestFinished(pager.close);
  const request = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=a -addext subjectAltName=IP:127.0.0.1 -keyout tls.key -out tls.crt`;
  const renew = () => execFileSync('openssl', request.split(' '), { cwd, stdio: 'ignore' });
  renew();
  mkdirSync(file('state'));
  for (const name of ['routing', 'state/models.db']) writeFileSync(file(name), 'x'.repeat(200), { mode: 0o600 });
  copyFileSync(join(packageRoot(), 'sim/policy.yaml'), file('policy.yaml'));
  const lines = [
    'version: 1\ncluster: { id: lab }\nstateDir: state\nintegrations: [{ kind: sim }]',
    'api: { port: 0, tls: { certFile: tls.crt, keyFile: tls.key } }',
    `notify: { pagerduty: { routingKeyFile: routing, eventsUrl: "${pager.url}", apiUrl: "${pager.url}" } }\n`,
  ];
  writeFileSync(file('homeostat.yaml'), lines.join('\n'));
  const child = spawn(process.execPath, [programPath('dist/cli/main.js'), 'run'], { cwd });
  const exited = once(child, 'exit');
  onTestFinished(async () => void (child.kill() && (await exited)));
  let log = '';
  child.stderr.on('data', (text) => {
    log += text;
  });
  const logged = async (text: string) => {
    await until(text, () => log.includes(text)).catch(() => expect.fail(log));
    return JSON.parse(log.split('\n').find((line) => line.includes(text))!);
  };
  const { port } = await logged('homeostat is running');
  const hangUp = () => {
    log = '';
    child.kill('SIGHUP');
    return logged('needsRestart');
  };
  /** Trusts only the certificate that is on disk now. */
  const problems = async () => {
    const options = { ca: readFileSync(file('tls.crt')), agent: false };
    const [response] = (await once(get(`https://127.0.0.1:${port}/v1/status`, options), 'response')) as [
      IncomingMessage,
    ];
    return ((await json(response)) as Overview).status.problems?.map(({ code }) => code).sort();
  };
  return { file, renew, hangUp, problems, openPages: () => pagerDutyAlertsOf(pager.calls).open.sort().join() };
}

test.runIf(canRun('openssl'))('broken files are reported, and repaired ones load without a restart', async () => {
  const { file, renew, hangUp, problems, openPages } = await startSite();
  expect([await problems(), existsSync(file('state/models.db.damaged'))]).toEqual([['MODELS_DAMAGED'], true]);
  expect(await hangUp()).toMatchObject({ reloaded: ['policy', 'tokens', 'certificate'], needsRestart: [] });

  const names = ['state/tokens.json', 'tls.key', 'policy.yaml', 'homeostat.yaml'];
  const valid = names.map((name) => readFileSync(file(name)));
  for (const name of names) writeFileSync(file(name), '{');
  expect(await hangUp()).toMatchObject({ rejected: ['policy', 'tokens', 'certificate', 'configuration'] });
  await until('the pages', () => openPages() === 'agent-certificate,agent-policy,agent-tokens');
  expect(await problems()).toEqual(['CONFIG_REJECTED', 'MODELS_DAMAGED', 'TLS_INVALID', 'TOKENS_INVALID']);

  for (const [at, name] of names.entries()) writeFileSync(file(name), valid[at]!);
  renew();
  await until('the new certificate, without a signal', problems);
  await until('the resolve', () => !openPages().includes('policy'));
  appendFileSync(file('homeostat.yaml'), 'audit: { keep: 365d }\n');
  expect(await hangUp()).toMatchObject({ rejected: [], needsRestart: ['audit'] });
  expect(await problems()).toEqual(['MODELS_DAMAGED', 'RESTART_NEEDED']);
});
