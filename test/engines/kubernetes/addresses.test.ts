import { expect, test } from 'vitest';
import { hostAddressesInLogLine } from '../../../engines/kubernetes/conditions/addresses.ts';
import {
  appPodSpec,
  appPodStatus,
  crashingPodStatus,
  diagnoseObjects,
  webController,
  webPod,
} from './failing-workload.ts';
import { objectMeta, ownedBy } from './objects.ts';

test.each([
  ['cannot resolve the storage endpoint', []],
  ['DNS lookup failed', []],
  ['cannot resolve storage', ['storage']],
  ['Could not connect to Redis at stock:6379', ['stock']],
  ['cannot connect to stock at 10:15', ['stock']],
])('"%s" names the hosts %j', (line, hosts) => {
  expect(hostAddressesInLogLine(line).map(({ host }) => host)).toEqual(hosts);
});

test.each([
  ['lookup db.shop.svc.cluster.test.: no such host', /cannot resolve db.shop.svc.cluster.test, although/],
  ['connect: connection refused', /calls port 80 of/],
])('a name under another cluster domain fails with "%s"', (error, finding) => {
  const labels = { app: 'db' };
  const db = webController(appPodSpec(), {
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: appPodSpec() },
  });
  const objects = {
    services: [{ metadata: objectMeta('db'), spec: { selector: labels, ports: [{ port: 9481 }] } }],
    statefulsets: [webController(appPodSpec()), { ...db, metadata: objectMeta('db') }],
    pods: [
      webPod('web-0', appPodSpec(), crashingPodStatus()),
      webPod('db-0', appPodSpec(), appPodStatus(true), { labels, ...ownedBy('StatefulSet', 'db') }),
    ],
  };
  expect(diagnoseObjects(objects, `error: dial tcp db.shop.svc.cluster.test.:80: ${error}`).text).toMatch(finding);
});
