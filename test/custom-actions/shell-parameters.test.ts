import { expect, test } from 'vitest';
import { customActionSchema } from '../../config/custom-actions.ts';
import { customValueOf } from '../../model/actions/custom-action.ts';

const isValid = (script: string, parameter: object = { printedBy: 'nodes', is: 'name' }) =>
  customActionSchema.safeParse({
    name: 'mend',
    workload: 'db',
    exec: ['sh', '-c', script, 'sh', { param: 'id' }],
    params: { id: parameter },
  }).success;

test.each([
  'drain "$1"',
  `show "$1" | awk '{ print $1 }'`,
  'update node="$1" state=resume',
  'update "node=$1" && echo done',
  'rm -- "/data/$1.lock"',
  'psql -v id="$1" -f /opt/mend.sql',
  `psql -c "select mend('$1')"`,
])('a script may use a name as in: %s', (script) => {
  expect(isValid(script)).toBe(true);
});

test.each([
  'drain $1',
  'eval "$1"',
  'sql -c "drop table "$1""',
  'psql -c "delete from jobs where id = $1"',
  'psql -c "$1"',
  'psql --command="$1"',
  'echo "$1" | redis-cli',
  'id="$1"; psql -c "delete from jobs where id = $id"',
  'psql -c "delete from jobs where id = "$1',
  `psql -c 'delete from jobs where id = '"$1"`,
  `psql -c 'delete from jobs where id='"$1"`,
  'psql -c "select $*"',
])('a script may not use a name as in: %s', (script) => {
  expect(isValid(script)).toBe(false);
  expect(isValid(script, { printedBy: 'jobs' })).toBe(true);
});

test.each(["a'b", 'a b', 'a;b', '$(a)', '-a', 'a--', 'a/b', '..', 'a..b', 'a\n', 'a,b=c', ''])(
  '%j is no name',
  (text) => {
    expect(customValueOf({ any: 'name' }, text)).toBeUndefined();
  },
);

test('names and numbers are taken as they are', () => {
  expect(['c1', 'rabbit@host-1', 'jobs:high'].map((text) => customValueOf({ any: 'name' }, text))).not.toContain(
    undefined,
  );
  expect(['007', '1e3', '1.5'].map((text) => customValueOf({ any: 'number' }, text))).toEqual([
    '007',
    undefined,
    undefined,
  ]);
});
