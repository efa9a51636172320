import type { IntegrationCheckFinding } from '../../agent/integration.ts';
import type { IntegrationStateStore } from '../../agent/ports.ts';
import type { EngineCondition } from '../../model/conditions/engine-condition.ts';
import type { InventoryPart } from '../../model/inventory.ts';
import { phrase, t } from '../../model/messages/language.ts';
import type { RestClient } from '../../net/rest-client.ts';
import { sanitizeErrorLine } from '../shared/error-text.ts';
import { joinInventoryParts } from '../shared/join-parts.ts';
import { type ListedEngineMember, MemberTracker, memberEntity } from '../shared/member-tracker.ts';
import type { PollResult } from '../shared/polled-engine.ts';
import { storeSection } from '../shared/store-section.ts';
import { dataNodeBlockVetoes } from './block-map.ts';
import { stripeWidthOf, widestEcPolicy } from './erasure-coding.ts';
import {
  HdfsFederation,
  isActiveNameNode,
  type NameNodeServer,
  type NameServiceServers,
  nameNodeMember,
} from './federation.ts';
import { journalNodeMember } from './journal-nodes.ts';
import { type DataNode, isDataNodeInService, readDataNodes } from './name-node.ts';
import { HdfsNameService, isDecommissioned } from './name-service.ts';

const kind = 'DataNode';

export interface NameServiceReading {
  readonly service: NameServiceServers;
  readonly state: HdfsNameService;
}

/** All name services of one cluster, and the DataNodes that they share. */
export class HdfsCluster {
  readonly #userName: string;
  readonly #federation: HdfsFederation;
  readonly #members: MemberTracker;
  readonly #services = new Map<string, HdfsNameService>();

  constructor(servers: readonly RestClient[], userName: string, store: IntegrationStateStore) {
    this.#userName = userName;
    this.#federation = new HdfsFederation(servers, storeSection(store, 'blockPools'));
    this.#members = new MemberTracker(migratedMemberStore(storeSection(store, 'dataNodes')));
  }

  /** @param forceScan scan the blocks again instead of using the cached result */
  async read(
    signal: AbortSignal,
    forceScan: boolean,
    nowMs: number,
  ): Promise<{ servers: NameNodeServer[]; all: NameServiceReading[] }> {
    const { servers, services } = await this.#federation.read(signal);
    const all = services.map((service) => {
      if (!this.#services.has(service.id)) this.#services.set(service.id, new HdfsNameService(this.#userName));
      return { service, state: this.#services.get(service.id)! };
    });
    await Promise.all(
      all.map(async ({ service, state }) => {
        await state.read(service, signal, forceScan, nowMs);
        this.#members.retire(state.removed);
      }),
    );
    return { servers, all };
  }

  async poll(signal: AbortSignal, isForEffect: boolean, nowMs: number): Promise<PollResult> {
    const { servers, all } = await this.read(signal, isForEffect, nowMs);
    // A Router or a Hadoop 2 NameNode gives no block data. List its DataNodes anyway, so that restarting them can be
    // vetoed.
    // The same goes for standbys, if no active NameNode has been seen.
    const isBlind = all.every(({ state }) => state.nameNode === null && state.dataNodes.length === 0);
    const unscanned = isBlind ? await readDataNodes((servers.find(isActiveNameNode) ?? servers[0]!).rest, signal) : [];
    const dataNodes = [...all.flatMap(({ state }) => state.dataNodes), ...unscanned];
    const journalNodes = all.flatMap(({ state }) => state.journalNodes);
    const listed = [
      ...servers.map(nameNodeMember),
      ...dataNodes.map(dataNodeMember),
      ...journalNodes.map(journalNodeMember),
    ];
    const seen = await this.#members.observe(listed, nowMs);
    const ids = new Set(dataNodes.map(({ id }) => id));
    const unlisted = seen.identities.flatMap(({ entity: { id }, endpoint }) =>
      endpoint?.kind === kind && !endpoint.isRetired && !ids.has(id) ? id : [],
    );
    const unknown = all.filter(({ state }) => state.dataNodes.length === 0 && state.nameNode === null);
    const objections = [
      ...dataNodeBlockVetoes({ kind: 'replica-group', id: 'hdfs' }, all.length === 0 ? unscanned : [], null),
      ...unknown.flatMap(({ service: { id } }) => dataNodeBlockVetoes({ kind: 'replica-group', id }, dataNodes, null)),
    ];
    const reports = all.map(({ service, state }) => state.report(service, unlisted, nowMs));
    return {
      part: joinInventoryParts([
        seen,
        { objections, complaints: failedDisks(dataNodes) },
        ...reports.map(dropClusterWideDuplicates),
      ]),
      summary: summaryOf(ids.size + unlisted.length, all),
      findings: [...servers.flatMap(unsupportedFindings), ...all.flatMap(serviceFindings)],
    };
  }
}

/** Wraps the store of known DataNodes so that it also reads the old format, a plain list of ids. */
function migratedMemberStore(store: IntegrationStateStore): IntegrationStateStore {
  const entryOf = (one: unknown) => (typeof one === 'string' ? { id: one, host: one, kind } : one);
  return { read: () => [store.read() ?? []].flat().map(entryOf), write: store.write };
}

function dataNodeMember(one: DataNode): ListedEngineMember {
  const { id, xferaddr, isHeard, adminState } = one;
  const port = Number(/\d+$/.exec(xferaddr)?.[0]) || undefined;
  return {
    id,
    host: id,
    port,
    kind,
    isHeard: isHeard || adminState === 'In Maintenance',
    isRetired: isDecommissioned(one),
  };
}

/**
 * Removes disk usage warnings and imbalance from every name service but the first. All name services share the
 * DataNodes, so they would report the same values.
 */
function dropClusterWideDuplicates(part: InventoryPart, index: number): InventoryPart {
  return index === 0 ? part : { ...part, warnings: [], complaints: [] };
}

function failedDisks(dataNodes: readonly DataNode[]): EngineCondition[] {
  const failed = new Map(dataNodes.flatMap((one) => (one.volfails === 0 ? [] : [[one.id, one]])));
  return [...failed].map(([id, { volfails, failedStorageIDs }]) => ({
    kind: 'disk-offline',
    entity: memberEntity(id),
    detail: sanitizeErrorLine(failedStorageIDs.join(', ')) || `${volfails} of its volumes`,
  }));
}

function summaryOf(dataNodes: number, all: readonly NameServiceReading[]): string {
  const journalNodes = new Set(all.flatMap(({ state }) => state.journalNodes.map(({ id }) => id))).size;
  const policies = new Set(all.flatMap(({ state }) => state.placement.policies?.map(({ name }) => name) ?? []));
  return [
    t`${dataNodes} DataNodes`,
    ...(all.length > 1 ? [t`${all.length} name services`] : []),
    ...(journalNodes > 0 ? [t`${journalNodes} JournalNodes`] : []),
    ...(policies.size > 0 ? [t`erasure coding ${[...policies].join(' ')}`] : []),
  ].join(', ');
}

function unsupportedFindings({ rest: { url }, unsupported, error }: NameNodeServer): IntegrationCheckFinding[] {
  const what = phrase('HDFS deployment');
  if (unsupported === 'router') {
    const message = t`${url} is a Router, which is not supported: it does not report the state of blocks`;
    return [
      { result: 'FAIL', what, says: message, fix: t`list the NameNodes of every name service in nameNodes instead` },
    ];
  }
  if (unsupported === 'hadoop-2') {
    const message = t`${url} runs version 2, which is not supported: its DataNodes are monitored, its blocks are not`;
    return [{ result: 'FAIL', what, says: message, fix: t`upgrade the cluster to version 3` }];
  }
  const fix = t`start the NameNode, or remove it from nameNodes`;
  return error === undefined ? [] : [{ result: 'WARN', what: 'NameNode', says: error.message, fix }];
}

function serviceFindings({ service: { id, active }, state }: NameServiceReading): IntegrationCheckFinding[] {
  if (active === undefined)
    return [
      { result: 'FAIL', what: id, says: t`no NameNode is active`, fix: t`list all of its NameNodes in nameNodes` },
    ];
  const [policy, serving] = [
    widestEcPolicy(state.placement.policies ?? []),
    state.dataNodes.filter(isDataNodeInService).length,
  ];
  if (policy === undefined || serving >= stripeWidthOf(policy)) return [];
  const message = t`${policy.name} needs ${stripeWidthOf(policy)} DataNodes, and ${serving} are in service`;
  return [
    { result: 'WARN', what: id, says: message, fix: t`add DataNodes, or rewrite the files with a narrower policy` },
  ];
}
