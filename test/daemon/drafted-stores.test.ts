import { expect, test } from 'vitest';
import { holdsNoData } from '../../agent/guard/evidence/stateless.ts';
import { topologyOf } from '../../agent/monitor/topology.ts';
import { profileSchema } from '../../config/profile.ts';
import { discoverStack } from '../../daemon/discovery/discover-stack.ts';
import { joinScans } from '../../daemon/discovery/join-scans.ts';
import { suggestRoles } from '../../daemon/discovery/roles.ts';
import { containerHistory } from '../../engines/docker/history.ts';
import { dockerIntegration as integration } from '../../engines/docker/integration.ts';
import { toDockerInventory } from '../../engines/docker/inventory.ts';
import { composeContainer } from '../engines/docker/container.ts';

/** Drafts mark both programs as stores. `rater` runs the program of `ledger` as its client. */
function stackWith(decision: object, settings = {}) {
  const containers = Object.entries({ ledger: 'luastore', rater: 'luastore', relay: 'relayd' }).map(([name, program]) =>
    composeContainer(name, {
      hostConfig: { RestartPolicy: { Name: 'always' } },
      config: { Cmd: [program], Env: name === 'ledger' ? [] : ['PEER_URL=tcp://ledger:7000'] },
    }),
  );
  const profiles = ['luastore', 'relayd'].map((name) => {
    const claims = { holdsData: true, recognize: { commands: [name] }, draft: { workloads: [name], ...decision } };
    return { ...profileSchema.parse({ version: 1, description: name, ...claims }), name, file: '' };
  });
  const info = { name: 'host', cpuCores: 1, memoryBytes: 1e9, labels: {}, upSinceMs: null };
  const result = { conditions: [], notes: [], inventory: toDockerInventory({ info, containers }, containerHistory()) };
  const entry = { kind: 'docker', name: 'docker', isNamed: false, settings: integration.settings.parse({}) };
  const joined = joinScans([{ entry, integration, result }], 0, { profiles, ...settings });
  return { joined, stack: discoverStack(joined, profiles) };
}

test('a drafted store is a worker only where it is the client of a store that runs the same program', () => {
  const { joined, stack } = stackWith({ confirmed: true });
  const roles = Object.fromEntries(suggestRoles(joined, stack).map(({ name, role }) => [name, role]));
  expect(roles).toEqual({ ledger: 'storage', rater: 'worker', relay: 'storage' });
});

test.each([
  [{ confirmed: false }, ['relay'], true],
  [{ confirmed: true, confirmedBy: 'unix:ann' }, ['relay'], false],
  [{ confirmed: true, confirmedBy: 'unix:ann' }, [], true],
])(
  'beside a drafted store with %j and the guessed roles %j, a worker holds no data: %s',
  (decision, guessedRoles, holds) => {
    const { monitor } = stackWith(decision, { roles: { relay: 'worker' }, guessedRoles }).joined;
    const topology = topologyOf(monitor.inventory ?? expect.unreachable());
    expect(holdsNoData('shop-relay', { monitor, topology, nowMs: 0 }).holds).toBe(holds);
    const deleted = holdsNoData('shop-deleted', { monitor, topology, nowMs: 0 });
    expect(deleted).toMatchObject({ holds: false, why: { values: { template: '{0} no longer exists' } } });
  },
);
