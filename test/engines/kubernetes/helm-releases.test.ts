import { expect, test } from 'vitest';
import { KubeChangeHistory } from '../../../engines/kubernetes/history/change-history.ts';
import { isExplainedChecksum } from '../../../engines/kubernetes/history/checksums.ts';
import type { KubernetesObject } from '../../../engines/kubernetes/objects.ts';

let version = 0;
function written(name: string, body: object, atS: number, { manager = 'helm', release = 'logs', status = '' } = {}) {
  const time = new Date(atS * 1_000).toISOString();
  const annotations = { 'meta.helm.sh/release-name': release, 'meta.helm.sh/release-namespace': 'shop' };
  const ids = { name, namespace: 'shop', uid: name, resourceVersion: `${++version}`, creationTimestamp: time };
  const managedFields = [{ manager, time, fieldsV1: {} }];
  return {
    metadata: { ...ids, annotations, labels: { status }, managedFields },
    ...body,
  } as unknown as KubernetesObject;
}

const running = (arg: string) => ({ spec: { template: { spec: { containers: [{ name: 'app', args: [arg] }] } } } });
const reading = (checksum: string) => ({
  spec: {
    template: {
      metadata: { annotations: { 'checksum/config': checksum } },
      spec: {
        volumes: [
          { name: 'a', secret: { secretName: 'routes' } },
          { name: 'b', configMap: { name: 'settings' } },
        ],
      },
    },
  },
});

function installed() {
  const history = new KubeChangeHistory();
  for (const name of ['insert', 'select']) history.seen('Deployment', written(name, running('a'), 1));
  history.seen('Deployment', written('gateway', reading('first-sum'), 1));
  history.seen('ConfigMap', written('settings', { data: { a: '1' } }, 1));
  history.recordSecret(null, written('routes', {}, 1), 0, true);
  const write = (kind: string, ...given: Parameters<typeof written>) =>
    kind === 'Secret'
      ? history.recordSecret(null, written(...given), given[2] * 1_000, false)
      : history.record(kind, null, written(...given), given[2] * 1_000);
  const sets = () => {
    const all = history.entries();
    const listed = all.filter((entry) => !isExplainedChecksum(entry, all, history)).reverse();
    return [...Map.groupBy(listed, ({ setId }) => setId).values()].map((parts) => [
      parts.map(({ change }) => change.object.name).join(),
      parts[0] && history.releases.deployOf(parts[0], all)?.rollbackCommand,
    ]);
  };
  return { history, write, sets };
}

const rollback = 'helm rollback logs -n shop';

test('a revision is one set, with the Secret that a checksum points to', () => {
  const { history, write, sets } = installed();
  for (const name of ['insert', 'select']) write('Deployment', name, running('b'), 100);
  write('Deployment', 'gateway', reading('second-sum'), 101);
  expect(sets()).toEqual([['insert,select,routes', rollback]]);
  expect(JSON.stringify(history.all())).not.toContain('-sum');
  write('Deployment', 'gateway', reading('first-sum'), 200);
  expect(history.entries().slice(0, 2)).toMatchObject([{ takesBack: true }, { ended: { how: 'taken-back' } }]);
});

test.each([
  ['ConfigMap', 'settings'],
  ['Secret', 'routes'],
])('a checksum adds nothing to the recorded change of a %s, also if that is seen later', (kind, name) => {
  const { write, sets } = installed();
  write('Deployment', 'gateway', reading('second-sum'), 100);
  write(kind, name, { data: { a: '2' } }, 100);
  expect(sets()).toEqual([[name, rollback]]);
});

test('another tool, another release and the next revision stay separate', () => {
  const { write, sets } = installed();
  write('Deployment', 'insert', running('b'), 100);
  write('Deployment', 'select', running('b'), 101, { manager: 'kubectl-edit' });
  write('ConfigMap', 'other', {}, 102, { release: 'other' });
  write('Deployment', 'insert', running('c'), 103);
  expect(sets()).toEqual([
    ['insert', undefined],
    ['select', undefined],
    ['other', undefined],
    ['insert', rollback],
  ]);
});

test('with the metadata of Secrets, a slow revision is one set, and its command names the last that was deployed', () => {
  const { write, sets } = installed();
  for (const [index, status] of ['superseded', 'failed', 'deployed'].entries())
    write('Secret', `sh.helm.release.v1.logs.v${index + 1}`, {}, 50 * index, { status });
  write('Deployment', 'insert', running('b'), 100);
  write('Deployment', 'select', running('b'), 200);
  expect(sets()).toEqual([['insert,select', 'helm rollback logs 1 -n shop']]);
});

test('a name that is not one of Helm’s gets into no command', () => {
  const { write, sets } = installed();
  write('Deployment', 'insert', running('b'), 100, { release: 'two words' });
  expect(sets()).toEqual([['insert', undefined]]);
});
