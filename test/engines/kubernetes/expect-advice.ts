import { expect } from 'vitest';
import { kubeCollectionNames, kubeCollections } from '../../../engines/kubernetes/collections.ts';
import type { Condition } from '../../../model/conditions/condition.ts';
import { conditionLines } from '../../../model/conditions/condition-lines.ts';
import { adviceCases, adviceNodes, type Manifest } from './advice-cases.ts';

function placed(manifest: Manifest, namespace: string) {
  const collection = kubeCollectionNames.find((name) => kubeCollections[name].kind === manifest.kind)!;
  const { apiVersion, ofCluster } = kubeCollections[collection];
  return { collection, apiVersion, ...manifest, metadata: { ...manifest.metadata, ...(!ofCluster && { namespace }) } };
}

/** The objects of all cases, each in its case's namespace. */
export const adviceObjects = [
  ...adviceNodes.map((one) => placed(one, '')),
  ...adviceCases.flatMap(([namespace, , , manifests]) => manifests.map((one) => placed(one, namespace))),
];

/** Checks the finding of one case, and returns its command. */
export function expectAdvice(all: readonly Condition[], namespace: string, verb: string | null, fact: string) {
  const found = all.filter(({ object }) => object.namespace === namespace);
  expect(found).toHaveLength(verb === null ? 0 : 1);
  for (const condition of found) {
    expect(conditionLines(condition).join('\n')).toContain(fact);
    expect(condition.fix?.command).toContain(verb);
    if (verb === 'describe') expect(condition.confidence).toBeLessThanOrEqual(0.7);
  }
  return found[0]?.fix?.command;
}
