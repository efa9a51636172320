import type { Job } from '../../../model/cluster/job.ts';
import type { ReplicaGroup } from '../../../model/inventory.ts';
import { minuteMs } from '../../../model/time.ts';
import type { StageNode } from '../../monitor/pipeline/stage-node.ts';
import { figure, inTurns, listed, shift, span } from './figures.ts';
import type { BriefScope } from './scope.ts';

/** The search for connected stages ends here. Far fewer fit into a brief. */
const stagesMax = 40;

/** The stages of data pipelines, the jobs, and the replica groups that concern the brief. */
export function pipelineFacts(scope: BriefScope): string[] {
  const { jobs, replicaGroups } = scope.topology.inventory;
  const stages = stagesOf(scope);
  const hasStage = ({ id }: Job) => stages.some(({ stage }) => stage.entity.kind === 'job' && stage.entity.id === id);
  const urgency = ({ id, state }: Job) => 2 * Number(id === scope.incident?.entity.id) + Number(state !== 'running');
  return inTurns([
    stages.map((node) => describeStage(scope, node)),
    jobs
      .filter((job) => job.state !== 'succeeded' && (hasStage(job) || scope.concerns({ kind: 'job', id: job.id })))
      .sort((a, b) => urgency(b) - urgency(a))
      .map((job) => describeJob(scope, job)),
    replicaGroups
      .filter((group) => isImpaired(group) && scope.concerns({ kind: 'replica-group', id: group.id }))
      .map((group) => describeGroup(scope, group)),
  ]);
}

/** The stages that concern the brief, and then those up and down their flow, the nearest first. */
function stagesOf(scope: BriefScope): StageNode[] {
  const urgency = ({ stage }: StageNode) =>
    2 * Number(stage.entity.id === scope.incident?.entity.id) + Number(stage.state === 'down');
  const own = scope.monitor.pipeline.nodes.filter(({ stage }) => scope.concerns(stage.entity));
  const reached = new Set<StageNode>();
  for (const start of own.sort((a, b) => urgency(b) - urgency(a))) {
    const flow = new Set(reached.has(start) ? [] : [start]);
    for (const node of flow) {
      if (reached.size >= stagesMax) break;
      reached.add(node);
      for (const next of [...node.upstream, ...node.downstream]) if (!reached.has(next)) flow.add(next);
    }
  }
  return [...reached].filter(({ stage }) => scope.mayRead(stage.entity));
}

function describeStage(scope: BriefScope, node: StageNode): string {
  const { stage, delivery, input, errors, upstream, freshnessMs } = node;
  const nameOf = ({ stage: { kind, name } }: StageNode) => `${kind} ${scope.quote(name, 60)}`;
  const flow = ({ usualPerS, perS }: StageNode['input']) =>
    shift({ before: usualPerS ?? Number.NaN, now: perS ?? Number.NaN }, ' records/s');
  const sources = upstream.filter((one) => scope.mayRead(one.stage.entity));
  const parts = [
    stage.state === 'down' ? 'DOWN' : stage.state,
    input.perS !== null && `in ${flow(input)}`,
    delivery.perS !== null && `${node.isStore ? 'written' : 'out'} ${flow(delivery)}`,
    errors.perS && `errors ${flow(errors)}`,
    stage.backlog !== undefined && `lag ${figure(stage.backlog)}`,
    freshnessMs !== null && freshnessMs > minuteMs / 2 && `nothing delivered for ${span(freshnessMs)}`,
    sources.length > 0 && `fed by ${listed(sources.map(nameOf), 3)}`,
  ];
  return `stage ${nameOf(node)}: ${parts.filter(Boolean).join(', ')}`;
}

function describeJob(scope: BriefScope, job: Job): string {
  const { id, state, attempts, parallelism, busyTasks, stages, deadlineAtMs, resumesFrom, repeatable, reason } = job;
  const parts = [
    state,
    attempts > 1 && `attempt ${attempts}`,
    parallelism !== undefined && `parallelism ${parallelism}`,
    busyTasks !== undefined && `${figure(busyTasks)} tasks fully busy`,
    stages && `${stages.done} of ${stages.all} stages done`,
    deadlineAtMs !== undefined &&
      `deadline ${deadlineAtMs < scope.nowMs ? `${span(scope.nowMs - deadlineAtMs)} ago` : `in ${span(deadlineAtMs - scope.nowMs)}`}`,
    resumesFrom && `a restart resumes from: ${resumesFrom.kind}`,
    repeatable === false && 'not safe to run again',
    job.outOfMemoryAtBytes !== undefined && `ran out of memory at ${figure(job.outOfMemoryAtBytes / 2 ** 20)} MiB`,
    reason && scope.quote(reason, 180),
  ];
  return `job ${scope.quote(id, 80)}: ${parts.filter(Boolean).join(', ')}`;
}

const isImpaired = ({ members, leaderId, leaderless, partitions, hiddenBy }: ReplicaGroup): boolean =>
  members.some(({ online, inSync }) => !online || !inSync) ||
  (leaderId === null && !leaderless) ||
  hiddenBy !== undefined ||
  (partitions !== undefined && partitions.underReplicated + partitions.offline > 0);

function describeGroup(scope: BriefScope, group: ReplicaGroup): string {
  const { id, members, quorum, leaderId, leaderless, partitions, hiddenBy } = group;
  const behind = members.flatMap(({ instanceId, online, inSync }) => (online && inSync ? [] : instanceId));
  const named = behind.filter((instanceId) => scope.mayRead({ kind: 'instance', id: instanceId }));
  const parts = [
    `${members.length - behind.length} of ${members.length} members in sync, quorum ${quorum}`,
    named.length > 0 && `not in sync: ${listed(named, 3)}`,
    leaderId === null && !leaderless && 'NO LEADER',
    partitions &&
      `of ${partitions.all} partitions, ${partitions.underReplicated} are under-replicated and ${partitions.offline} offline`,
    hiddenBy && scope.quote(hiddenBy, 100),
  ];
  return `replica group ${scope.quote(id, 80)}: ${parts.filter(Boolean).join('; ')}`;
}
