import { readFileSync } from 'node:fs';
import { assert, expect, test } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { patchOfStep } from '../../../agent/plan/model/tool-steps.ts';
import { DiagnosisGraph } from '../../../engines/kubernetes/conditions/graph.ts';
import { judgePatch } from '../../../engines/kubernetes/patch/allowed-fields.ts';
import { withFields } from '../../../engines/kubernetes/patch/set-fields.ts';
import { subjectsOf } from '../../../investigate/incidents/subjects.ts';
import type { ToolFact } from '../../../model/investigation/investigation.ts';
import { ownerReadAccess } from '../../../views/investigation.ts';
import { testCluster } from '../../agent/guard/fixture.ts';
import { snapshotOfRecording } from './recorded.ts';

const read = (path: string) => readFileSync(new URL(path, import.meta.url), 'utf8');

/** A model's replies to test/e2e/hard-cases, each with the start of the facts that it cites and of the first two. */
const recorded = read('recorded-drafts.jsonl')
  .trim()
  .split('\n')
  .map((line) => JSON.parse(line) as { name: string; shown: ToolFact[]; reply: string });

const refusals: Record<string, string> = {
  'governing-service-name': 'PATCH_OUT_OF_BOUNDS',
  'item-too-large': 'PATCH_OUT_OF_BOUNDS',
  'maxmemory-too-small': 'PATCH_OUT_OF_BOUNDS',
  'stale-host-alias': 'PATCH_FIELD_NOT_ALLOWED',
  'worker-timeout': 'PATCH_OUT_OF_BOUNDS',
};

const patched = recorded.filter(({ reply }) => JSON.parse(reply).patch !== null);

test.each(patched)('the bounds judge the patch for $name as on the cluster', ({ name, shown, reply }) => {
  const request = patchOfStep(JSON.parse(reply).patch, subjectsOf(shown, testCluster(), ownerReadAccess).entities);
  assert('set' in request);
  const { object: ref, set } = request;
  const manifest = parseAllDocuments(read(`../../e2e/hard-cases/${name}/manifest.yaml`))
    .map((document) => document.toJS())
    .map((object) => ({ ...object, metadata: { ...object.metadata, namespace: ref.namespace } }));
  const objects = Object.groupBy(structuredClone(manifest), ({ kind }) => `${kind.toLowerCase()}s`);
  const graph = new DiagnosisGraph(snapshotOfRecording({ nowMs: 0, objects: objects as never, logs: {} }));
  const before = manifest.find(({ kind, metadata }) => kind === ref.kind && metadata.name === ref.name);
  const result = withFields(before, ref, set);
  assert('after' in result);
  const bounds = { graph, earlierValues: () => [], ownNamespace: null };
  const judged = judgePatch({ ref, before, ...result, ...bounds });
  expect('wider' in judged ? undefined : judged.code).toBe(refusals[name]);
});
