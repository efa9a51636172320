import type { ActionHandler, ActionRequest, PolledEngine } from '../shared/polled-engine.ts';
import type { KafkaCluster } from './cluster.ts';
import { kafkaNodeIdOf } from './inventory.ts';
import { partitionsToMove, planReplicaMoves } from './placement.ts';
import { clientIdQuotas, listProducerQuotas, quotaEntityToLimit, setProducerQuotas } from './quotas.ts';
import { electPreferredLeaders, listRunningReassignments, reassignPartitions } from './requests.ts';
import {
  hasNonPreferredLeader,
  type KafkaCapability,
  type KafkaPartition,
  type KafkaState,
  partitionKeyOf,
} from './state.ts';
import { throttlesNeededForMoves } from './throttles.ts';

/**
 * Returns the Kafka user of a client id, which determines the quota that applies. Empty if the client has no user,
 * undefined if the user is unknown.
 */
type UserOf = (clientId: string) => string | undefined;

export function kafkaActions(cluster: KafkaCluster, moveBytesPerS: number, userOf: UserOf): PolledEngine['actions'] {
  return {
    'replica.elect-preferred': {
      async prepare() {
        const { through, partitions } = await withQuorum(cluster, ['elections']);
        return () => cluster.brokers.change(through, electPreferredLeaders(partitions.filter(hasNonPreferredLeader)));
      },
      isDone: async () => !(await withQuorum(cluster)).partitions.some(hasNonPreferredLeader),
    },
    'instance.drain': demote(cluster),
    'instance.undrain': promote(cluster),
    'instance.decommission': decommission(cluster, moveBytesPerS),
    'traffic.limit-client': limitClient(cluster, userOf),
  };
}

/**
 * Reads the cluster state, and throws if the controllers have no quorum. Without a quorum, Kafka would queue a change
 * and apply it at some unknown later time.
 * @param needs capabilities to check first, so that an action with several requests does not stop halfway
 */
export async function withQuorum(cluster: KafkaCluster, needs: readonly KafkaCapability[] = []): Promise<KafkaState> {
  const state = await cluster.read();
  const { quorum, gaps = {} } = state;
  if (quorum === null) throw new Error('the controllers have no quorum');
  const [gap] = gaps.quorum?.why === 'failed' ? [gaps.quorum] : needs.flatMap((one) => gaps[one] ?? []);
  if (gap === undefined) return state;
  const why = {
    unsupported: 'is not supported by this cluster',
    denied: 'is not authorized',
    failed: 'did not answer',
  };
  throw new Error(`${gap.api} ${why[gap.why]}`);
}

/** The cluster state, the target broker's id, and the running reassignments. */
async function readTargetState(cluster: KafkaCluster, { spec }: ActionRequest, needs: readonly KafkaCapability[] = []) {
  const state = await withQuorum(cluster, needs);
  const broker = state.brokers.find(({ id }) => kafkaNodeIdOf(id) === spec.target.id);
  if (broker === undefined) throw new Error(`${spec.target.id} is not a broker`);
  return { ...state, id: broker.id, moves: await cluster.brokers.change(state.through, listRunningReassignments) };
}

/**
 * Reads the cluster state, and throws if a partition reassignment is running. Changing the replica order at that time
 * would cancel the reassignment.
 */
async function readIdleState(cluster: KafkaCluster, request: ActionRequest, needs: readonly KafkaCapability[]) {
  const state = await readTargetState(cluster, request, ['reassignments', ...needs]);
  if (state.moves.length > 0) throw new Error(`${state.moves.length} partitions are being moved`);
  return state;
}

async function reorder(
  { brokers }: KafkaCluster,
  through: string,
  partitions: readonly KafkaPartition[],
): Promise<void> {
  await brokers.change(through, reassignPartitions(partitions));
  await brokers.change(through, electPreferredLeaders(partitions));
}

const without = (replicas: readonly number[], id: number): number[] => replicas.filter((other) => other !== id);

function demote(cluster: KafkaCluster): ActionHandler<'instance.drain'> {
  return {
    async prepare(request) {
      const { id, through, partitions } = await readIdleState(cluster, request, ['quorum', 'elections']);
      const own = partitions.filter(({ replicas, leader }) => replicas[0] === id || leader === id);
      const alone = own.find(({ replicas, inSync }) => !inSync.includes(without(replicas, id)[0]!));
      if (alone !== undefined)
        throw new Error(`the next replica in the assignment of ${partitionKeyOf(alone)} is not in sync`);
      const { drained } = cluster.stored;
      return () => {
        cluster.persist({
          drained: {
            ...drained,
            [id]: [...(drained[id] ?? []), ...own.filter(({ replicas }) => replicas[0] === id).map(partitionKeyOf)],
          },
        });
        return reorder(
          cluster,
          through,
          own.map((one) => ({ ...one, replicas: [...without(one.replicas, id), id] })),
        );
      };
    },
    isDone: (request) =>
      readTargetState(cluster, request).then(({ id, partitions }) => partitions.every(({ leader }) => leader !== id)),
  };
}

function promote(cluster: KafkaCluster): ActionHandler<'instance.undrain'> {
  const toPromote = ({ id, partitions }: { id: number } & KafkaState) =>
    partitions.filter(
      (one) => one.replicas.indexOf(id) > 0 && cluster.stored.drained[id]?.includes(partitionKeyOf(one)),
    );
  return {
    async prepare(request) {
      const state = await readIdleState(cluster, request, ['elections']);
      const { [state.id]: _, ...drained } = cluster.stored.drained;
      const first = toPromote(state).map((one) => ({
        ...one,
        replicas: [state.id, ...without(one.replicas, state.id)],
      }));
      return () => reorder(cluster, state.through, first).then(() => cluster.persist({ drained }));
    },
    isDone: async (request) => toPromote(await readTargetState(cluster, request)).length === 0,
  };
}

function decommission(cluster: KafkaCluster, bytesPerS: number): ActionHandler<'instance.decommission'> {
  return {
    async prepare(request) {
      const state = await readIdleState(cluster, request, ['quorum']);
      const moves = planReplicaMoves(state, state.id);
      const moved = moves.map(({ partition, to }) => ({
        ...partition,
        replicas: partition.replicas.map((one) => (one === state.id ? to : one)),
      }));
      const isEmptied = moved.length === state.partitions.filter(({ replicas }) => replicas.includes(state.id)).length;
      return async () => {
        await cluster.addThrottles(state, throttlesNeededForMoves(moves, bytesPerS));
        if (isEmptied) cluster.persist({ drained: { ...cluster.stored.drained, [state.id]: [] } });
        await cluster.brokers.change(state.through, reassignPartitions(moved));
      };
    },
    async isDone(request) {
      const state = await readTargetState(cluster, request);
      return (
        state.moves.some(({ removingReplicas }) => removingReplicas.includes(state.id)) ||
        partitionsToMove(state, state.id).every(({ leader }) => leader < 0)
      );
    },
  };
}

function limitClient(cluster: KafkaCluster, userOf: UserOf): ActionHandler<'traffic.limit-client'> {
  const read = async () => {
    const { through } = await withQuorum(cluster, ['quotas']);
    return { through, quotas: await cluster.brokers.change(through, listProducerQuotas) };
  };
  return {
    async prepare({ spec: { params } }) {
      const { clientId, bytesPerS } = params;
      const { through, quotas } = await read();
      const subjects =
        bytesPerS === null
          ? clientIdQuotas(quotas, clientId)
          : [quotaEntityToLimit(quotas, clientId, userOf(clientId))];
      return async () => {
        const others = cluster.stored.clientLimits?.filter((one) => one.clientId !== clientId) ?? [];
        // A limit is stored from before it is set until after it is removed, so that a crash leaves none unknown.
        if (bytesPerS !== null) cluster.persist({ clientLimits: [...others, { clientId, bytesPerS }] });
        await cluster.brokers.change(through, setProducerQuotas(subjects, bytesPerS));
        if (bytesPerS === null) cluster.persist({ clientLimits: others });
      };
    },
    isDone: async ({ spec: { params } }) =>
      (clientIdQuotas((await read()).quotas, params.clientId)[0]?.bytesPerS ?? null) === params.bytesPerS,
  };
}
