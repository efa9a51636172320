import type { IntegrationCheckFinding } from '../../../agent/integration.ts';
import type { InventoryPart } from '../../../model/inventory.ts';
import { phrase, t } from '../../../model/messages/language.ts';
import { canonicalIpAddress } from '../../../model/security/address.ts';
import { type ContainmentHost, containmentConditions } from '../../../model/security/containment.ts';
import type { HostFeatureModule, SshHost } from '../feature.ts';
import type { SshTarget } from '../targets.ts';
import { containmentHandlers } from './containment-actions.ts';
import {
  containmentScript,
  containmentSectionName,
  type HostContainmentKind,
  hostContainmentKinds,
} from './containment-script.ts';
import { type ContainmentState, parseContainmentState } from './containment-state.ts';
import { isEnabledOnHost } from './is-enabled.ts';
import type { ContainmentSettings } from './settings.ts';
import { type UnitEntityResolver, unitEntityResolver, watchedUnitNames } from './unit-entity.ts';

const enabledOn = ({ containment }: ContainmentSettings, host: SshTarget): HostContainmentKind[] =>
  hostContainmentKinds.filter((kind) => isEnabledOnHost(containment[kind], host));

type States = ReadonlyMap<SshHost, ContainmentState>;

export const containmentModule: HostFeatureModule<ContainmentSettings> = {
  script: (settings, host) => containmentScript(enabledOn(settings, host), watchedUnitNames(settings, host)),
  open(settings, context) {
    const states = new Map<SshHost, ContainmentState>();
    const enabled = (host: SshHost) => enabledOn(settings, host);
    const actions = containmentHandlers(context, states, enabled);
    if (context.hosts.every((host) => enabled(host).length === 0)) return { actions };
    return {
      actions,
      sections: [
        {
          name: containmentSectionName,
          everyMs: 15_000,
          isForGuard: true,
          read(host, { code, lines }) {
            states.delete(host);
            if (code !== 0) throw new Error(lines.at(-1)?.slice(0, 300));
            states.set(host, parseContainmentState(lines));
          },
        },
      ],
      inventory: () => inventoryOf(context.hosts, states, enabled, unitEntityResolver(settings)),
      findings: () => context.hosts.flatMap((host) => findingsOf(host, states.get(host), enabled(host))),
    };
  },
};

function inventoryOf(
  hosts: readonly SshHost[],
  states: States,
  enabled: (host: SshHost) => HostContainmentKind[],
  unitEntity: UnitEntityResolver,
): InventoryPart {
  const containments = hosts.flatMap((host) =>
    (states.get(host)?.contained ?? []).map((one) => ({
      ...one,
      entity: one.kind === 'throttle' ? unitEntity(host, one.name) : ({ kind: 'node', id: host.name } as const),
    })),
  );
  // List every host, even those on which the agent may not block anything. Their IP addresses must be known, so that
  // they are never blocked on other hosts.
  const containmentHosts = hosts.map((host): ContainmentHost => {
    const state = host.isReachable ? states.get(host) : undefined;
    return {
      nodeId: host.name,
      enabled: state === undefined ? [] : enabled(host),
      addresses: (host.system?.addresses ?? []).flatMap((one) => canonicalIpAddress(one) ?? []),
      infrastructure: state?.infrastructure ?? [],
      agentAddress: canonicalIpAddress(host.system?.agentAddress ?? ''),
      agentAccount: state?.agentAccount ?? null,
    };
  });
  return { containments, containmentHosts, conditions: containmentConditions(containments) };
}

function findingsOf(
  host: SshHost,
  state: ContainmentState | undefined,
  enabled: readonly HostContainmentKind[],
): IntegrationCheckFinding[] {
  if (state === undefined || !enabled.includes('block')) return [];
  const warn = (message: string, fix: string): IntegrationCheckFinding[] => [
    { result: 'WARN', what: phrase('containment'), says: message, fix },
  ];
  if (!state.hasNft) return warn(t`${host.name} has no nft, so no address can be blocked`, t`install nftables`);
  if (host.system?.agentAddress != null) return [];
  return warn(
    t`${host.name} does not report the agent’s source address, so no address can be blocked safely`,
    t`run homeostat hosts setup again: sudo must keep SSH_CONNECTION`,
  );
}
