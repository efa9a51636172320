import { describe, expect, test } from 'vitest';
import { CpuLimitTracker } from '../../../engines/kubernetes/cpu-limits.ts';
import type { Pod } from '../../../engines/kubernetes/objects.ts';
import { conditionLines } from '../../../model/conditions/condition-lines.ts';
import { type ClusterRecording, diagnoseRecording, loadRecording, measuredCpuOf, withSteadyLog } from './recorded.ts';

/** Faults and healthy setups on the example's cluster, with the kubelet's statistics of every 15 s. */
const recorded = loadRecording('semantics');
const conditions = diagnoseRecording(recorded);
const textOf = (name: string, all = conditions) =>
  all
    .filter(({ object }) => object.name === name)
    .flatMap((one) => conditionLines(one))
    .join('\n');
const pods = recorded.objects.pods as Pod[];
const podOf = (app: string) => pods.find(({ metadata }) => metadata.labels?.app === app)!;
const edited = (from: string, to: string): ClusterRecording =>
  JSON.parse(JSON.stringify(recorded).replaceAll(from, to));

const withLog = (app: string, line: string, base = recorded) => withSteadyLog(base, app, line);

test.each([
  ['thumbs', '0.512', '{"limits":{"memory":"512Mi"}}'],
  ['spools', 'SPOOLS_PORT=tcp://', '"enableServiceLinks":false'],
  ['quotes', '127.0.0.1:8080', '{"name":"BIND","value":"0.0.0.0"}'],
  ['env-order', '$(TIER)', 'later'],
  ['env-twice', 'legacy (env)', 'fast (env)'],
  ['env-newline', 'MODE="fast\\n"', 'ConfigMap vars'],
  ['shell-syntax', '$PAUSE', '$(PAUSE)'],
  ['one-string', 'sleep 999', 'split'],
  ['flag-as-command', '--port=80', 'ENTRYPOINT'],
  ['split-script', 'sh -c', 'first argument'],
  ['shadowed', 'mountPath = /app', 'hides'],
  ['writes-config', '/conf/lock', 'always read-only'],
  ['sub-path', 'subPath app.cfg', 'app.conf, run.sh'],
  ['no-sub-path', 'without subPath', '/etc/app.conf'],
  ['file-mode', '0644', '0755'],
  ['slow-start', '9 s', 'startupProbe'],
  ['defaulted', 'limits.memory=20Mi', 'LimitRange defaults'],
  ['edge', 'anti-affinity', 'maxUnavailable","value":1'],
  ['seats', 'maxSurge', 'maxUnavailable","value":1'],
  ['one-writer', 'ReadWriteOncePod', 'Recreate'],
  ['stale-pod', 'OrderedReady', 'delete pod stale-pod-0'],
  ['on-delete', 'OnDelete', 'delete pod on-delete-0'],
  ['paused', 'spec.paused', 'resume'],
  ['late', 'MissSchedule', 'startingDeadlineSeconds","value":60'],
  ['wiki-data', 'Released', 'spec.claimRef'],
  ['by-load', 'by-lag, by-load', 'AmbiguousSelector'],
])('%s is explained by %s', (name, ...facts) => {
  for (const fact of facts) expect(textOf(name)).toContain(fact);
});

test('an odd spec raises nothing, and is not blamed for an unrelated crash', () => {
  expect(conditions.map(({ key }) => key).filter((key) => key.includes('/ok-'))).toEqual([]);
  expect(textOf('unrelated')).toContain('licence');
  expect(textOf('unrelated')).not.toMatch(/twice|expanded|hides/);
  expect(textOf('quotes', diagnoseRecording(withLog('basket', 'INFO 200')))).toBe('');
});

test.each([
  ['spools', 'a pod reads its service links', 'port=$', 'db=$DB_SERVICE_HOST; port=$'],
  ['quotes', 'it would open a port of the node', '"dnsPolicy"', '"hostNetwork":true,"dnsPolicy"'],
  ['seats', 'the quota is overdrawn', '"hard":{"pods":"2"}', '"hard":{"pods":"1"}'],
])('the change of %s is withheld if %s', (name, _, from, to) => {
  expect(diagnoseRecording(edited(from, to)).find(({ object }) => object.name === name)?.fix?.command).toContain(
    'describe',
  );
});

test('a pod on the host network that cannot resolve a Service gets the DNS policy for that', () => {
  const base = edited('"dnsPolicy":"Default"', '"hostNetwork":true,"dnsPolicy":"ClusterFirst"');
  const about = (host: string) =>
    textOf('basket', diagnoseRecording(withLog('basket', `ERROR lookup ${host}: no such host`, base)));
  expect(about('quotes')).toContain('"dnsPolicy":"ClusterFirstWithHostNet"');
  expect(about('www.example.com')).not.toContain('WithHostNet');
});

describe.each(['proxy', 'direct'] as const)('CPU throttling, with kubelets: %s', (kubelets) => {
  const measured = () => measuredCpuOf(recorded, kubelets);

  test('explains a probe that times out', async () => {
    const later = { ...recorded, nowMs: recorded.nowMs + 120_000 };
    expect(textOf('throttled', diagnoseRecording(later, await measured()))).toContain('limits.cpu = 20m');
    expect(textOf('throttled', diagnoseRecording(later))).not.toContain('limits.cpu = 20m');
  });

  test('is reported for a ready pod only if it does harm', async () => {
    const usage = await measured();
    expect(usage.cpuPressureOf(podOf('ok-busy'), 'app')?.throttledRatio === null).toBe(kubelets === 'direct');
    const typeWith = (line: string) =>
      diagnoseRecording(withLog('ok-busy', line), usage).find(({ object }) => object.name === 'ok-busy')?.type;
    expect([typeWith('INFO chunk took 9s'), typeWith('WARN slow request')]).toEqual([undefined, 'cpu-throttled']);
  });
});

test('a throttled backend explains the timeouts of its caller', () => {
  const base = withLog(
    'basket',
    'ERROR GET http://quotes:8080: timed out',
    edited('"resources":{}', '"resources":{"limits":{"cpu":"1"}}'),
  );
  const typeAt = (throttledRatio: number) => {
    const cpuPressureOf = (pod: Pod) =>
      pod.metadata.labels?.app === 'quotes' ? { usedRatio: 0.4, throttledRatio, observedMs: 120_000 } : null;
    return diagnoseRecording(base, { cpuPressureOf }).find(({ object }) => object.name === 'quotes')?.type;
  };
  expect([typeAt(0.49), typeAt(0.5)]).toEqual([undefined, 'cpu-throttled']);
});

test('one burst is no CPU pressure, and old measurements expire', () => {
  const [tracker, pod] = [new CpuLimitTracker(), podOf('ok-busy')];
  for (const [atMs, cores] of [0.02, 0, 0].entries()) tracker.recordUse(pod, { name: 'app', atMs, cores });
  expect(tracker.pressureOf(pod, 'app')?.usedRatio).toBe(0);
  tracker.expire(600_000);
  expect(tracker.pressureOf(pod, 'app')).toBeNull();
});
