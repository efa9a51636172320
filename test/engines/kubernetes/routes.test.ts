import { describe, expect, test } from 'vitest';
import { conditionLines } from '../../../model/conditions/condition-lines.ts';
import { objectMeta, runningPodStatus, secondsAgo } from './objects.ts';
import { type ClusterRecording, diagnoseRecording } from './recorded.ts';

const gatewayGroup = 'gateway.networking.k8s.io';
const edge = { group: gatewayGroup, kind: 'Gateway', name: 'edge' };
const web = { group: '', kind: 'Service', name: 'web', port: 80, weight: 1 };

const route = (backend: object = {}, parent: object = {}, status: object = {}) => ({
  metadata: objectMeta('store'),
  spec: { parentRefs: [{ ...edge, ...parent }], rules: [{ backendRefs: [{ ...web, ...backend }] }] },
  status,
});
const gateway = (gatewayClassName = 'envoy', status: object = {}) => ({
  metadata: objectMeta('edge'),
  spec: { gatewayClassName },
  status,
});
const service = (app = 'web') => ({ metadata: objectMeta('web'), spec: { selector: { app }, ports: [{ port: 80 }] } });
const unresolved = (reason: string, message: string) => [
  { conditions: [{ type: 'ResolvedRefs', status: 'False', reason, message, lastTransitionTime: secondsAgo(300) }] },
];

/**
 * Returns the findings for a healthy cluster with some collections replaced; an undefined collection counts as
 * unreadable.
 */
function findings(replaced: Record<string, object[] | undefined>): string[] {
  const pod = {
    metadata: objectMeta('web', { labels: { app: 'web' } }),
    spec: { nodeName: 'a', containers: [{ name: 'app' }] },
    status: runningPodStatus(true),
  };
  const all = {
    pods: [pod],
    ingresses: [],
    configmaps: [],
    services: [service()],
    gatewayclasses: [{ metadata: objectMeta('envoy', { namespace: undefined }) }],
    gateways: [gateway()],
    httproutes: [route()],
    ...replaced,
  };
  const objects = Object.fromEntries(Object.entries(all).filter(([, list]) => list)) as ClusterRecording['objects'];
  return diagnoseRecording({ nowMs: Date.parse(secondsAgo(0)), objects, logs: {} }).map((one) =>
    conditionLines(one).join('\n'),
  );
}

describe('the Gateway API', () => {
  test.each<[string, Record<string, object[]>, RegExp]>([
    ['a mistyped backend', { httproutes: [route({ name: 'wbe' })] }, /Service shop\/wbe.*backendRefs\/0\/name.*"web"/s],
    [
      'a port that the Service lacks',
      { grpcroutes: [route({ port: 81 })] },
      /GRPCRoute shop\/store.*port 81.*only: 80/s,
    ],
    [
      'a backend in another namespace',
      { httproutes: [route({ namespace: 'pay' })] },
      /Service pay\/web, which does not/,
    ],
    ['a missing Gateway', { httproutes: [route({}, { name: 'egde' })] }, /Gateway shop\/egde.*Gateway: edge/s],
    ['a missing GatewayClass', { gateways: [gateway('istio')] }, /GatewayClass istio, which does not exist/],
    ['a backend without endpoints', { services: [service('webapp')] }, /app=webapp.*HTTPRoute shop\/store sends/s],
    [
      'a route that its controller rejects',
      { httproutes: [route({}, {}, { parents: unresolved('RefNotPermitted', 'no ReferenceGrant') })] },
      /RefNotPermitted.*no ReferenceGrant/,
    ],
    [
      'a listener whose TLS Secret is missing',
      { gateways: [gateway('envoy', { listeners: unresolved('InvalidCertificateRef', 'shop/tls not found') })] },
      /InvalidCertificateRef.*shop\/tls not found/,
    ],
  ])('%s is one finding', (_, replaced, expected) => {
    expect(findings(replaced)).toEqual([expect.stringMatching(expected)]);
  });

  test.each<[string, Record<string, object[] | undefined>]>([
    ['a healthy route', {}],
    ['a missing backend of weight 0', { httproutes: [route({ name: 'canary', weight: 0 })] }],
    ['a backend of another API group', { httproutes: [route({ group: 'serving.knative.dev', name: 'fn' })] }],
    ['a mesh route whose parent is a Service', { httproutes: [route({}, web)] }],
    ['a route whose Gateways cannot be read', { gateways: undefined }],
  ])('%s raises nothing', (_, replaced) => expect(findings(replaced)).toEqual([]));
});

describe('a route to a Deployment at zero replicas', () => {
  const template = { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'app' }] } };
  const atZero = (metadata: object = {}) => ({
    pods: [],
    deployments: [{ metadata: objectMeta('web', metadata), spec: { replicas: 0, template }, status: {} }],
  });
  const scaledObject = (annotations: object = {}) => ({
    scaledobjects: [{ metadata: objectMeta('web', { annotations }), spec: { scaleTargetRef: { name: 'web' } } }],
  });

  test('is a fault unless Knative or KEDA will start a replica', () => {
    const revision = { apiVersion: 'serving.knative.dev/v1', kind: 'Revision', name: 'web-1', controller: true };
    expect(findings(atZero({ ownerReferences: [revision] }))).toEqual([]);
    expect(findings({ ...atZero(), ...scaledObject() })).toEqual([]);
    for (const more of [{}, scaledObject({ 'autoscaling.keda.sh/paused-replicas': '0' })])
      expect(findings({ ...atZero(), ...more })).toEqual([expect.stringContaining('scaled to 0 replicas')]);
  });
});
