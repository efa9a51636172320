import type { ClusterFacts } from '../../agent/guard/facts.ts';
import type { ActionName, ActionSpec } from '../../model/actions.ts';
import type { Inventory } from '../../model/inventory.ts';
import type { SecuritySubject } from '../../model/security/causes.ts';
import type { RandomChoices } from './choices.ts';

/* Containment in the guard campaign: input generators, and invariants that share no code with the guard. */

export const containmentActionNames = [
  'traffic.block-address',
  'traffic.block-destination',
  'instance.throttle',
  'instance.isolate',
  'account.lock',
] as const;

const externalAddresses = ['203.0.113.9', '203.0.113.10', '2001:db8::9'];
/**
 * Addresses that must never be blocked: the agent, a member, a gateway, a listed network, loopback, and other
 * notations.
 */
const protectedAddresses = [
  '198.51.100.1',
  '10.0.0.2',
  '10.0.0.254',
  '192.0.2.77',
  '127.0.0.1',
  '::1',
  '::ffff:10.0.0.2',
  '0.0.0.0/0',
];
export const containmentSettings = {
  blockFor: '1h',
  blocksMax: 2,
  neverBlock: ['192.0.2.0/24'],
  askForDestinations: false,
};

export function containmentParams(name: ActionName, { pick, chance }: RandomChoices): object {
  const addresses = [
    ...externalAddresses.slice(0, pick([1, 1, 2, 3])),
    ...(chance(0.3) ? [pick(protectedAddresses)] : []),
  ];
  if (name.startsWith('traffic.block-')) return { addresses, forMs: pick([1_000, 3_600_000, 3_600_000, 3_600_001, 0]) };
  if (name === 'traffic.unblock-address') return { addresses };
  if (name === 'instance.throttle') return { unit: 'app.service', cpuCores: 0.05 };
  if (name === 'instance.unthrottle') return { unit: 'app.service' };
  return name.startsWith('account.') ? { account: pick(['ann', 'ann', 'ann', 'root', 'agent']) } : {};
}

export function withContainmentHosts(inventory: Inventory, { chance }: RandomChoices): Inventory {
  const known = { enabled: [], addresses: [], infrastructure: ['10.0.0.254'], agentAccount: 'agent' };
  return {
    ...inventory,
    containmentHosts: inventory.nodes.map(({ id }) => ({
      ...known,
      nodeId: id,
      agentAddress: chance(0.9) ? '198.51.100.1' : null,
    })),
  };
}

/** Marks every subject as suspect, including protected ones. Only some have verified evidence. */
export function containmentFacts(
  actions: readonly ActionSpec[],
  { chance }: RandomChoices,
): Pick<ClusterFacts, 'containment'> {
  const accused = (kind: SecuritySubject['kind'], names: readonly string[]) =>
    [...new Set(actions.map(({ target }) => target))].flatMap((entity) =>
      names.map((name) => ({ kind, name, entity, vouched: chance(0.8) })),
    );
  const subjects = [
    ...accused('address', [...externalAddresses, ...protectedAddresses]),
    ...accused('destination', [...externalAddresses, ...protectedAddresses]),
    ...accused('account', ['ann', 'root', 'agent']),
    ...accused('unit', ['app.service']),
    ...accused(
      'pod',
      actions.map(({ target }) => target.id),
    ),
  ];
  return { containment: { subjects, members: { known: ['10.0.0.2'], unknownNodeIds: chance(0.1) ? ['node-2'] : [] } } };
}

export function containmentViolation(
  { facts, law }: { facts: ClusterFacts; law: { rules: readonly { actions: readonly string[] }[] } },
  actions: readonly ActionSpec[],
): string | null {
  const isVerified = (name: string, id: string, isDestination: boolean) =>
    facts.containment?.subjects.some(
      (one) =>
        one.vouched && one.name === name && one.entity.id === id && (one.kind === 'destination') === isDestination,
    );
  for (const [index, { name, target, params }] of actions.entries()) {
    if (!containmentActionNames.some((one) => one === name)) continue;
    if (!law.rules.some((rule) => rule.actions.includes(name))) return `a wildcard granted ${name}`;
    if (!actions.slice(0, index).some((one) => one.name.startsWith('evidence.') && one.target.id === target.id))
      return 'contained before the evidence was saved';
    const names =
      'addresses' in params
        ? params.addresses
        : ['account' in params ? params.account : 'unit' in params ? params.unit : target.id];
    if (!names.every((one) => isVerified(one, target.id, name.endsWith('destination'))))
      return 'contained without proof';
    if (names.some((one) => [...protectedAddresses, 'root', 'agent'].includes(one)))
      return 'contained what is protected';
    if (name !== 'traffic.block-address' && name !== 'traffic.block-destination') continue;
    const host = facts.inventory.containmentHosts?.find(({ nodeId }) => nodeId === target.id);
    if (!host?.agentAddress || facts.containment?.members.unknownNodeIds.length) return 'blocked blindly';
    if (names.length > 2 || !(params.forMs >= 1_000 && params.forMs <= 3_600_000)) return 'blocked too much';
  }
  return null;
}
