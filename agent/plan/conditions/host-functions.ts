import { servicesByName } from '../../../model/cluster/host-services.ts';
import { statement } from '../../../model/statement.ts';
import {
  degradedGroupOnHost,
  findHostPackages,
  hasPackageVersion,
  hostProblemOf,
  isOneOfServiceUnits,
  isServiceWell,
  processRunId,
  rebootObstaclesOf,
} from '../../monitor/hosts.ts';
import {
  type ConditionFunction,
  NoDataError,
  type PlaybookConditionFacts,
  requireInstance,
  requireTopology,
} from './condition-facts.ts';

function requirePackages(facts: PlaybookConditionFacts, host: string) {
  const packages = findHostPackages(requireTopology(facts).inventory, host);
  if (packages === null) throw new NoDataError(statement('host-not-reporting', { host }));
  return packages;
}

const splitList = (list: string) => list.split(' ').filter((item) => item !== '');

const hasAll =
  (list: 'installed' | 'fetched'): ConditionFunction['call'] =>
  (facts, { node }, versions) =>
    splitList(versions).every((item) =>
      hasPackageVersion(requirePackages(facts, node)[list], ...(item.split('=') as [string, string])),
    );

/** Condition functions for a host that is being patched. An instance argument refers to its host. */
export const hostConditionFunctions: ConditionFunction[] = [
  {
    signature: 'host.installed(Entity, string): bool',
    means: 'these versions are installed, as `name=version` separated by spaces, and no installation is running',
    call(facts, target, versions) {
      // A listing from the middle of a job has the new version, but not yet everything that runs replaced code.
      const { job } = requirePackages(facts, target.node);
      return !(job?.operation === 'install' && job.state === 'running') && hasAll('installed')(facts, target, versions);
    },
  },
  {
    signature: 'host.fetched(Entity, string): bool',
    means: 'the package files of these versions are stored on the host',
    call: hasAll('fetched'),
  },
  {
    signature: 'host.rebooted(Entity, string): bool',
    means: 'the boot id of the host differs from this one',
    call: (facts, { node }, bootId) => requirePackages(facts, node).bootId !== bootId,
  },
  {
    signature: 'host.serves(Entity, string): bool',
    means: 'the host and these instances (ids separated by spaces) are ready, and its replica groups are fully in sync',
    call(facts, { node }, units) {
      const { inventory } = requireTopology(facts);
      const problem = hostProblemOf(inventory, node, splitList(units));
      if (problem?.kind === 'unknown') throw new NoDataError(problem.why);
      return problem === null && degradedGroupOnHost(inventory, node) === undefined;
    },
  },
  {
    signature: 'host.runs(Entity, string): bool',
    means:
      'these systemd services (names separated by spaces) run; one with `?` after its name only must not have failed',
    call(facts, { node }, names) {
      const { services } = requirePackages(facts, node);
      if (!services) throw new NoDataError(statement('host-not-reporting', { host: node }));
      const byName = servicesByName(services);
      return splitList(names).every((item) => isServiceWell(byName.get(item.replace('?', '')), !item.endsWith('?')));
    },
  },
  {
    signature: 'host.runsOldCode(Entity, string): bool',
    means: 'one of these systemd services runs outdated binaries or libraries',
    call: (facts, { node }, names) =>
      splitList(names).some((name) => requirePackages(facts, node).staleUnits.includes(name)),
  },
  {
    signature: 'host.rebootDue(Entity): bool',
    means: 'the host reports that it needs a reboot',
    call: (facts, { node }) => requirePackages(facts, node).isRebootDue,
  },
  {
    signature: 'host.canBoot(Entity): bool',
    means: 'the host does not report that its newest kernel lacks an initramfs',
    call: (facts, { node }) =>
      rebootObstaclesOf(requireTopology(facts).inventory, node).every(({ kind }) => kind !== 'no-initramfs'),
  },
  {
    signature: 'instance.runsOldCode(Entity, string): bool',
    means:
      'the host reports that the instance runs outdated binaries or libraries, or the instance has not restarted since this run (`GENERATION@START_MS`)',
    call(facts, { id, node }, run) {
      const instance = requireInstance(facts, id);
      return processRunId(instance) === run || isOneOfServiceUnits(instance, requirePackages(facts, node).staleUnits);
    },
  },
];
