import type { Instance, Inventory } from '../../../model/inventory.ts';
import { t, term } from '../../../model/messages/language.ts';
import { escapeForDisplay } from '../../../model/text.ts';
import { type ImpactView, inventoryContradictionLines } from '../../../views/impact.ts';
import type { PipelineView } from '../../../views/pipeline.ts';
import { loadConfig } from '../../config-file.ts';
import { getFromDaemon, noDaemonError, responseBodyOrThrow } from '../../daemon-client.ts';
import { type CliIo, type CliOptions, exitCodes, printResult, textOption } from '../../io.ts';
import { pipelineLines } from '../../pipeline-text.ts';

/** `homeostat map`. Requires a running daemon, because only the daemon has the inventory. */
export async function clusterMapCommand(io: CliIo, _args: readonly string[], options: CliOptions): Promise<number> {
  const config = loadConfig(io);
  const read = async <Body>(path: string) => {
    const answer = await getFromDaemon(config, path);
    if (answer === null) throw noDaemonError(config);
    return responseBodyOrThrow(answer) as Body;
  };
  const [entity, stage] = [textOption(options, 'impact'), textOption(options, 'stage')];
  const drawn = (pipeline: PipelineView) => pipelineLines(pipeline, options.all === true).join('\n');
  if (entity !== null)
    printResult(io, await read<ImpactView>(`/v1/impact?entity=${encodeURIComponent(entity)}`), impactText);
  else if (stage !== null)
    printResult(io, await read<PipelineView>(`/v1/pipeline?stage=${encodeURIComponent(stage)}`), drawn);
  else {
    const inventory = await read<Inventory>('/v1/inventory');
    const { stages } = await read<PipelineView>('/v1/pipeline');
    if (stages.length === 0) printResult(io, inventory, inventoryText);
    else printResult(io, { ...inventory, stages }, (all) => `${inventoryText(all)}\n\n${drawn(all)}`);
  }
  return exitCodes.done;
}

/** Formats the inventory as text: each zone with its nodes and instances, then replica groups and dependencies. */
function inventoryText(inventory: Inventory): string {
  const zones = inventory.zones.flatMap((zone) => [
    t`zone ${zone.id}`,
    ...inventory.nodes
      .filter((node) => node.zoneId === zone.id)
      .map((node) => {
        const here = inventory.instances.filter((instance) => instance.nodeId === node.id);
        return `  ${node.id} ${term(node.state)}${node.cordoned ? t`, cordoned` : ''}: ${here.map(instanceText).join(' ') || t`empty`}`;
      }),
  ]);
  const groups = inventory.replicaGroups.map((group) => {
    const inSync = group.members.filter((member) => member.online && member.inSync).length;
    if (group.leaderless)
      return t`group ${group.id}: ${inSync} of ${group.members.length} in sync, quorum ${group.quorum}`;
    return t`group ${group.id}: leader ${group.leaderId ?? t`none`}, ${inSync} of ${group.members.length} in sync, quorum ${group.quorum}`;
  });
  const doubts = inventoryContradictionLines(inventory).map((text) => t`disputed: ${text}`);
  return [
    t`${inventory.clusterId}, version ${inventory.version}`,
    ...zones,
    ...groups,
    ...dependencyLines(inventory),
    ...doubts,
  ].join('\n');
}

function dependencyLines({ edges }: Inventory): string[] {
  const lines = (kinds: readonly string[], sentence: (from: string, to: string) => string) => {
    const own = edges.filter(
      ({ kind, from, exportsMetrics }) => kinds.includes(kind) && from.kind !== 'instance' && !exportsMetrics,
    );
    return [...Map.groupBy(own, ({ from }) => from.id)].map(([id, outgoing]) =>
      escapeForDisplay(sentence(id, [...new Set(outgoing.map(({ to }) => to.id))].sort().join(', '))),
    );
  };
  return [
    ...lines(['depends-on', 'connects-to'], (from, to) => t`${from} depends on: ${to}`),
    ...lines(['produces-to'], (from, to) => t`${from} produces to: ${to}`),
    ...lines(['consumes-from'], (from, to) => t`${from} consumes from: ${to}`),
  ].sort();
}

function instanceText({ id, state, ready }: Instance): string {
  if (state === 'running') return ready === false ? `${id}(${term('not-ready')})` : id;
  return `${id}(${term(state)})`;
}

function impactText(view: ImpactView): string {
  const lines = [
    t`IF ${view.entity.kind}/${view.entity.id} STOPPED`,
    t`  stops      ${view.instances.join(', ') || t`no instance`}`,
    ...view.workloads.map(
      (row) => t`  workload   ${row.id}: ${row.healthyBefore} -> ${row.healthyAfter} healthy of ${row.desired}`,
    ),
    ...view.replicaGroups.map((row) => {
      const leader = row.losesLeader ? t`; loses its leader, writers wait for an election` : '';
      const quorum = row.keepsQuorum ? t`keeps its quorum of ${row.quorum}` : t`LOSES its quorum of ${row.quorum}`;
      return t`  group      ${row.id}: ${row.onlineAfter} in sync, ${quorum}${leader}`;
    }),
    ...(view.dependents.length === 0 ? [] : [t`  down with  ${view.dependents.join(', ')}`]),
    ...(view.weakened.length === 0 ? [] : [t`  degraded   ${view.weakened.join(', ')}`]),
  ];
  return lines.join('\n');
}
