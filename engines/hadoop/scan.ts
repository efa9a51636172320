import type { ClusterScanContext, ClusterScanResult } from '../../agent/integration.ts';
import type { Condition } from '../../model/conditions/condition.ts';
import type { InventoryPart } from '../../model/inventory.ts';
import { phrase, t } from '../../model/messages/language.ts';
import { statement, templated } from '../../model/statement.ts';
import { sum } from '../../model/statistics.ts';
import { contextForScan } from '../shared/polled-engine.ts';
import { missingBlocksCondition, stalledReplicationCondition } from './conditions.ts';
import { openHadoop } from './hadoop.ts';
import type { NameServiceReading } from './hdfs.ts';
import { type HadoopFault, hadoopCondition, nameServiceCondition } from './health/fault.ts';
import { safeModeFault } from './health/name-node-faults.ts';
import type { NameNode } from './name-node.ts';
import type { HadoopSettings } from './settings.ts';

/** Every application passes through these states, so one look says nothing about a young one. */
const passing = /^yarn-(application-waiting|master-unregistered|containers-pending|state-store-stuck)$/;
const youngMs = 45_000;

export async function scanHadoop(settings: HadoopSettings, context: ClusterScanContext): Promise<ClusterScanResult> {
  const { signal, clock } = context;
  const hadoop = openHadoop(settings, contextForScan(context));
  const services = settings.nameNodes.length === 0 ? [] : await hadoop.readNameServices(signal, false);
  const notes = (await Promise.all(services.map(({ state }) => state.health.details.unchecked))).flat();
  const { part, findings = [] } = await hadoop.poll(signal, false);
  if (settings.nameNodes.length > 0 && services.length === 0)
    throw new Error(findings.map(({ says }) => says).join('; '));
  notes.push(...findings.map(({ says }) => says));
  for (const { service, state } of services)
    if (state.placement.factors === undefined)
      notes.push(
        t`The files of ${service.id} were not checked: fsck is forbidden, or skipped in safe mode and on large clusters.`,
      );
  if (services.length > 0)
    notes.push(t`Block contents were not read: HDFS notices a corrupt replica only when it is read.`);
  const conditions: Condition[] = [];
  for (const one of part.conditions ?? []) {
    const isYoung =
      passing.test(one.type) &&
      clock.nowMs() - (await hadoop.readApplication(one.entity.id, signal)).startedTime < youngMs;
    if (isYoung) notes.push(t`${one.entity.id} has only just been submitted, and was not judged.`);
    else conditions.push(one);
  }
  const isNew = ({ type, object }: Condition) =>
    !conditions.some((one) => one.type === type && one.object.name === object.name);
  return {
    conditions: [...conditions, ...memberFindings(part), ...services.flatMap(serviceFindings).filter(isNew)],
    notes,
  };
}

const adviceByFault: Readonly<Record<string, string>> = {
  unheard: phrase('Read its log and start it, or remove it from the cluster if it is retired.'),
  'disk-offline': phrase('Replace the disk, then reconfigure or restart the DataNode.'),
  unbalanced: phrase('Run hdfs balancer.'),
};

function memberFindings({ complaints = [], identities = [] }: InventoryPart): Condition[] {
  return complaints.flatMap((complaint) => {
    const { kind: type, entity } = complaint;
    const advice = adviceByFault[type];
    const kind = identities.find((one) => one.entity.id === entity.id)?.endpoint?.kind ?? 'NameService';
    const summary =
      type === 'unheard'
        ? templated(phrase('{0} {1} is dead or unreachable'), kind, entity.id)
        : statement('complaint', { complaint });
    return advice
      ? hadoopCondition({ entity, object: { kind, namespace: null, name: entity.id } }, { type, summary, advice })
      : [];
  });
}

/** Includes what the daemon reports only after it has waited. */
function serviceFindings({ service: { id }, state }: NameServiceReading): Condition[] {
  const { nameNode, placement } = state;
  if (nameNode === null) return [];
  const { missing, lowRedundancy, reconstructing, Safemode, dataNodes } = nameNode;
  const risks = [...replicationRisks(nameNode, state), ...upkeepRisks(nameNode)];
  return [
    ...(Safemode === '' ? [] : [nameServiceCondition(id, 'service', safeModeFault(nameNode))]),
    ...(missing > 0
      ? [
          missingBlocksCondition(
            id,
            nameNode,
            dataNodes.every(({ isHeard }) => isHeard),
          ),
        ]
      : []),
    ...(lowRedundancy > 0 && reconstructing === 0 ? [stalledReplicationCondition(id, nameNode, placement)] : []),
    ...risks.map((one) => nameServiceCondition(id, 'risks', { severity: 4, ...one })),
  ];
}

function* replicationRisks(
  { serving, BadlyDistributedBlocks: misplaced }: NameNode,
  { placement, health }: NameServiceReading['state'],
): Generator<HadoopFault> {
  const wanted = health.details.settings?.replication ?? 1;
  if (wanted > serving)
    yield {
      type: 'replication-unattainable',
      severity: 3,
      summary: templated(phrase('New files ask for {0} replicas, and {1} DataNodes are in service'), wanted, serving),
      field: { path: 'dfs.replication', value: `${wanted}` },
      advice: phrase('Add DataNodes, or bring back those that are out of service.'),
    };
  const single = placement.factors?.find(({ factor }) => factor === 1);
  if (single)
    yield {
      type: 'blocks-unreplicated',
      summary: templated(
        phrase('{0} blocks have a replication factor of 1, so one failed disk loses them: {1}'),
        single.blocks,
        single.paths.join(', '),
      ),
      advice: phrase('Raise it with hdfs dfs -setrep, and dfs.replication in their writers.'),
    };
  if (misplaced > 0)
    yield {
      type: 'blocks-misplaced',
      summary: templated(phrase('{0} blocks are on too few racks'), misplaced),
      advice: phrase('Check that every rack has DataNodes with free space.'),
    };
}

function* upkeepRisks({
  dataNodes,
  UpgradeFinalized,
  RollingUpgradeStatus,
  TotalBlocks,
}: NameNode): Generator<HadoopFault> {
  const versions = [...new Set(dataNodes.flatMap(({ version }) => version ?? []))];
  if (!UpgradeFinalized || RollingUpgradeStatus?.finalizeTime === 0 || versions.length > 1)
    yield {
      type: 'upgrade-unfinished',
      summary: templated(phrase('An upgrade is not finished; the DataNodes run {0}'), versions.join(', ')),
      advice: phrase(
        'Upgrade every node, and finalize once you need no rollback; until then deleted blocks keep their space.',
      ),
    };
  const blockKiB = Math.ceil(sum(dataNodes.map(({ used }) => used)) / TotalBlocks / 1_024);
  if (TotalBlocks >= 10_000 && blockKiB < 4_096)
    yield {
      type: 'hdfs-small-files',
      summary: templated(
        phrase('{0} blocks average {1} KiB with their replicas; each costs NameNode heap'),
        TotalBlocks,
        blockKiB,
      ),
      advice: phrase('Merge small files, and have their writers roll less often.'),
    };
}
