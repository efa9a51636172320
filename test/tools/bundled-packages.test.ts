import { mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { assertMovable, writeBundledPackages } from '../../tools/bundled-packages.ts';

test.each([
  'readFileSync(join(__dirname, "schema.proto"))',
  'readFileSync(new URL("native.wasm", import.meta.url))',
  'new Worker(__require().resolve("./worker.js"))',
])('the build refuses a package that runs %s', (code) => {
  expect(() => assertMovable({ '/app/node_modules/ink/node_modules/@a/b/index.js': { code } })).toThrow(
    'why @a/b works anyway',
  );
});

test('the build accepts our own modules, checked packages, and packages that read no file of their own', () => {
  const modules = {
    '/app/cli/main.ts': { code: 'import.meta.filename' },
    '/app/node_modules/undici/index.js': { code: '__filename' },
    '/app/node_modules/other/index.js': { code: 'path.dirname(file)' },
  };
  expect(() => assertMovable(modules)).not.toThrow();
});

test('every bundled package is listed, with its notices and those of the code that it copied', () => {
  using work = mkdtempDisposableSync(join(tmpdir(), 'homeostat-notices-'));
  const at = (path: string) => join(work.path, path);
  const files = {
    'a/package.json': '{ "name": "a", "version": "1.0.0", "license": "Apache-2.0" }',
    'a/NOTICE': 'Notice of a',
    'a/license.js': 'Code',
    'a/vendor/LICENCE.md': 'License of the copy',
    'a/node_modules/@b/c/package.json': '{ "name": "@b/c", "version": "2.0.0", "license": "MIT", "author": "Team C" }',
  };
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(at(`node_modules/${path}`)), { recursive: true });
    writeFileSync(at(`node_modules/${path}`), text);
  }
  const modules = ['cli/main.ts', 'node_modules/a/vendor/copy.js', 'node_modules/a/node_modules/@b/c/index.js'];
  writeBundledPackages(work.path, modules.map(at));
  const listed = JSON.parse(readFileSync(at('bundled-packages.json'), 'utf8'));
  expect(listed).toEqual(['node_modules/a', 'node_modules/a/node_modules/@b/c']);
  expect(readFileSync(at('THIRD-PARTY-LICENSES'), 'utf8').trim().split('\n\n')).toEqual([
    '==== a@1.0.0, Apache-2.0',
    'a/NOTICE',
    'Notice of a',
    'a/vendor/LICENCE.md',
    'License of the copy',
    '==== @b/c@2.0.0, MIT, Team C',
  ]);
});
