import { existsSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

const page = readFileSync('docs/dev/architecture.md', 'utf8');

test('every file named in docs/dev/architecture.md exists', () => {
  const named = [...page.matchAll(/`([\w-]+(?:\/[\w-]+)+\.\w+)`/g)].map(([, path]) => path!);
  expect(named.length).toBeGreaterThan(25);
  expect(named.filter((path) => !existsSync(path))).toEqual([]);
});

test('the loop calls its phases in the documented order', () => {
  const [, body = ''] = /^export function step\(.*?\{\n(.*?)^\}/ms.exec(readFileSync('agent/loop.ts', 'utf8')) ?? [];
  const called = [...body.matchAll(/^ {2}(\w+)\(\w+, log/gm)].map(([, name]) => name);
  const [, table = ''] = /^\| `step` calls.*?\n(.*?)\n\n/ms.exec(page) ?? [];
  expect(called).toEqual([...table.matchAll(/^\| `(\w+)`/gm)].map(([, name]) => name));
  expect(called).toContain('runGuard');
});
