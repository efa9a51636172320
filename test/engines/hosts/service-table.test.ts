import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { parseReplacedCode, parseServiceStatus, serviceFactsOf } from '../../../engines/hosts/packages/services.ts';

const script = fileURLToPath(new URL('../../../engines/hosts/packages/host/services.sh', import.meta.url));
const bash = (code: string, given: string) =>
  execFileSync('bash', ['-c', `set -o pipefail; . "$0"; given=$1; ${code}`, script, given], { encoding: 'utf8' })
    .split('\n')
    .filter(Boolean);

function reported(name: string, properties: string) {
  const lines = bash(
    'systemctl() { echo "$given"; }; restarts_services=true; service_lines',
    `Id=${name} Names=${name} LoadState=loaded ActiveState=active ${properties}`.replaceAll(' ', '\n'),
  ).map((line) => line.split('\t'));
  const rows = (kind: string) => lines.filter(([first]) => first === kind).map((row) => row.slice(1));
  return parseServiceStatus(rows, 0).services;
}

const mustRun = { kind: 'daemon', state: 'running', startsAtBoot: true };
test.each([
  ['a.service', 'UnitFileState=enabled', [{ ...mustRun, restartRule: 'allowed' }]],
  ['a.service', 'Names=b.service', [{ aliases: ['b.service'] }]],
  ['a.service', 'LoadState=masked', [{ restartRule: 'forbidden' }]],
  ['a.service', 'LoadState=not-found', [{ restartRule: 'forbidden' }]],
  ['a.service', 'RefuseManualStop=yes', [{ restartRule: 'unsafe' }]],
  ['a.service', 'UnitFileState=enabled TriggeredBy=a.timer', [{ restartRule: 'unsafe' }]],
  ['a.socket', 'UnitFileState=enabled', [{ ...mustRun, restartRule: 'unsafe' }]],
  ['a.socket', 'UnitFileState=static', []],
  ['a.socket', 'UnitFileState=static ActiveState=failed', [{ kind: 'daemon', state: 'failed' }]],
  ['a.mount', 'UnitFileState=generated', [{ ...mustRun, restartRule: 'unsafe' }]],
])('%s with %s', (name, properties, expected) => {
  expect(reported(name, properties)).toMatchObject(expected);
});

test('the mounts of the boot are read from the quoted lists of systemd', () => {
  const shown = 'Requires=-.mount "a\\\\x2db.mount"\nWants=data.mount nfs.automount fsck.service';
  expect(bash('systemctl() { echo "$given"; }; boot_mounts', shown)).toEqual(['a\\x2db.mount', 'data.mount']);
});

test.each([
  ['$nrconf{override_rc} = { qr(^db) => 0, qr(^web) => 1 };', ['db.service']],
  ['$nrconf{blacklist_rc} = [qr(^web)];', ['web.service']],
  ['', []],
  ['$nrconf{', ['*']],
])('the needrestart configuration `%s` excludes %j', (configuration, names) => {
  expect(bash('excluded_by_needrestart <(echo "$given") <<<"db.service|web.service"', configuration)).toEqual(names);
});

test.each([
  ['old', 'new', 'new.service old.service'],
  ['old kept', 'kept new', 'new.service old.service'],
  ['old new', 'new', 'new.service '],
  ['old other', 'new', 'new.service '],
])('after a package has replaced the services `%s` by `%s`, the names are `%s`', (before, after, names) => {
  const [line] = bash(
    `. "$(dirname "$0")/jobs.sh"; state=$(mktemp -d); restarts_services=false
    pm() { printf 'shop\\t/lib/systemd/system/%s.service\\n' $units; }; systemctl() { echo "$given"; }
    renamed_services <(units='${before}' shipped_services) <(units='${after}' shipped_services) >"$state/renamed"
    service_lines; rm -r "$state"`,
    'Id=new.service\nNames=new.service\nActiveState=active',
  );
  expect(line?.split('\t').at(-1)).toBe(names);
});

test('a listed unit that has restarted since the listing is no longer stale', () => {
  const rowsAt = (run: string) => (kind: string) =>
    ({ service: [['shop.service', 'running', 'daemon', '0', '', run, 'yes', 'listed']], services: [['read']] })[kind] ??
    [];
  const staleAt = (run: string) =>
    serviceFactsOf(parseServiceStatus(rowsAt(run), 0), parseReplacedCode(rowsAt('a')), ['shop.service']).staleUnits;
  expect([staleAt('a'), staleAt('b')]).toEqual([['shop.service'], []]);
});
