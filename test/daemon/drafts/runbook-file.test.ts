import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { createCliTestBench } from '../../cli/fixture.ts';
import { activateDraft, playbooksInFolder, runUntilFirstOutcome, startRunWithFault } from './simulated.ts';

const bench = createCliTestBench();
afterAll(() => bench.remove());

const runbook =
  '# 워커 응답 없음\n1. 재시작합니다: `kubectl delete pod worker-6b9f7c-x2k4p`\n2. Call the owner of the queue.\n';
const put = (name: string, content: string | Buffer) => writeFileSync(join(bench.folder, name), content);
put('rb.md', runbook);

test('a converted runbook restarts the hung worker, and then pages with the manual step', async () => {
  const { stdout } = await bench.run('playbook new --from rb.md');
  expect(stdout).toMatch(
    /line 2: .*\n +-> instance.restart.*Not translated:.*line 3.*mv playbooks\/drafts\/runbook-rb playbooks/s,
  );
  const run = startRunWithFault('kind: instance-hang, target: worker-4', activateDraft(bench, 'runbook-rb'));
  const { actions, outcome } = runUntilFirstOutcome(run)!;
  expect([...actions.values()]).toMatchObject([
    { ok: true, spec: { name: 'instance.restart', target: { id: 'worker-4' } } },
    { ok: true, spec: { params: { summary: 'Manual step, rb.md:3: Call the owner of the queue.' } } },
  ]);
  expect(outcome?.result).toBe('succeeded');
});

test('a draft under a configured folder is linted on request, and loaded only once it is moved', async () => {
  await bench.run('playbook new own --from rb.md --name mine');
  const own = join(bench.folder, 'own');
  expect([playbooksInFolder(own), playbooksInFolder(join(own, 'drafts'))]).toEqual([[], []]);
  expect((await bench.run('playbook lint own')).stdout).toContain('ok: mine');
  renameSync(join(own, 'drafts', 'mine'), join(own, 'mine'));
  expect(playbooksInFolder(own)).toMatchObject([{ name: 'mine' }]);
});

test('an existing playbook folder named drafts is still loaded, and no draft is written to it', async () => {
  const file = JSON.parse((await bench.run('playbook new a --from rb.md -o json')).stdout).file;
  mkdirSync(join(bench.folder, 'team/drafts/live'), { recursive: true });
  put('team/drafts/live/playbook.yaml', readFileSync(file));
  expect(await bench.run('playbook new team --from rb.md')).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining('not drafts'),
  });
  expect(playbooksInFolder(join(bench.folder, 'team'))).toHaveLength(1);
});

test('a draft is never overwritten', async () => {
  await bench.run('playbook new twice --from rb.md');
  put('twice/drafts/runbook-rb/playbook.yaml', 'edited');
  expect(await bench.run('playbook new twice --from rb.md')).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining('exists already'),
  });
  expect(readFileSync(join(bench.folder, 'twice/drafts/runbook-rb/playbook.yaml'), 'utf8')).toBe('edited');
});

test.each([
  ['bom', Buffer.from(`\uFEFF${runbook}`)],
  ['le', Buffer.from(`\uFEFF${runbook}`, 'utf16le')],
  ['be', Buffer.from(`\uFEFF${runbook}`, 'utf16le').swap16()],
])('the encoding %s is read', async (name, bytes) => {
  put(`${name}.md`, bytes);
  expect(JSON.parse((await bench.run(`playbook new --from ${name}.md -o json`)).stdout)).toMatchObject({
    trigger: { cause: 'instance-hang', by: 'rule' },
    steps: [{ source: expect.stringContaining('재시작합니다') }, { by: 'manual' }],
  });
});

test.each([
  ['FILE_NOT_READABLE', null],
  ['RUNBOOK_EMPTY', ' \n'],
  ['RUNBOOK_NOT_TEXT', Buffer.from('89504e470d0a1a0a0000000d49484452000000010000', 'hex')],
  ['RUNBOOK_TOO_LARGE', '- step\n'.repeat(40_000)],
  ['RUNBOOK_NO_STEPS', '# Notes\n1. `kubectl get pods`'],
])('%s exits with 2', async (code, content) => {
  if (content !== null) put(code, content);
  const { exitCode, stdout } = await bench.run(`playbook new --from ${code} -o json`);
  expect([exitCode, JSON.parse(stdout).error.code]).toEqual([2, code]);
});

test.each(['--name ../up', '--cause hang', '--like page-a-person', '--model other'])(
  '%s is refused',
  async (option) => {
    expect(await bench.run(`playbook new --from rb.md ${option}`)).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining(option.split(' ')[0]!),
    });
  },
);
