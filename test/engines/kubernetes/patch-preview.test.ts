import { assert, expect, test } from 'vitest';
import { DiagnosisGraph } from '../../../engines/kubernetes/conditions/graph.ts';
import { previewKubePatch } from '../../../engines/kubernetes/patch/preview.ts';
import { withFields } from '../../../engines/kubernetes/patch/set-fields.ts';
import { collectionsByKind } from '../../../engines/kubernetes/state/resolve.ts';
import { diagnoseRecording, loadRecording, snapshotOfRecording } from './recorded.ts';

const recording = loadRecording('faulty-cluster');
const graph = new DiagnosisGraph(snapshotOfRecording(recording));

/** Previews the patch that the diagnosis suggests for an object, on a server whose dry run stores what it is sent. */
async function rehearsalOf(name: string) {
  const request = diagnoseRecording(recording).find(({ fix }) => fix?.patch?.object.name === name)!.fix!.patch!;
  const { kind, namespace } = request.object;
  const listed = recording.objects[collectionsByKind.get(kind)!]!.find((one) => one.metadata.name === name)!;
  const whole = { ...listed, kind };
  const wanted = withFields(whole, request.object, request.set);
  assert('after' in wanted);
  const api = {
    request: async ({ method, path }: { method?: string; path: string }) =>
      method === 'PATCH' ? wanted.after : path.endsWith(`/${name}`) ? whole : { items: [] },
  };
  const preview = await previewKubePatch({ api, graph } as never, request);
  assert(preview.ok, JSON.stringify(preview));
  const { verdict, findings } = preview.rehearsal!;
  const namespaces = findings.flatMap(({ key }) => /^Deployment\/(.+)\//.exec(key)?.[1] ?? []);
  return { verdict, seesOtherNamespaces: namespaces.some((one) => one !== namespace) };
}

test('the patch of a workload is rehearsed in its namespace, and that of a Service in the whole cluster', async () => {
  expect(await rehearsalOf('wishlist')).toEqual({ verdict: 'needs-running', seesOtherNamespaces: false });
  expect(await rehearsalOf('tariffs')).toEqual({ verdict: 'gone', seesOtherNamespaces: true });
});
