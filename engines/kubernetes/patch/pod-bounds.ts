import { isDeepStrictEqual } from 'node:util';
import { phrase } from '../../../model/messages/language.ts';
import { locateFields } from '../conditions/field-paths.ts';
import { usableNodes } from '../conditions/node-fit.ts';
import type { ProbeSpec } from '../conditions/shapes.ts';
import type { KubeNode } from '../objects.ts';
import { valueAtPath } from '../paths.ts';
import { parseQuantity } from '../quantity.ts';
import type { PatchBound } from './changed-values.ts';
import { podSpecIn } from './config-bounds.ts';

const problems = {
  quantity: phrase('it must be a quantity above zero, and a limit cannot be removed'),
  probe: phrase('a probe cannot be removed or get another type, and one with exec or host cannot change'),
  patience: phrase('the probe would need more than an hour to fail'),
  unit: phrase('it is less than 1Mi; m means millibytes, and a plain number means bytes'),
  unavailable: phrase('at most one pod, or 25%, may be unavailable'),
  history: phrase('the object has never had this value, or forbids rollbacks'),
  controlPlane: phrase('it could place pods on the control plane'),
  toleration: phrase('a toleration must name the key of its taint'),
};

/** No limit, or one of zero, would escape the policy's ceiling. */
export const quantityBound: PatchBound = ({ at, is }) => {
  if (is === undefined) return at.at(-2) === 'requests' ? null : problems.quantity;
  const amount = parseQuantity(String(is)) ?? 0;
  if (!(amount > 0)) return problems.quantity;
  return at.at(-1) !== 'cpu' && amount < 2 ** 20 ? problems.unit : null;
};

/** The strategy outlasts the patch, and governs the owner's next rollout too. */
export const unavailableBound: PatchBound = ({ is = 0 }) =>
  Number.parseInt(`${is}`, 10) <= (`${is}`.endsWith('%') ? 25 : 1) ? null : problems.unavailable;

const patienceMaxS = 3_600;

/** Without its probe, a broken pod would count as repaired. */
export const probeBound: PatchBound = ({ at, is }, { before, after }) => {
  const path = at.slice(0, at.findIndex((step) => `${step}`.endsWith('Probe')) + 1);
  const probes = [before, after].map((one) => valueAtPath(one, path));
  const reachesOut = ['exec', 'httpGet|tcpSocket.host'].some((one) => locateFields(probes, one).length > 0);
  const losesHandler = at.at(-1) === 'port' && is === undefined;
  if (probes[1] == null || reachesOut || losesHandler) return problems.probe;
  const {
    initialDelaySeconds = 0,
    periodSeconds = 10,
    failureThreshold = 3,
    timeoutSeconds = 1,
  } = probes[1] as ProbeSpec;
  const patienceS = initialDelaySeconds + failureThreshold * Math.max(periodSeconds, timeoutSeconds);
  return /Seconds|Threshold/.test(`${at.at(-1)}`) && patienceS > patienceMaxS ? problems.patience : null;
};

export const programBound: PatchBound = ({ at, is, items: [container] }, { earlierValues }) =>
  earlierValues(`${container!.name}`, `${at.at(-1)}`).some((one) => isDeepStrictEqual(one, is))
    ? null
    : problems.history;

const controlPlaneRole = /node-role\.kubernetes\.io\/(control-?plane|master|etcd)|CriticalAddonsOnly/;
const isControlPlane = ({ metadata }: KubeNode) =>
  Object.keys(metadata.labels ?? {}).some((key) => controlPlaneRole.test(key));

export const placementBound: PatchBound = ({ at, is, items }, patch) => {
  if (is !== undefined && items.at(-1)?.operator !== 'DoesNotExist' && controlPlaneRole.test(`${at.at(-1)} ${is}`))
    return problems.controlPlane;
  // In a cluster without workers, every pod runs on the control plane.
  if (patch.graph.all<KubeNode>('nodes').every(isControlPlane)) return null;
  const was = usableNodes(patch.graph, podSpecIn(patch.before, patch));
  const usable = usableNodes(patch.graph, podSpecIn(patch.after, patch));
  const isPinned = usable.length > 0 && usable.every(isControlPlane) && !was.every(isControlPlane);
  return isPinned || usable.some((node) => isControlPlane(node) && !was.includes(node)) ? problems.controlPlane : null;
};

export const tolerationBound: PatchBound = (change, patch) => {
  const [was = [], is = []] = [patch.before, patch.after].map((one) => podSpecIn(one, patch).tolerations);
  const added = is.filter((one) => !was.some((old) => isDeepStrictEqual(old, one)));
  if (added.some(({ key = '' }) => controlPlaneRole.test(key))) return problems.controlPlane;
  return added.every(({ key }) => key) ? placementBound(change, patch) : problems.toleration;
};
