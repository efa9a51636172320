import { phrase, t } from '../messages/language.ts';
import {
  accountNamePattern,
  addressBlockMsMax,
  type ContainmentKind,
  systemdUnitNamePattern,
} from '../security/containment-kinds.ts';
import { actionUndoneBy, actionWithoutUndo, defineAction } from './entry.ts';
import { affectsInstance } from './impact.ts';
import type { LastingChange } from './lasting-change.ts';
import { addressesParam, integerParam, noParams, type TypedParameter, textParam } from './parameters.ts';

/* Properties shared by the actions that contain an intrusion or collect its evidence (docs/adr/0027). */

const shared = { since: 3, simulated: false, namedOnly: true } as const;

/**
 * Properties of the actions that lift a security containment, such as unblocking an address. They have no undo, because
 * containing again would need new evidence.
 */
const liftDefaults = {
  ...shared,
  risk: 'low',
  ...actionWithoutUndo(phrase('renewed containment needs new evidence'), true),
} as const;

const evidenceDefaults = {
  ...shared,
  risk: 'safe',
  capacity: 'neither',
  done: phrase('Saved evidence from *'),
  ...actionWithoutUndo(phrase('it only reads'), true),
  idempotency: 'saves the evidence again',
  ...noParams,
  takes: () => ({}),
  effects: { target: ['reads'] },
} as const;

const matching = (key: string, pattern: string) => {
  const whole = new RegExp(`^${pattern}$`);
  return (params: object) =>
    whole.test(`${(params as Record<string, unknown>)[key]}`) ? null : `${key} is not a valid name`;
};

function listed({ addresses: [first, ...others] = [] }: { readonly addresses?: readonly string[] }): string {
  return others.length === 0 ? ` (${first})` : t` (${first} and ${others.length} more)`;
}

/**
 * Properties of the actions on a systemd unit. Their target is the unit's instance, or its node if the unit is not
 * monitored.
 */
const onUnit = {
  targetKind: 'instance',
  otherTargetKind: 'node',
  conflict: matching('unit', systemdUnitNamePattern),
  detail: ({ unit }: { readonly unit: string }) => ` (${unit})`,
} as const;

const onAccount = {
  targetKind: 'node',
  capacity: 'neither',
  params: { account: textParam(32) },
  conflict: matching('account', accountNamePattern),
  sample: () => ({ account: 'example' }),
  detail: ({ account }: { readonly account: string }) => ` (${account})`,
  takes: () => ({}),
} as const;

/** A CPU quota in cores. The minimum is 0.01, because the quota is passed to systemd as a whole percentage. */
const quota: TypedParameter<number> = { type: 'number', min: 0.01, max: 1 };

/** @param per the parameter that names what is contained */
const containment = (kind: ContainmentKind, per?: string): LastingChange<Readonly<Record<string, unknown>>> => ({
  class: 'containment',
  ...(per && { per }),
  isInForce: (id, { inventory: { containments = [] } }, params) =>
    containments.some(
      (one) => one.kind === kind && one.entity.id === id && (!per || [params[per]].flat().includes(one.name)),
    ),
});

export const unblockedConditions = (addresses: readonly string[]): string[] =>
  addresses.map((one) => `!containment.blocks(target, "${one}")`);

const blockAddress = defineAction({
  ...shared,
  targetKind: 'node',
  risk: 'low',
  capacity: 'neither',
  done: phrase('Blocked addresses on *'),
  ...actionUndoneBy('traffic.unblock-address'),
  idempotency: 'sets the expiry again',
  params: { addresses: addressesParam, forMs: integerParam(1_000, addressBlockMsMax) },
  sample: () => ({ addresses: ['203.0.113.9'] as readonly string[], forMs: 1_000 }),
  detail: listed,
  takes: () => ({}),
  inverseParams: (_id, _cluster, params) => ({ addresses: params.addresses }),
  effects: { target: ['changes-spec'] },
  sets: (block) => ({ block }),
  leaves: {
    ...containment('block', 'addresses'),
    givenBack: ({ addresses }) => unblockedConditions(addresses),
  },
});

export const containmentActions = {
  'evidence.save-host': defineAction({ ...evidenceDefaults, targetKind: 'node', otherTargetKind: 'instance' }),
  'evidence.save-pod': defineAction({ ...evidenceDefaults, targetKind: 'instance' }),
  'traffic.block-address': blockAddress,
  'traffic.block-destination': { ...blockAddress, since: 4, done: phrase('Blocked destinations on *') },
  'traffic.unblock-address': defineAction({
    ...liftDefaults,
    targetKind: 'node',
    capacity: 'neither',
    done: phrase('Unblocked addresses on *'),
    idempotency: 'unblocking an address that is not blocked changes nothing',
    params: { addresses: addressesParam },
    sample: () => ({ addresses: ['203.0.113.9'] as readonly string[] }),
    detail: listed,
    takes: () => ({}),
    effects: { target: ['changes-spec'] },
  }),
  'instance.throttle': defineAction({
    ...shared,
    ...onUnit,
    risk: 'low',
    capacity: 'takes',
    done: phrase('Throttled *'),
    ...actionUndoneBy('instance.unthrottle'),
    idempotency: 'sets an absolute quota; the original quota is kept for the undo',
    params: { unit: textParam(255), cpuCores: quota },
    sample: () => ({ unit: 'example.service', cpuCores: 0.05 }),
    takes: (id, { instances }) => ({ instanceIds: instances.has(id) ? [id] : [] }),
    inverseParams: (_id, _cluster, { unit }) => ({ unit }),
    effects: { target: ['changes-spec'] },
    leaves: containment('throttle', 'unit'),
  }),
  'instance.unthrottle': defineAction({
    ...liftDefaults,
    ...onUnit,
    capacity: 'gives',
    done: phrase('Restored the CPU quota of *'),
    idempotency: 'a unit that is not throttled keeps its quota',
    params: { unit: textParam(255) },
    sample: () => ({ unit: 'example.service' }),
    takes: () => ({}),
    effects: { target: ['changes-spec'] },
  }),
  'instance.isolate': defineAction({
    ...shared,
    targetKind: 'instance',
    risk: 'high',
    capacity: 'takes',
    done: phrase('Isolated *'),
    ...actionUndoneBy('instance.unisolate'),
    idempotency: 'one NetworkPolicy and one label per pod UID',
    ...noParams,
    takes: affectsInstance,
    effects: { target: ['restricts'] },
    leaves: containment('isolation'),
  }),
  'instance.unisolate': defineAction({
    ...liftDefaults,
    targetKind: 'instance',
    capacity: 'gives',
    done: phrase('Ended the isolation of *'),
    idempotency: 'a pod that is not isolated stays as it is',
    ...noParams,
    takes: () => ({}),
    effects: { target: ['releases'] },
  }),
  'account.lock': defineAction({
    ...shared,
    ...onAccount,
    risk: 'high',
    alwaysAsks: true,
    done: phrase('Locked an account on *'),
    ...actionUndoneBy('account.unlock'),
    idempotency: 'locking again changes nothing; the original state is kept for the undo',
    inverseParams: (_id, _cluster, params) => params,
    effects: { target: ['changes-spec'] },
    sets: ({ account }) => ({ lockedAccount: account }),
    leaves: containment('lock', 'account'),
  }),
  'account.unlock': defineAction({
    ...liftDefaults,
    ...onAccount,
    alwaysAsks: true,
    done: phrase('Unlocked an account on *'),
    idempotency: 'an account that the agent has not locked stays as it is',
    effects: { target: ['changes-spec'] },
  }),
};
