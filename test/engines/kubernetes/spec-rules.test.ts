import { expect, test } from 'vitest';
import {
  appPodSpec,
  appPodStatus,
  crashingPodStatus,
  diagnoseObjects,
  webController,
  webPod,
} from './failing-workload.ts';
import { objectMeta, secondsAgo } from './objects.ts';

/** Each control fails too, but for another reason. */
function failing(spec: object, status: object, line = '', events: object[] = []) {
  const found = diagnoseObjects(
    { statefulsets: [webController(spec)], pods: [webPod('web-0', spec, status)], events },
    line,
  );
  expect(found.conditions).toHaveLength(1);
  return found.text;
}
const crashed = (spec: object, line: string) => failing(spec, crashingPodStatus(), line);
const oomKilled = (container: object, more = {}) =>
  failing(
    appPodSpec({ resources: { limits: { memory: '512Mi' } }, ...container }, more),
    crashingPodStatus('OOMKilled', 137),
  );
const eventOf = (reason: string, message: string) => ({
  metadata: objectMeta(reason),
  type: 'Warning',
  reason,
  message,
  count: 9,
  lastTimestamp: secondsAgo(5),
  involvedObject: { kind: 'Pod', namespace: 'shop', name: 'web-0', uid: 'web-0', fieldPath: 'spec.containers{app}' },
});
const volumeMounts = [{ name: 'data', mountPath: '/data' }];

test.each([
  ['-Xmx1G', [], '-Xmx1G'],
  ['-Xmx512m', [], '-Xmx512m'],
  ['-Xmx511m', [], undefined],
  ['-Xmx1048576k', [], '-Xmx1048576k'],
  ['-Xmx1073741824', [], '-Xmx1073741824'],
  ['-Xmx268435456', [], undefined],
  ['-Xmx1g', ['-Xmx256m'], undefined],
  ['-Xmx1g', ['-Xmx262144k'], undefined],
  ['', ['--max-old-space-size=4096'], '--max-old-space-size=4096'],
  ['', ['--max_old_space_size=256'], undefined],
])('under 512Mi, of the options "%s" and the arguments %j, %s is too large', (value, args, blamed) => {
  expect(/heap setting (\S+)/.exec(oomKilled({ env: [{ name: 'JAVA_TOOL_OPTIONS', value }], args }))?.[1]).toBe(blamed);
});

test('only a mounted volume in memory counts against the limit', () => {
  const volumes = (emptyDir: object) => ({ volumes: [{ name: 'data', emptyDir }] });
  expect(oomKilled({ volumeMounts }, volumes({ medium: 'Memory' }))).toContain('medium Memory');
  expect(oomKilled({ volumeMounts }, volumes({}))).not.toContain('medium Memory');
  expect(oomKilled({}, volumes({ medium: 'Memory' }))).not.toContain('medium Memory');
});

test('an ephemeral-storage limit without a unit explains only an eviction for that limit', () => {
  const evicted = (
    limit: string,
    message = `Pod ephemeral local storage usage exceeds the total limit of containers ${limit}.`,
  ) => {
    const spec = appPodSpec({ resources: { limits: { 'ephemeral-storage': limit } } });
    const pods = [60, 120].map((agoS) =>
      webPod(
        `web-${agoS}`,
        spec,
        { phase: 'Failed', reason: 'Evicted', message },
        { creationTimestamp: secondsAgo(agoS) },
      ),
    );
    const { conditions, text } = diagnoseObjects({ statefulsets: [webController(spec)], pods });
    expect(conditions).toMatchObject([{ type: 'pod-evicted' }]);
    return text;
  };
  expect(evicted('500m')).toContain('{"ephemeral-storage":"500Mi"}');
  expect(evicted('1Mi')).not.toContain('millibytes');
  expect(evicted('500Ki', 'The node was low on resource: memory.')).not.toContain('millibytes');
});

const proxy = (containerPort: number, more = {}) => ({
  name: 'proxy',
  image: 'proxy:1',
  ports: [{ containerPort }],
  ...more,
});
const app = appPodSpec({ ports: [{ containerPort: 8080 }] });

test.each([
  ['a container on that port', { containers: [...app.containers, proxy(8080)] }, true],
  ['a container on another port', { containers: [...app.containers, proxy(80)] }, false],
  ['a native sidecar', { initContainers: [proxy(8080, { restartPolicy: 'Always' })] }, true],
  ['an init container, which has ended', { initContainers: [proxy(8080)] }, false],
])('a port in use, beside %s', (_, more, isBlamed) => {
  expect(
    crashed({ ...app, ...more }, 'listen tcp :8080: bind: address already in use').includes('Container proxy'),
  ).toBe(isBlamed);
});

test('the host network explains only a port in use', () => {
  expect(crashed({ ...app, hostNetwork: true }, 'Error: EADDRINUSE')).toContain('With hostNetwork');
  expect(crashed({ ...app, hostNetwork: true }, 'Error: no licence')).not.toContain('With hostNetwork');
});

test.each([
  [{ runAsUser: 1000 }, '/data/db', true],
  [{ runAsUser: 1000 }, '/database/db', false],
  [{ runAsUser: 1000, fsGroup: 0 }, '/data/db', false],
  [{ runAsUser: 0 }, '/data/db', false],
])('with %j, denied access to %s points to fsGroup: %s', (securityContext, path, isBlamed) => {
  const spec = appPodSpec(
    { volumeMounts },
    { securityContext, volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }] },
  );
  expect(crashed(spec, `mkdir ${path}: permission denied`).includes('no fsGroup')).toBe(isBlamed);
});

test.each([
  { env: [{ name: 'TOKEN', valueFrom: { secretKeyRef: { name: 'api', key: 'token' } } }] },
  { envFrom: [{ secretRef: { name: 'api' } }] },
])('a newline is suspected in %j only if the error shows one', (container) => {
  for (const line of [
    'error: invalid header field value for "Authorization"',
    'FATAL: role "shop\\n" does not exist',
  ]) {
    expect(crashed(appPodSpec(container), line)).toContain('newline');
    expect(crashed(appPodSpec(), line)).not.toContain('newline');
  }
  for (const line of [
    'error: 401 Unauthorized',
    '{"level":"error","msg":"no licence\\n"}',
    'level=error msg="no licence\\n"',
  ])
    expect(crashed(appPodSpec(container), line)).not.toContain('newline');
});

test.each([
  [{ port: 'http' }, 'strconv.Atoi: parsing "http": invalid syntax', 'no port named http'],
  [{ host: 'localhost' }, 'connection refused', 'remove host'],
  [{ scheme: 'HTTPS' }, 'server gave HTTP response to HTTPS client', 'scheme of the probe'],
  [{}, 'HTTP probe failed with statuscode: 400', 'Host header'],
  [{}, 'context deadline exceeded', 'timeoutSeconds (2)'],
])('a probe with %j that fails with "%s" is explained by %s', (settings, message, fact) => {
  expect(probed(settings, message)).toContain(fact);
  expect(probed({}, 'HTTP probe failed with statuscode: 503')).not.toContain(fact);
});

test('a probe that sets its Host header is not said to send the pod IP', () => {
  expect(probed({ httpHeaders: [{ name: 'Host', value: 'shop' }] }, 'statuscode: 400')).not.toContain('Host header');
});

function probed(settings: object, message: string): string {
  const readinessProbe = { httpGet: { port: 8080, ...settings }, timeoutSeconds: 2 };
  return failing(appPodSpec({ readinessProbe }), appPodStatus(false), '', [
    eventOf('Unhealthy', `Readiness probe failed: ${message}`),
  ]);
}
