import type { IntegrationContext, Subject } from '../../agent/integration.ts';
import { accessOf } from '../../collectors/access.ts';
import type { InventoryPart } from '../../model/inventory.ts';
import { type Say, t } from '../../model/words/language.ts';
import { keptSection, withListAs } from '../kept-section.ts';
import type { Look } from '../polled.ts';
import { Rest } from '../rest.ts';
import { negotiating } from '../spnego.ts';
import { Hdfs, readNameNode } from './hdfs.ts';
import { hdfsHands } from './hdfs-hands.ts';
import type { Settings } from './settings.ts';
import { Yarn } from './yarn.ts';

export function openHadoop(settings: Settings, { pathOf, calls, kept, clock }: IntegrationContext) {
  const [keytab, command, hostsFile] = [settings.keytabFile, settings.hdfsCommand, settings.hostsFile].map(
    (file) => file && pathOf(file),
  );
  const options = { access: accessOf(settings, pathOf), calls, ...(keytab && { load: negotiating(keytab) }) };
  const servers = settings.nameNodes.map((url) => new Rest(url, { ...options, what: 'a NameNode' }));
  const managers = settings.resourceManagers.map((url) => new Rest(url, { ...options, what: 'a ResourceManager' }));
  if (servers.length + managers.length === 0) throw new Error(t`name \`nameNodes\`, \`resourceManagers\` or both`);
  const sections = withListAs(kept, 'dataNodes');
  const hdfs = new Hdfs(servers, settings.userName, keptSection(sections, 'dataNodes'));
  const yarn = new Yarn(managers, settings, keptSection(sections, 'stalled'));

  return {
    hands: { ...hdfsHands({ servers, command, hostsFile, replication: settings.replication }), ...yarn.hands },

    /** Half a picture would say that the other half has nothing against anything. */
    async look(signal: AbortSignal, isForEffect: boolean): Promise<Look> {
      const [a, b]: InventoryPart[] = await Promise.all([
        servers.length === 0 ? {} : hdfs.look(signal, isForEffect, clock.nowMs()),
        managers.length === 0 ? {} : yarn.look(signal, clock.nowMs()),
      ]);
      const both = (['identities', 'objections', 'complaints'] as const).map((key) => [
        key,
        [...(a![key] ?? []), ...(b![key] ?? [])],
      ]);
      const summary = t`${a!.replicaGroups?.[0]?.members.length ?? 0} DataNodes, ${b!.jobs?.length ?? 0} applications`;
      return { part: { ...a, ...b, ...Object.fromEntries(both) }, summary };
    },

    async describe({ kind, id }: Subject, signal: AbortSignal, t: Say): Promise<string[]> {
      if (kind === 'job') {
        const { name, queue, state, progress, diagnostics } = await yarn.application(id, signal);
        return [t`${name} in queue ${queue}: ${state}, ${progress} %`, ...diagnostics.split('\n')];
      }
      const { dataNodes, CorruptFiles, Safemode } = await readNameNode(servers, signal);
      return [
        ...dataNodes.map((one) => t`${one.name}: ${one.adminState}, last heartbeat ${one.lastContact} s ago`),
        ...CorruptFiles.map((line) => t`lacks a block: ${line.split('\t').at(-1)}`),
        Safemode || t`not in safe mode`,
      ];
    },
  };
}
