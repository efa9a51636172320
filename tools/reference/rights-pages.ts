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
    'Rights on Kubernetes',
    'No mode may read a secret or a config map, run a command in a container, reach `nodes/proxy`, delete a pod, or change a role. With `namespaces`, what is marked *whole cluster* is left out.',
    '## To see, in every mode',
    table(head, toSee.map(row)),
    '## To act',
    'Only for the actions that a rule of the policy could let pass, and never in mode `observe`. Whoever may patch a workload or make a job could have a pod mount a secret of its namespace: no action does, but a stolen token could. Leave those actions out, or that namespace, where this matters.',
    table(['Action', ...head], [['each', ...row(rightToTell)], ...toAct]),
    '## Over operators',
    'Only those that the value `operators` of the chart names.',
    table(head, rightsOverOperators.map(row)),
    '## Under Strimzi',
    'For `instance.restart` and `node.drain`. The chart grants them where Strimzi is installed, or as its value `strimzi` says. Whoever may patch a pod can change its image: the agent only sets one annotation.',
    table(head, rightsOverStrimzi.map(row)),
    '## For the Flink and Spark operators, Cluster API and Karpenter',
    'Only for those that the value `engineOperators` of the chart names. The rights to act are granted only where a rule of the policy could let one of their actions pass. Those for Flink and Spark let their holder run any image in the namespace, and those for Cluster API change how machines boot.',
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
