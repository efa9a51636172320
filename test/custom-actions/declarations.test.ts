import { expect, test } from 'vitest';
import { parsePlaybook } from '../../agent/plan/playbooks/playbook.ts';
import { parseConfig } from '../../config/config.ts';
import { verifyProblems } from '../../daemon/custom-actions/verify-problems.ts';
import { dockerIntegration } from '../../engines/docker/integration.ts';
import { declared } from './fixture.ts';

function problemsOf(...actions: string[]) {
  const lines = actions.map((keys) => `  - { name: fix, workload: api, ${keys} }`);
  const text = ['version: 1', 'cluster: { id: a }', 'integrations: [{ kind: docker }]', 'actions:', ...lines].join(
    '\n',
  );
  const parsed = parseConfig(text, '/homeostat.yaml', { kinds: [dockerIntegration] });
  return (parsed.ok ? verifyProblems(parsed.config) : parsed.problems).map(
    ({ where, message }) => `${where} ${message}`,
  );
}

test.each([
  ['effects: []', 'exactly one'],
  ['signal: SIGHUP, exec: [a]', 'exactly one'],
  ['signal: SIGHOP', 'signal'],
  ['exec: "nginx -s reload"', 'exec'],
  ['exec: []', 'exec'],
  ['signal: SIGHUP, effects: [nothing]', 'effects'],
  ['signal: SIGHUP, undo: other', 'undo'],
  ['signal: SIGHUP, undo: fix', 'undo'],
  ['http: { url: "file:///a" }', 'url'],
  ['exec: [a, { param: n }]', 'not declared'],
  ['exec: [a, "--n={n}"], params: { n: { min: 0, max: 1 } }', 'never used'],
  ['exec: [a, { param: n }], params: { n: { min: -1, max: 1 } }', 'params'],
  ['exec: [a, { param: n }], params: { n: { oneOf: ["--all"] } }', 'params'],
  ['exec: [a, { param: n }], params: { n: { oneOf: [a], default: b } }', 'default'],
])('%s is refused with its line', (keys, word) => {
  expect(problemsOf(keys)).toEqual([expect.stringMatching(new RegExp(`yaml:5:.*${word}`))]);
});

test('a second declaration of a name, and a condition that does not parse, are refused', () => {
  expect(problemsOf('signal: SIGHUP', 'signal: SIGHUP')).toEqual([expect.stringContaining('yaml:6:')]);
  expect(problemsOf('signal: SIGHUP, verify: ["nothing(target)"]')).toEqual([expect.stringContaining('verify[0]')]);
});

const withParameter = (words: string) =>
  problemsOf(
    `exec: ${JSON.stringify(words.split(' ').map((word) => (word === '?' ? { param: 'n' } : word)))}, params: { n: { idOf: queue } }`,
  );

test.each([
  '?',
  'sh -c ?',
  '/bin/bash -ec ?',
  'sh -c -- ?',
  'bash -o pipefail ?',
  'python3.11 ?',
  'python -m ?',
  'node --eval ?',
  'awk ?',
  'env A=1 ?',
  'timeout 5 ?',
  'gosu app ?',
  'sudo -u app psql -c ?',
  'mysql -e ?',
  'redis-cli EVAL ?',
  'ssh host ls ?',
])('a parameter cannot fill %s', (words) => expect(withParameter(words)).toHaveLength(1));

test.each([
  'app purge ?',
  'celery -c ?',
  'python manage.py ?',
  'sh -c script sh ?',
  'psql -d ? -c vacuum',
  'timeout 5 app ?',
])('a parameter can fill %s', (words) => expect(withParameter(words)).toEqual([]));

test('a definition holds no credential, but changes with it', () => {
  const [first, second] = ['hunter2first', 'hunter2second'].map((secret) =>
    JSON.stringify(
      declared(
        {
          name: 'a',
          workload: 'api',
          http: {
            url: `http://me:${secret}@api/x?token=${secret}`,
            headers: { key: secret },
            body: { password: secret },
          },
        },
        { name: 'b', workload: 'api', exec: ['mysql', `-p${secret}`, '--password', secret] },
        { name: 'c', workload: 'api', exec: ['redis-cli', '-a', secret, 'ping'] },
      ).definitions,
    ),
  );
  expect(first).not.toContain('hunter2');
  expect(first).not.toBe(second);
});

test.each([
  ['action: custom.purge, params: { n: 2 }', []],
  ['action: custom.purge, params: { n: 9 }', ['PLAYBOOK_PARAMETER']],
  ['action: custom.purge', ['PLAYBOOK_PARAMETER']],
  ['action: custom.purge, params: { n: 2, exec: other }', ['PLAYBOOK_PARAMETER']],
  ['action: custom.other', ['PLAYBOOK_VALUE']],
  ['action: instance.start', ['PLAYBOOK_PARAMETER']],
])('a playbook step with %s has the problems %j', (keys, codes) => {
  const { definitions } = declared({
    name: 'purge',
    workload: 'api',
    exec: ['a', { param: 'n' }],
    params: { n: { min: 1, max: 3 } },
  });
  const text = `{ version: 1, playbook: p, summary: Purges the cache, trigger: { causes: [instance-crash], cooldown: 1m }, checks: [],
    steps: [{ id: s, timeout: 1m, ${keys} }], verify: { after: 1s, within: 1m, expect: [] }, undo: { reason: nothing to undo } }`;
  const parsed = parsePlaybook(text, 'p.yaml', [], [], definitions);
  expect(parsed.ok ? [] : parsed.problems.map(({ code }) => code)).toEqual(codes);
});
