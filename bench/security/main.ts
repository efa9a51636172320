import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { gunzipSync } from 'node:zlib';
import { backtestSecurity } from '../../agent/analyze/backtest/security.ts';
import { SecurityDetector } from '../../agent/analyze/security/detector.ts';
import { parseSecurityLogFile } from '../../collectors/security/file-events.ts';
import type { SecurityEvent } from '../../model/security/event.ts';
import { readMachines } from '../accuracy/machines.ts';
import { fail2banBans } from './fail2ban.ts';
import { loginDay } from './logins.ts';

/*
 * `node bench/security/main.ts [--data ROOT] [--filter PATH]`: compares security detection with fail2ban, and counts
 * false alarms.
 */

const { data, filter } = parseArgs({
  options: { data: { type: 'string' }, filter: { type: 'string', default: 'sshd' } },
}).values;
const days = 5;

function runBothDetectors(lines: readonly string[]) {
  const folder = mkdtempSync(join(tmpdir(), 'homeostat-security-'));
  writeFileSync(join(folder, 'auth.log'), `${lines.join('\n')}\n`);
  const bans = fail2banBans(join(folder, 'auth.log'), filter);
  rmSync(folder, { recursive: true });
  const { events } = parseSecurityLogFile(lines, Date.now())!;
  const detector = new SecurityDetector();
  const detected = new Map<string, number>();
  for (const { step } of events.flatMap((event) => detector.take(event)))
    for (const address of step.addresses) if (!detected.has(address)) detected.set(address, step.atMs);
  return { bans, detected, ...backtestSecurity(events) };
}

function generated(): void {
  const runs = Array.from({ length: days }, (_, seed) => loginDay(seed + 1)).map((day) => ({
    ...day,
    ...runBothDetectors(day.lines),
  }));
  const score = (index: number, by: 'bans' | 'detected') => {
    const delays = runs.map(
      (run) =>
        Math.min(...run.attacks[index]!.addresses.map((one) => run[by].get(one) ?? Infinity)) -
        run.attacks[index]!.sinceMs,
    );
    const found = delays.filter(Number.isFinite).sort((a, b) => a - b);
    return `${found.length} of ${days}, median ${(found[found.length >> 1] ?? Number.NaN) / 1_000} s`;
  };
  console.table(
    runs[0]!.attacks.map(({ kind }, index) => ({
      kind,
      homeostat: score(index, 'detected'),
      fail2ban: score(index, 'bans'),
    })),
  );
  const sum = (count: (run: (typeof runs)[number]) => number) => runs.reduce((all, run) => all + count(run), 0);
  console.table({
    'addresses of users': sum((run) => run.userAddresses.size),
    'blocked by homeostat': sum((run) => run.wouldBlock.filter(({ address }) => run.userAddresses.has(address)).length),
    'banned by fail2ban': sum((run) => run.userAddresses.intersection(run.bans).size),
    SEV1: sum((run) => run.incidents.filter(({ severity }) => severity === 1).length),
  });
}

function loghub(root: string): void {
  const text = gunzipSync(readFileSync(join(root, 'loghub2k/input/Linux.log.gz'))).toString();
  const { bans, wouldBlock, logins, incidents } = runBothDetectors(text.split(/\r?\n/).filter((line) => line !== ''));
  const shared = wouldBlock.filter(({ address }) => bans.has(address)).length;
  const paged = incidents.filter(({ severity }) => severity < 4).length;
  console.table({
    loghub: { failures: logins.failed, paged, homeostat: wouldBlock.length, fail2ban: bans.size, shared },
  });
}

/** The metrics are unnamed and scaled to 0..1, so the first is replayed as CPU use and as egress. None is an attack. */
function falseAlarms(root: string, set: 'smd' | 'asd', stepMs: number): void {
  const counts = { seriesDays: 0, cpu: 0, egress: 0 };
  for (const { test } of readMachines(root, set))
    for (const values of test.slice(0, 1)) {
      counts.seriesDays += (values.length * stepMs) / 86_400_000;
      counts.cpu += incidentsIn(values, stepMs, (cores) => ({ type: 'cpu-use', unit: 'app.service', cores }));
      // The worst case: 1 is 1 MiB/s, and the destination changes every day.
      counts.egress += incidentsIn(values, stepMs, (value, atMs) => {
        return {
          type: 'egress',
          destination: `192.0.2.${Math.floor(atMs / 86_400_000)}`,
          bytes: (value * 2 ** 20 * stepMs) / 1_000,
          unit: null,
        };
      });
    }
  console.table({ [set]: counts });
}

function incidentsIn(
  values: Float64Array,
  stepMs: number,
  eventOf: (value: number, atMs: number) => SecurityEvent,
): number {
  const detector = new SecurityDetector();
  const origin = { kind: 'security', source: 'data', entity: { kind: 'node', id: 'host' }, proof: 'kernel' } as const;
  const found = Array.from(values).flatMap((value, row) =>
    detector.take({ ...origin, observedAtMs: row * stepMs, event: eventOf(value, row * stepMs) }),
  );
  return new Set(found.map(({ intrusion }) => intrusion.id)).size;
}

generated();
if (data !== undefined) {
  loghub(data);
  falseAlarms(data, 'smd', 60_000);
  falseAlarms(data, 'asd', 300_000);
}
