import { z } from 'zod';
import { readDocument } from '../../config/document.ts';
import { compileSlo, sloSchema } from '../../config/slo.ts';
import type { Domain } from '../../model/domain.ts';
import type { Slo } from '../../model/slo.ts';
import type { Warning } from '../../model/warning.ts';
import { type KubernetesObject, markOf, marksOf } from './objects.ts';

const isOwn = ({ entity }: z.output<typeof sloSchema>) => entity.kind === 'workload' || entity.kind === 'instance';
const schema = z.strictObject({
  slos: z.array(sloSchema.refine(isOwn, 'must be about a workload or an instance')).max(20),
});

/** Namespaces that say whose they are. */
export function domainsOf(namespaces: readonly KubernetesObject[]): { domains: Domain[]; mistakes: Warning[] } {
  const mistakes: Warning[] = [];
  const isMarked = (one: KubernetesObject) =>
    ['team', 'pager', 'channel', 'approvers', 'policy', 'slos'].some((name) => markOf(one, name) !== undefined);
  const domains = namespaces.filter(isMarked).map(
    (namespace): Domain => ({
      id: namespace.metadata.name,
      team: markOf(namespace, 'team') ?? namespace.metadata.name,
      pager: markOf(namespace, 'pager') ?? null,
      channel: markOf(namespace, 'channel') ?? null,
      approvers: marksOf(namespace, 'approvers'),
      policy: markOf(namespace, 'policy') ?? null,
      slos: slosOf(namespace, mistakes),
    }),
  );
  return { domains, mistakes };
}

/** Written as in the configuration, with names within the namespace: a team promises nothing for others. */
function slosOf(namespace: KubernetesObject, mistakes: Warning[]): Slo[] {
  const text = markOf(namespace, 'slos');
  if (text === undefined) return [];
  const { name } = namespace.metadata;
  const read = readDocument(`slos:\n${text.replace(/^/gm, ' ')}`, name, { schema, prefix: 'CONFIG' });
  if (!read.ok) {
    const about = `homeostat.dev/slos of namespace ${name}`;
    mistakes.push(...read.problems.map(({ message: detail }) => ({ kind: 'unusable', about, detail }) as const));
    return [];
  }
  return read.value.slos.map(compileSlo).map(({ id, entity, ...rest }) => ({
    ...rest,
    id: `${id}@${name}`,
    entity: { ...entity, id: `${name}/${entity.id}` },
  }));
}
