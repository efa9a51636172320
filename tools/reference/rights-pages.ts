import { stringify } from 'yaml';
import { clusterApiRights } from '../../engines/cluster-api/rights.ts';
import { flinkOperatorRights } from '../../engines/flink/rights.ts';
import { karpenterRights } from '../../engines/karpenter/rights.ts';
import {
  kubernetesActions,
  type Right,
  rightsOverOperators,
  rightsOverStrimzi,
  rightsToAct,
  rightsToSee,
  rightToMeasure,
  rightToTell,
} from '../../engines/kubernetes/rights.ts';
import { sparkOperatorRights } from '../../engines/spark/rights.ts';
import { actionCatalogue } from '../../model/actions.ts';
import { page, table } from './markdown.ts';

const toSee = [...rightsToSee, rightToMeasure];

const engineOperators = Object.entries({
  flink: flinkOperatorRights,
  spark: sparkOperatorRights,
  'cluster-api': clusterApiRights,
  karpenter: karpenterRights,
}).map(([name, { types, written = types, verbs, actions }]) => {
  const on = (all: typeof types, verbs: readonly string[]) =>
    all.map((type) => ({ group: type.apiVersion.split('/')[0]!, resource: type.plural, verbs }));
  return [name, { see: on(types, ['list']), act: verbs.length === 0 ? [] : on(written, verbs), actions }] as const;
});

export function rightsPage(): string {
  const head = ['Resource', 'Verbs', 'Why'];
  const row = ({ group, resource, verbs, why, ofCluster }: Right) => [
    `\`${resource}\`${group && ` of ${group}`}${ofCluster ? ' (whole cluster)' : ''}`,
    verbs.join(', '),
    why,
  ];
  const toAct = kubernetesActions.flatMap((name) => rightsToAct[name].map((right) => [`\`${name}\``, ...row(right)]));
  return page(
    'Kubernetes RBAC permissions',
    'No mode may read a Secret, exec into a container, reach `nodes/proxy`, delete a pod, or change a role. With `namespaces`, the permissions marked *whole cluster* are omitted.',
    '## Read permissions, in every mode',
    table(head, toSee.map(row)),
    '## Permissions for actions',
    'These are granted only for actions that a policy rule can allow, and never in mode `observe`. Permission to patch a workload or create a Job is enough to mount any Secret of the namespace. No action does that, but a stolen token could; if that matters, exclude those actions or that namespace.',
    table(['Action', ...head], [['each', ...row(rightToTell)], ...toAct]),
    '## Custom resources of operators',
    'Granted only for the resources listed in the chart value `operators`.',
    table(head, rightsOverOperators.map(row)),
    '## Strimzi',
    'Needed for `instance.restart` and `node.drain`. The chart grants them if Strimzi is installed; the value `strimzi` overrides that. Permission to patch a pod is enough to change its image, although the agent only sets one annotation.',
    table(head, rightsOverStrimzi.map(row)),
    '## Flink and Spark operators, Cluster API and Karpenter',
    'Granted only for the operators listed in the chart value `engineOperators`. Write permissions are granted only if a policy rule can allow one of their actions; for Flink and Spark they are enough to run any image in the namespace.',
    table(
      ['Operator', ...head],
      engineOperators.flatMap(([name, { see, act, actions }]) =>
        [
          ...see.map((right) => ({ ...right, why: 'find its jobs or node groups' })),
          ...act.map((right) => ({ ...right, why: actions.map((one) => `\`${one}\``).join(', ') })),
        ].map((right) => [`\`${name}\``, ...row(right)]),
      ),
    ),
    '## To reserve headroom',
    'For `node-group.reserve`: create, patch and delete `jobs` of batch, in the namespace of the placeholders only. With `reserveHeadroom: true` the chart grants that in its own namespace, and creates the PriorityClass. The integration also reads `jobs`, `events`, `nodes` and `priorityclasses`, as above.',
  );
}

/** The same for the chart. An action also needs the rights of what undoes it. */
export function rightsOfChart(): string {
  const bare = ({ why: _, ...right }: Right) => right;
  const actions = kubernetesActions.map((name) => {
    const both = kubernetesActions.filter((one) => one === name || one === actionCatalogue[name].inverse);
    return [name, [...new Set(both.flatMap((one): readonly Right[] => rightsToAct[one])), rightToTell].map(bare)];
  });
  const operators = Object.fromEntries(rightsOverOperators.map((right) => [right.resource, bare(right)]));
  const all = {
    see: toSee.map(bare),
    actions: Object.fromEntries(actions),
    operators,
    strimzi: rightsOverStrimzi.map(bare),
    engineOperators: Object.fromEntries(engineOperators),
  };
  return `# Written by tools/reference.ts.\n${stringify(all, { collectionStyle: 'flow', lineWidth: 140, aliasDuplicateObjects: false })}`;
}
