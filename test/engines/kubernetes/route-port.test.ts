import { describe, expect, test } from 'vitest';
import { appPodSpec, appPodStatus, diagnoseObjects, webController, webPod } from './failing-workload.ts';
import { objectMeta } from './objects.ts';

describe.each([
  [
    'ingresses',
    { http: { paths: [{ backend: { service: { name: 'web', port: { number: 8080 } } } }] } },
    'http/paths/0/backend/service/port/number',
  ],
  ['httproutes', { backendRefs: [{ kind: 'Service', group: '', name: 'web', port: 8080 }] }, 'backendRefs/0/port'],
])('%s that name port 8080', (collection, rule, pointer) => {
  const spec = appPodSpec();
  const conditionsWith = (ports: object[]) =>
    diagnoseObjects({
      [collection]: [{ metadata: objectMeta('front'), spec: { rules: [rule] } }],
      services: [{ metadata: objectMeta('web'), spec: { selector: { app: 'web' }, ports } }],
      statefulsets: [webController(spec)],
      pods: [webPod('web-0', spec, appPodStatus(true))],
    }).conditions;
  const http = { port: 80, targetPort: 8080 };

  test('get the port of the Service that leads there', () => {
    const { fix } = conditionsWith([{ port: 90, targetPort: 9090 }, http])[0]!;
    expect(JSON.parse(fix!.command!.at(-1)!)).toEqual([{ op: 'replace', path: `/spec/rules/0/${pointer}`, value: 80 }]);
    expect(fix?.patch?.object.name).toBe('front');
    expect(conditionsWith([{ ...http, port: 8080 }])).toEqual([]);
  });

  test.each([
    ['no port', [{ ...http, targetPort: 9090 }]],
    ['more than one port', [http, { ...http, port: 443 }]],
    ['only a UDP port', [{ ...http, protocol: 'UDP' }]],
  ])('get no patch if %s leads there', (_, ports) => {
    expect(conditionsWith(ports).map(({ fix }) => fix?.patch)).toEqual([undefined]);
  });
});
