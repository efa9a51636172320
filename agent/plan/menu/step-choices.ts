import { type ActionName, actionEntryOf } from '../../../model/actions.ts';
import { isLowerCauseLayer } from '../../../model/conditions/condition.ts';
import { type EntityKind, type EntityRef, entityKey } from '../../../model/entity.ts';
import type { MenuChoice } from '../../../model/plans/brief.ts';
import { queuesReadBy } from '../../monitor/topology.ts';
import type { Fault } from '../moves/fault.ts';
import { acceptsTargetKind } from '../proposals/bind-candidate.ts';
import { catalogueStepOf } from '../sources/draft-step.ts';
import { suspectsOf } from './suspects.ts';

/** The general choices stand for these, or they repair nothing. */
const listedElsewhere: readonly ActionName[] = [
  'instance.restart',
  'instance.start',
  'workload.restart',
  'workload.scale',
  'workload.set-resources',
  'change.revert',
  'person.page',
];
const targetsOfKindMax = 6;
const ofActionMax = 3;

/**
 * The other actions that playbooks use, such as the drain of a node or the shedding of load, and the rescaling of a job.
 * Each is listed for the few targets nearest to the fault on which it could run, whether or not its playbook is triggered.
 */
export function stepChoices(scope: Fault, workloadIds: readonly string[]): MenuChoice[] {
  const used = scope.agent.options.playbooks.flatMap(({ steps }) => steps.map(({ action }) => action));
  const actions = [...new Set<ActionName>([...used, 'job.rescale'])].filter(
    (action) => !listedElsewhere.includes(action) && !actionEntryOf(action).namedOnly,
  );
  const targets = targetsNearFault(scope, workloadIds);
  return actions.flatMap((action) =>
    targets
      .values()
      .filter((target) => acceptsTargetKind(action, target) && catalogueStepOf(scope, action, target) !== null)
      .take(ofActionMax)
      .map((target): MenuChoice => ({ action: 'step', target, value: action }))
      .toArray(),
  );
}

/** The suspects, the nodes and replica groups that they are part of, and the workloads with their queues and jobs. */
function targetsNearFault(scope: Fault, workloadIds: readonly string[]): EntityRef[] {
  const { topology, cause } = scope;
  const suspects = suspectsOf(scope);
  const refs = (kind: EntityKind, items: readonly { readonly id: string }[] = []) =>
    items.map(({ id }) => ({ kind, id }));
  // A fault that the engine has traced to a spec would follow its instance to any node.
  const layer = cause?.condition?.layer;
  const mayBeNode = layer === undefined || isLowerCauseLayer(layer, 'configuration');
  const around = ({ kind, id }: EntityRef): EntityRef[] => {
    if (kind === 'zone') return refs('node', topology.nodesOfZone.get(id));
    if (kind === 'node')
      return (topology.instancesOfNode.get(id) ?? []).flatMap((one) =>
        refs('replica-group', topology.groupsOfInstance.get(one.id)),
      );
    const nodeId = kind === 'instance' && mayBeNode ? topology.instances.get(id)?.nodeId : null;
    const groups = kind === 'instance' ? topology.groupsOfInstance.get(id) : [];
    return [...refs('node', nodeId ? [{ id: nodeId }] : []), ...refs('replica-group', groups)];
  };
  const all: EntityRef[] = [
    ...suspects,
    ...suspects.slice(0, targetsOfKindMax).flatMap(around),
    ...refs(
      'workload',
      workloadIds.map((id) => ({ id })),
    ),
    ...workloadIds.flatMap((id) => refs('queue', queuesReadBy(topology, id))),
    ...refs(
      'job',
      topology.inventory.jobs.filter(({ workloadId }) => workloadIds.includes(workloadId ?? '')),
    ),
  ];
  const distinct = new Map(all.map((entity) => [entityKey(entity), entity]));
  return [...Map.groupBy(distinct.values(), ({ kind }) => kind).values()].flatMap((some) =>
    some.slice(0, targetsOfKindMax),
  );
}
