import { serviceNamePattern } from '../cluster/host-services.ts';
import { phrase, t } from '../messages/language.ts';
import type { PackageChange, PendingUpdate } from '../patching/patch.ts';
import { restarted } from './effects.ts';
import { actionUndoneBy, actionWithoutUndo, defineAction } from './entry.ts';
import { affectsNode, nodeImpact } from './impact.ts';
import { nullableParam, packageChangesParam, textParam } from './parameters.ts';

/** Parameters of `node.fetch-packages` and `node.patch`. */
export interface PatchParams {
  readonly changes: readonly PackageChange[];
}

/**
 * Builds the parameters of a patch action. Packages are sorted, so that the same updates always give the same action.
 */
export function patchParams(
  updates: readonly Pick<PendingUpdate, 'package' | 'installed' | 'candidate'>[],
): PatchParams {
  const changes = updates.map((one) => ({ package: one.package, from: one.installed, to: one.candidate }));
  return { changes: changes.sort((a, b) => (a.package < b.package ? -1 : 1)) };
}

/** The parameters that roll a patch back. */
export function reversePatch({ changes }: PatchParams): PatchParams {
  return { changes: changes.map((one) => ({ package: one.package, from: one.to, to: one.from })) };
}

const shared = {
  since: 3,
  targetKind: 'node',
  capacity: 'neither',
  simulated: false,
  params: { changes: packageChangesParam },
  sample: (): PatchParams => ({ changes: [{ package: 'example', from: '1.0', to: '1.1' }] }),
  conflict({ changes }: PatchParams) {
    if (changes.some(({ from, to }) => from === to)) return 'changes nothing';
    return new Set(changes.map((one) => one.package)).size < changes.length ? 'names a package twice' : null;
  },
  detail({ changes: [first, ...others] = [] }: PatchParams) {
    if (first === undefined) return '';
    const change = `${first.package} ${first.from} -> ${first.to}`;
    return others.length === 0 ? ` (${change})` : t` (${change} and ${others.length} more)`;
  },
} as const;

/** Names of services, separated by spaces. Which of them run replaced code is known only after the installation. */
type RestartParams = { readonly ifStale: string | null; readonly ifDown: string | null };
const serviceNames = nullableParam(textParam(32_000));
const servicesOf = ({ ifStale, ifDown }: RestartParams) =>
  [ifStale, ifDown].flatMap((names) => names?.split(' ') ?? []);

export const patchActions = {
  'node.fetch-packages': defineAction({
    ...shared,
    risk: 'safe',
    done: phrase('Fetched packages on *'),
    ...actionWithoutUndo(phrase('it only stores package files on the host'), true),
    idempotency: 'a package that is already stored is not fetched again',
    takes: affectsNode,
    effects: { target: ['prepares'] },
  }),
  'node.patch': defineAction({
    ...shared,
    risk: 'high',
    done: phrase('Patched *'),
    ...actionUndoneBy('node.patch'),
    idempotency: 'sets absolute versions; refused if a package is held, or has neither the old nor the new version',
    // Count all instances on the node as disrupted, because a package's install scripts may restart any service.
    takes: (id, cluster) => nodeImpact(id, cluster),
    inverseParams: (_id, _cluster, params) => reversePatch(params),
    effects: { target: ['changes-spec', 'destroys-evidence'], instance: restarted },
    sets: ({ changes }) => ({ packages: changes }),
  }),
  'node.restart-services': defineAction({
    since: 4,
    namedOnly: true,
    targetKind: 'node',
    risk: 'high',
    capacity: 'neither',
    simulated: false,
    done: phrase('Restarted services on *'),
    ...actionWithoutUndo(phrase('a restart cannot be undone'), false),
    idempotency: 'a service that runs current code is not restarted',
    params: { ifStale: serviceNames, ifDown: serviceNames },
    sample: (): RestartParams => ({ ifStale: 'cron.service', ifDown: null }),
    conflict: (params) =>
      servicesOf(params).every((name) => serviceNamePattern.test(name))
        ? null
        : 'names something that is not a service',
    detail: () => '',
    // Any instance on the node may depend on one of the services.
    takes: (id, cluster) => nodeImpact(id, cluster),
    effects: { target: ['destroys-evidence'], instance: restarted },
    sets: (params) => ({ services: servicesOf(params) }),
  }),
};
