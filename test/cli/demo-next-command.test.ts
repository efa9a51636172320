import { mkdirSync, mkdtempDisposableSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ownStackStep, programFor } from '../../cli/commands/demo/next-command.ts';
import { packageRoot } from '../../config/package-root.ts';
import { shellQuote } from '../../model/strings/shell-quote.ts';

const root = packageRoot();
const program = join(root, 'bin/homeostat');

test("the program is spelt as the user's shell will find it", () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'demo-'));
  const linkedIn = (name: string) => {
    const PATH = join(folder.path, name);
    mkdirSync(PATH, { recursive: true });
    symlinkSync(program, join(PATH, 'homeostat'));
    return programFor({ env: { PATH }, workDir: folder.path });
  };
  expect(linkedIn('global')).toBe('homeostat');
  expect(linkedIn('_npx/node_modules/.bin')).toBe(shellQuote(program));
  expect(programFor({ env: {}, workDir: root })).toBe('./bin/homeostat');
  expect(programFor({ env: { INIT_CWD: folder.path }, workDir: root })).toBe(shellQuote(program));
});

test('the last command scans what the machine is set up for', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'demo-'));
  const KUBECONFIG = join(folder.path, 'my cluster');
  const commandWith = (env: Record<string, string>) => ownStackStep({ env, workDir: root }).command;
  expect(commandWith({ KUBECONFIG })).toBe('./bin/homeostat scan compose=PROJECT');
  writeFileSync(KUBECONFIG, '');
  expect(commandWith({ KUBECONFIG })).toBe(`./bin/homeostat scan --kubeconfig '${KUBECONFIG}'`);
  expect(commandWith({ COMPOSE_PROJECT_NAME: 'shop' })).toBe('./bin/homeostat scan compose=shop');
});
