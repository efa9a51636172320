import { z } from 'zod';
import { parseDocumentWithSchema } from '../../config/document.ts';
import { compileSlo, sloSchema, withUniqueIds } from '../../config/slo.ts';
import type { TeamDomain } from '../../model/cluster/domain.ts';
import type { EarlyWarning } from '../../model/prediction/warning.ts';
import type { Slo } from '../../model/telemetry/slo.ts';
import { homeostatAnnotationListOf, homeostatAnnotationOf, type KubernetesObject } from './objects.ts';

const isOwn = ({ entity }: z.output<typeof sloSchema>) => entity.kind === 'workload' || entity.kind === 'instance';
const schema = z.strictObject({
  slos: z
    .array(
      sloSchema
        .refine(isOwn, 'must be about a workload or an instance')
        // A query could read the metrics of other teams.
        .refine(({ errors }) => errors === undefined, '`errors` and `total` work only in the configuration'),
    )
    .max(20),
});

/**
 * Reads each namespace's owning team, pager, policy and SLOs from its `homeostat.dev/` annotations. Namespaces without
 * any are skipped.
 */
export function teamDomainsFromNamespaces(namespaces: readonly KubernetesObject[]): {
  domains: TeamDomain[];
  validationWarnings: EarlyWarning[];
} {
  const validationWarnings: EarlyWarning[] = [];
  const isMarked = (one: KubernetesObject) =>
    ['team', 'pager', 'channel', 'approvers', 'policy', 'slos'].some(
      (name) => homeostatAnnotationOf(one, name) !== undefined,
    );
  const domains = namespaces.filter(isMarked).map(
    (namespace): TeamDomain => ({
      id: namespace.metadata.name,
      team: homeostatAnnotationOf(namespace, 'team') ?? namespace.metadata.name,
      pager: homeostatAnnotationOf(namespace, 'pager') ?? null,
      channel: homeostatAnnotationOf(namespace, 'channel') ?? null,
      approvers: homeostatAnnotationListOf(namespace, 'approvers'),
      policy: homeostatAnnotationOf(namespace, 'policy') ?? null,
      slos: slosOf(namespace, validationWarnings),
    }),
  );
  return { domains, validationWarnings };
}

/**
 * Parses a namespace's SLOs, in the configuration's format. Names are scoped to the namespace, so a team cannot define
 * SLOs for others.
 */
function slosOf(namespace: KubernetesObject, validationWarnings: EarlyWarning[]): Slo[] {
  const text = homeostatAnnotationOf(namespace, 'slos');
  if (text === undefined) return [];
  const { name } = namespace.metadata;
  const read = parseDocumentWithSchema(`slos:\n${text.replace(/^/gm, ' ')}`, name, { schema, prefix: 'CONFIG' });
  if (!read.ok) {
    const about = `homeostat.dev/slos of namespace ${name}`;
    validationWarnings.push(
      ...read.problems.map(({ message: detail }) => ({ kind: 'unusable', about, detail }) as const),
    );
    return [];
  }
  return withUniqueIds(read.value.slos.map(compileSlo)).map(({ id, entity, ...rest }) => ({
    ...rest,
    id: `${id}@${name}`,
    entity: { ...entity, id: `${name}/${entity.id}` },
  }));
}
