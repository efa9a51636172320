import { describe, expect, test } from 'vitest';
import { FileTexts } from '../../engines/docker/changes/file-texts.ts';
import { editablePathOf, fileAtSide, prepareFileEdit } from '../../engines/shared/written/file-edit.ts';
import { RefusedStepError } from '../../engines/shared/written/refused-step.ts';
import { addedSettingsIn } from '../../engines/shared/written/setting-diff.ts';
import { prepareVariableEdit } from '../../engines/shared/written/variable-edit.ts';
import { unknownHostIn } from '../../model/refusals/unknown-host.ts';

const editOf = (before: string, after: string, path = '/etc/app.conf') =>
  ({ kind: 'file', path, before, after }) as const;

function codeOf(prepare: () => unknown): string {
  try {
    prepare();
    return 'ok';
  } catch (error) {
    if (error instanceof RefusedStepError) return error.refusal.code;
    throw error;
  }
}

test.each([
  ['a=1\nb=2\n', 'b=2', 'b=3', 'a=1\nb=3\n'],
  ['a=1\r\nb=2\r\n', 'a=1', 'a=1\nc=3', 'a=1\r\nc=3\r\nb=2\r\n'],
  ['a=1\r\nb=2\r\n', '\nb=2', '', 'a=1\r\n'],
  ['a=1\r\nb=2', 'b=2', 'b=2\nc=3', 'a=1\r\nb=2\r\nc=3'],
  ['a=1\nb=2\r\nc=3\n', 'c=3', 'c=4\nd=5', 'a=1\nb=2\r\nc=4\nd=5\n'],
  ['a=1\nb=2\n', 'b=2', 'a=1', 'a=1\na=1\n'],
  ['a=1\n', '1', "$&$'", "a=$&$'\n"],
  ['max_connections = 5\t\t# 한글\n', '= 5', '= 100', 'max_connections = 100\t\t# 한글\n'],
])('in %j, replacing %j by %j keeps the rest and can be undone', (text, before, after, wanted) => {
  const edit = editOf(before, after);
  const { revision } = prepareFileEdit(edit, text);
  expect(fileAtSide(text, edit, revision, 'after')).toBe(wanted);
  expect(fileAtSide(wanted, edit, revision, 'after')).toBe(wanted);
  expect(fileAtSide(wanted, edit, revision, 'before')).toBe(text);
  expect(fileAtSide(`${wanted}#`, edit, revision, 'before')).toBeNull();
});

const file = 'port = 1\nurl = postgres://app:tr0ub4dor-and-3@db:5433/app\npassword = plain-horse-42\nport2 = 1\n';

test('a line with a secret can be edited beside the secret, which the diff hides', () => {
  const prepared = prepareFileEdit(editOf(':5433', ':5432'), file);
  expect(prepared.diff.filter((line) => /^[-+]/.test(line))).toHaveLength(2);
  expect(JSON.stringify(prepared)).not.toMatch(/tr0ub4dor|horse/);
});

test.each([
  ['= 1', '= 2', 'WRITTEN_INVALID'],
  ['absent', 'x', 'WRITTEN_INVALID'],
  ['', 'x', 'WRITTEN_INVALID'],
  ['port2', 'port2', 'WRITTEN_INVALID'],
  // A right guess of a secret gets the same answer as a wrong one.
  ['plain-horse', 'x', 'WRITTEN_INVALID'],
  ['password = [secret]', 'password = x', 'WRITTEN_NOT_SHOWN'],
  ['port2 = 1', 'api_key = 4f9a8b7c6d5e4f3a2b1c', 'WRITTEN_NOT_SHOWN'],
  ['port2 = 1', 'peer = 10.1.2.3', 'WRITTEN_NOT_SHOWN'],
  ['port2 = 1', 'port2 = \u202e1', 'WRITTEN_NOT_SHOWN'],
  ['port2 = 1', 'port2 = 1\rother = 2', 'WRITTEN_NOT_SHOWN'],
  ['port2 = 1', 'a\n'.repeat(20), 'WRITTEN_NOT_SHOWN'],
  ['port2 = 1', 'a '.repeat(800), 'WRITTEN_NOT_SHOWN'],
])('replacing %j by %j is refused', (before, after, code) => {
  expect(codeOf(() => prepareFileEdit(editOf(before, after), file))).toBe(code);
});

test('an edit cannot reveal a secret by renaming its key', () => {
  expect(codeOf(() => prepareFileEdit(editOf('password =', 'note ='), 'password = app\n'))).toBe('WRITTEN_NOT_SHOWN');
});

test.each([
  ['/etc/app/../app.conf', 'ok'],
  ['app.conf', 'WRITTEN_INVALID'],
  ['/run/secrets/db', 'WRITTEN_NOT_SHOWN'],
  ['/etc/munge/munge.key', 'WRITTEN_NOT_SHOWN'],
])('the path %s is %s', (path, code) => {
  expect(codeOf(() => editablePathOf(path))).toBe(code);
});

test.each([
  ['/etc/app.conf', 'size=1\n', 'size=2', false],
  ['/etc/app.conf', 'size=1\n', 'EpilogProgram=/tmp/x', true],
  ['/etc/app.conf', 'size=1\n', 'archive_command = x', true],
  ['/app/start.sh', 'size=1\n', 'size=2', true],
  ['/app/start', '#!/bin/sh\nsize=1\n', 'size=2', true],
])('whether an edit of %s with %j to %j runs code', (path, text, after, runsCode) => {
  expect(prepareFileEdit(editOf('size=1', after, path), text).runsCode).toBe(runsCode);
});

test.each([
  ['POOL_SIZE', false],
  ['UPLOAD_PATH', false],
  ['LD_PRELOAD', true],
  ['JAVA_TOOL_OPTIONS', true],
  ['PATH', true],
  ['EXPANDED', true],
])('whether the variable %s runs code', (name, runsCode) => {
  const edit = { kind: 'variable', name, value: '2' } as const;
  expect(prepareVariableEdit(edit, null, ['exec app $EXPANDED']).runsCode).toBe(runsCode);
});

test.each([
  ['+  host: elsewhere', 'elsewhere'],
  ['+"hostname" = "elsewhere"', 'elsewhere'],
  ['+HOST = db:5432', undefined],
  ['+listen localhost:http', undefined],
  ['-host: elsewhere', undefined],
])('the unknown host that %j adds is %s', (line, host) => {
  expect(unknownHostIn(addedSettingsIn([line]), new Set(['db']))).toBe(host);
});

describe('an edit without any text', () => {
  const restore = editOf('', '');
  const earlier = 'driver = pgsql\npassword = plain-horse-42\nuser = app\n';
  const cut = 'driver = pgsql\npassword = plain-hor';

  test('gives a file its earlier text, also in a masked line, and can be undone', () => {
    const prepared = prepareFileEdit(restore, cut, [cut, earlier]);
    expect(prepared.diff).toEqual([
      ' driver = pgsql',
      '-password = [secret]',
      '+password = [secret]',
      '+user = app',
      '+',
    ]);
    expect(JSON.stringify(prepared)).not.toContain('plain-hor');
    expect(fileAtSide(cut, restore, prepared.revision, 'after', [cut, earlier])).toBe(earlier);
    expect(fileAtSide(earlier, restore, prepared.revision, 'before', [earlier, cut, earlier])).toBe(cut);
    expect(fileAtSide(`${cut}#`, restore, prepared.revision, 'after', [`${cut}#`, cut, earlier])).toBeNull();
  });

  test.each([
    ['no text is on record', []],
    ['it has never changed', [cut]],
    ['its last change has not been seen yet', [earlier, 'older']],
  ])('is refused if %s', (_, known) => {
    expect(codeOf(() => prepareFileEdit(restore, cut, known))).toBe('WRITTEN_INVALID');
  });
});

test('the texts of files are bounded, and one that cannot be kept ends those before it', () => {
  const texts = new FileTexts();
  for (const text of ['1', '2', '2', '3', '4']) texts.note('/a', text);
  expect(new FileTexts(texts.stored()).of('/a')).toEqual(['4', '3', '2']);
  texts.note('/a', undefined);
  expect(texts.of('/a')).toEqual([]);
  for (let file = 0; file < 30; file++) texts.note(`/${file}`, 'x'.repeat(100_000));
  expect([texts.stored().length, texts.of('/29').length]).toEqual([20, 1]);
});
