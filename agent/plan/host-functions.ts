import { stated } from '../../model/statement.ts';
import { brokenGroupOn, hasVersion, isAmongUnits, packagesOf, problemOf, runOf } from '../monitor/hosts.ts';
import { type ConditionFacts, type ConditionFunction, instanceIn, NoData, topologyIn } from './condition-facts.ts';

function packagesIn(facts: ConditionFacts, host: string) {
  const packages = packagesOf(topologyIn(facts).inventory, host);
  if (packages === null) throw new NoData(stated('host-not-reporting', { host }));
  return packages;
}

const wordsOf = (list: string) => list.split(' ').filter((word) => word !== '');

const hasAll =
  (list: 'installed' | 'fetched'): ConditionFunction['call'] =>
  (facts, { node }, versions) =>
    wordsOf(versions).every((word) =>
      hasVersion(packagesIn(facts, node)[list], ...(word.split('=') as [string, string])),
    );

/** The condition functions about a host that is being patched. An instance stands for its host. */
export const hostFunctions: ConditionFunction[] = [
  {
    signature: 'host.installed(Entity, string): bool',
    means: 'these versions are installed, as `name=version` separated by spaces',
    call: hasAll('installed'),
  },
  {
    signature: 'host.fetched(Entity, string): bool',
    means: 'the package files of these versions are stored on the host',
    call: hasAll('fetched'),
  },
  {
    signature: 'host.rebooted(Entity, string): bool',
    means: 'the boot id of the host differs from this one',
    call: (facts, { node }, bootId) => packagesIn(facts, node).bootId !== bootId,
  },
  {
    signature: 'host.serves(Entity, string): bool',
    means: 'the host and these instances (ids separated by spaces) are ready, and its replica groups are fully in sync',
    call(facts, { node }, units) {
      const { inventory } = topologyIn(facts);
      const problem = problemOf(inventory, node, wordsOf(units));
      if (problem?.kind === 'unknown') throw new NoData(problem.why);
      return problem === null && brokenGroupOn(inventory, node) === undefined;
    },
  },
  {
    signature: 'instance.runsOldCode(Entity, string): bool',
    means:
      'the host reports that the instance runs outdated binaries or libraries, or the instance has not restarted since this run (`GENERATION@START_MS`)',
    call(facts, { id, node }, run) {
      const instance = instanceIn(facts, id);
      return runOf(instance) === run || isAmongUnits(instance, packagesIn(facts, node).staleUnits);
    },
  },
];
