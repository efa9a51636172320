import { phrase } from '../../../model/messages/language.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { isNodeBeingRemoved } from '../node-transitions.ts';
import { isNodeStateTaint, type KubeNode, objectRefOf, statusConditionOf } from '../objects.ts';
import { parseQuantity } from '../quantity.ts';
import { correctSpellingOf } from './advice/misspelling.ts';
import { unitSlipFix } from './advice/unit-slip.ts';
import {
  causeConfidenceByEvidence,
  fieldEvidenceLine,
  formatNameList,
  formatObjectRef,
  type KubeCause,
  kubectlCommand,
  sanitizeKubeMessage,
} from './cause.ts';
import { formatValueOnOneLine } from './field-paths.ts';
import {
  matchesNodeSelector,
  matchingNodes,
  nodesOfVolumes,
  requiredAffinity as required,
  untoleratedTaints,
  usableNodes,
} from './node-fit.ts';
import { explainBlockedRollout } from './progress/blocked-rollout.ts';
import { explainByNodeAutoscaler } from './scale-up/explain-by-autoscaler.ts';
import { diagnoseUnusablePvc, volumeEvidenceLines } from './storage.ts';
import { DiagnosisSubject } from './subject.ts';
import { declaredPodSpecOf } from './workloads.ts';

const nodeGroupKind = /^(NodePool|Machine(Deployment|Pool))$/;
const nodeAffinity = `affinity.nodeAffinity.${required}.nodeSelectorTerms`;

/**
 * Patterns in the scheduler's message, each with the pod spec fields that it concerns. Node selectors and taints come
 * last, because they often only exclude nodes that the pod was never meant for.
 */
const reasons: readonly (readonly [RegExp, ...string[]])[] = [
  [/Insufficient/, 'container.resources.requests'],
  [/free ports/, 'container.ports', 'hostNetwork'],
  [/anti-affinity/, `affinity.podAntiAffinity.${required}`],
  [/pod affinity/, `affinity.podAffinity.${required}`],
  [/topology spread/, 'topologySpreadConstraints'],
  [/volume('s)? node affinity/i, 'nodeSelector', nodeAffinity],
  [/volume|PersistentVolume/i, 'volumes.persistentVolumeClaim.claimName'],
  [/resourceclaim/i, 'resourceClaims'],
  [/node affinity|selector/, 'nodeSelector', nodeAffinity],
  [/taint/, 'tolerations'],
];

type Detail = Partial<Pick<KubeCause, 'field' | 'fix'>> & { readonly why?: Statement; readonly evidence?: Statement[] };

export function diagnoseUnschedulablePod(subject: DiagnosisSubject): KubeCause {
  const { pod, spec } = subject;
  const schedulerMessage = statusConditionOf(pod!.status.conditions, 'PodScheduled')?.message?.replace(
    /\.? (no new claims|preemption:).*/,
    '',
  );
  const pvcFault = diagnoseUnusablePvc(subject);
  if (pvcFault !== null && (schedulerMessage === undefined || /volume|claim/i.test(schedulerMessage))) return pvcFault;
  const fields = reasons.flatMap(([pattern, ...paths]) => (pattern.test(schedulerMessage ?? '') ? paths : []));
  const detail: Detail =
    schedulerMessage === undefined
      ? unseenByScheduler(subject)
      : (byNodes(subject) ??
        explainBlockedRollout(subject, schedulerMessage) ??
        byResources(subject, schedulerMessage) ??
        {});
  const field = detail.field ?? subject.fields(...fields)[0];
  const others = fields.filter((path) => subject.fields(path)[0]?.path !== field?.path);
  return explainByNodeAutoscaler(subject, {
    type: 'pod-unschedulable',
    object: subject.ref,
    reason: schedulerMessage === undefined ? 'Pending' : 'FailedScheduling',
    summary: templated(
      phrase('{0} cannot be scheduled: {1}'),
      subject.name,
      detail.why ?? sanitizeKubeMessage(schedulerMessage),
    ),
    field,
    evidence: [
      ...(detail.evidence ?? []),
      ...(detail.why && schedulerMessage
        ? [templated(phrase('The scheduler reports: {0}'), sanitizeKubeMessage(schedulerMessage))]
        : []),
      ...(/volume/i.test(schedulerMessage ?? '') ? volumeEvidenceLines(subject) : []),
      ...subject.lines(...others).slice(0, 3),
    ],
    fix: detail.fix ?? subject.relevantFieldFix(field),
    confidence:
      detail.why && spec.schedulerName === 'default-scheduler'
        ? causeConfidenceByEvidence.proven
        : causeConfidenceByEvidence.reported,
  });
}

function unseenByScheduler(subject: DiagnosisSubject): Detail {
  const { schedulerName = 'default-scheduler' } = subject.spec;
  const isMisspelled = correctSpellingOf(schedulerName, ['default-scheduler']) !== undefined;
  const text = templated(phrase('Start the scheduler {0}, or use the default one'), schedulerName);
  return {
    why: templated(phrase('the scheduler {0} has not looked at it'), schedulerName),
    field: subject.fields('schedulerName')[0],
    fix:
      schedulerName === 'default-scheduler'
        ? { text: templated(phrase('Check that kube-scheduler runs')) }
        : subject.patchFix(
            text,
            { schedulerName: null },
            { path: 'schedulerName', isShownWrong: isMisspelled, hint: text },
          ),
  };
}

/**
 * Explains an unschedulable pod if its node selector, its node affinity or untolerated taints exclude every node;
 * otherwise null.
 */
function byNodes(subject: DiagnosisSubject): Detail | null {
  const { graph, spec } = subject;
  const nodes = graph.all<KubeNode>('nodes');
  if (nodes.length === 0) return null;
  const matching = matchingNodes(graph, spec);
  const reachable = nodesOfVolumes(graph, subject.workload.ref, spec, matching);
  const isClosed = (node: KubeNode) => untoleratedTaints(spec, node).length > 0;
  if (reachable.length > 0 && reachable.every(isClosed))
    return byTaints(subject, reachable, reachable.length < matching.length);
  if (matching.length > 0) return null;
  const isSelector = !nodes.some((node) => matchesNodeSelector(spec, node));
  const field = subject.fields(isSelector ? 'nodeSelector' : nodeAffinity)[0]!;
  const terms = spec.affinity?.nodeAffinity?.[required]?.nodeSelectorTerms ?? [];
  const keys = isSelector
    ? Object.keys(spec.nodeSelector!)
    : terms.flatMap(({ matchExpressions = [] }) => matchExpressions.map(({ key }) => key));
  const had = keys.flatMap((key) =>
    nodes.flatMap(({ metadata: { labels = {} } }) => (key in labels ? `${key}=${labels[key]}` : [])),
  );
  return {
    why: templated(
      phrase('no node matches its {0} {1}'),
      isSelector ? 'nodeSelector' : 'nodeAffinity',
      field?.value ?? '',
    ),
    field,
    evidence: had.length === 0 ? [] : [templated(phrase('The nodes have: {0}'), formatNameList([...new Set(had)], 8))],
    fix: constraintFix(subject, field, nodes),
  };
}

/** A constraint that no node meets may be right: its node pool may be empty, or still starting. Only a typo is wrong. */
function constraintFix(subject: DiagnosisSubject, field: Detail['field'], nodes: readonly KubeNode[]): Detail['fix'] {
  const hint = templated(phrase('Add a node that meets the constraint, or check whether the pod needs it'));
  for (const [key, value] of Object.entries(subject.spec.nodeSelector ?? {})) {
    const meant = correctSpellingOf(
      value,
      nodes.flatMap(({ metadata }) => metadata.labels?.[key] ?? []),
    );
    // Values with digits name zones, versions and machine types, which differ by one letter on purpose.
    if (meant === undefined || meant === value || /\d/.test(value)) continue;
    if (subject.graph.snapshot.custom.some((one) => nodeGroupKind.test(one.kind) && one.metadata.name === value))
      continue;
    const path = `nodeSelector.${key}`;
    const text = templated(phrase('Set {0} of {1} to {2}'), path, formatObjectRef(subject.workload.ref), meant);
    return subject.patchFix(text, { nodeSelector: { [key]: meant } }, { path, isShownWrong: true, hint });
  }
  return subject.relevantFieldFix(field, hint);
}

function byCordon(node: KubeNode, holdsVolume: boolean): Detail {
  const { name, managedFields } = node.metadata;
  const [object, path] = [objectRefOf('Node', node), 'spec.unschedulable'];
  const manager = managedFields?.find(({ fieldsV1 = {} }) => 'f:unschedulable' in fieldsV1)?.manager;
  const text = templated(phrase('Uncordon node {0} once its maintenance is over'), name);
  return {
    why: holdsVolume
      ? templated(phrase('its volume ties it to node {0}, which is cordoned (unschedulable)'), name)
      : templated(phrase('the node that would fit, {0}, is cordoned (unschedulable)'), name),
    field: { path: `${formatObjectRef(object)} ${path}`, value: 'true' },
    evidence: manager ? [templated(phrase('Node {0} was cordoned by {1}'), name, manager)] : [],
    fix: {
      text,
      command: kubectlCommand(object, 'uncordon', name),
      change: { object, path, isShownWrong: true, merge: { spec: { unschedulable: null } } },
    },
  };
}

function byTaints(subject: DiagnosisSubject, nodes: readonly KubeNode[], holdVolume: boolean): Detail {
  const { spec } = subject;
  // Suggest a fix for the node with the fewest untolerated taints. Prefer a cordoned node, because a cordon is usually
  // temporary.
  const cost = (node: KubeNode) => untoleratedTaints(spec, node).length - (node.spec.unschedulable ? 0.5 : 0);
  const node = nodes.toSorted((a, b) => cost(a) - cost(b))[0]!;
  const { name } = node.metadata;
  const written = (one: KubeNode) =>
    untoleratedTaints(spec, one).map(({ key, value, effect }) => `${key}${value ? `=${value}` : ''}:${effect}`);
  const taints = [...new Set([node, ...nodes].flatMap(written))];
  const evidence = subject.lines('nodeSelector', nodeAffinity);
  if (isNodeBeingRemoved(node))
    return {
      why: templated(phrase('the node that would fit, {0}, is being removed'), name),
      fix: { text: templated(phrase('Check why no node takes its place')) },
    };
  if (node.spec.unschedulable) return byCordon(node, holdVolume);
  const added = untoleratedTaints(spec, node).map(({ key, value, effect }) => ({ key, value, effect }));
  const own = declaredPodSpecOf(subject.workload).spec.tolerations ?? [];
  // A taint keeps pods away on purpose. The toleration is missing only if the pod asks for what the taint reserves.
  const isShownWrong = added.every(({ key, value }) =>
    Object.entries(spec.nodeSelector ?? {}).some(([label, wanted]) =>
      value ? wanted === value && (label === key || value !== 'true') : label === key,
    ),
  );
  const hint = templated(phrase('Add a toleration only if the pod is meant to run on node {0}'), name);
  const isUnhealthy = added.some(isNodeStateTaint);
  const names = formatNameList(
    nodes.map(({ metadata }) => metadata.name),
    3,
  );
  return {
    why: templated(
      phrase('it has no toleration for the taint {0} of the matching nodes ({1})'),
      formatNameList(taints),
      names,
    ),
    field: subject.fields('tolerations')[0],
    evidence,
    fix: isUnhealthy
      ? {
          text: templated(phrase('Repair node {0}'), name),
          command: kubectlCommand({ namespace: null }, 'describe', 'node', name),
        }
      : subject.patchFix(
          templated(phrase('Tolerate the taint of node {0}, which the pod selects'), name),
          {
            tolerations: [...own, ...added],
          },
          { path: 'tolerations', isShownWrong, hint },
        ),
  };
}

function byResources(subject: DiagnosisSubject, schedulerMessage: string): Detail | null {
  const short = [...schedulerMessage.matchAll(/Insufficient ([\w./-]*\w)/g)].map(([, resource]) => resource!);
  if (short.length === 0) return null;
  const all = [...subject.spec.containers, ...(subject.spec.initContainers ?? [])];
  const usable = usableNodes(subject.graph, subject.spec);
  const resource = short[0]!;
  const amount = (written: string | number | undefined) => parseQuantity(written) ?? 0;
  const [largest] = all.toSorted(
    (a, b) => amount(b.resources?.requests?.[resource]) - amount(a.resources?.requests?.[resource]),
  );
  const [node] = usable.toSorted(
    (a, b) => amount(b.status.allocatable?.[resource]) - amount(a.status.allocatable?.[resource]),
  );
  const asked = formatValueOnOneLine(
    Object.fromEntries(short.map((one) => [one, largest?.resources?.requests?.[one]])),
  );
  const offered = Object.fromEntries(short.map((one) => [one, node?.status.allocatable?.[one] ?? 0]));
  return {
    why: templated(phrase('no node has room for its request {0}'), asked),
    field: subject.fields('container.resources.requests').find(({ path }) => path.includes(`=${largest?.name}]`)),
    evidence: node ? [fieldEvidenceLine(objectRefOf('Node', node), 'status.allocatable', offered)] : [],
    fix:
      node &&
      unitSlipFix(new DiagnosisSubject(subject.graph, subject.workload, subject.pod, largest?.name), resource, node),
  };
}
