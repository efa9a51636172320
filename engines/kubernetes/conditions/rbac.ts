import type { ObjectRef } from '../../../model/conditions/condition.ts';
import { phrase } from '../../../model/messages/language.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { shellQuote } from '../../../model/strings/shell-quote.ts';
import { objectRefOf } from '../objects.ts';
import {
  causeConfidenceByEvidence,
  fieldEvidenceLines,
  formatObjectRef,
  type KubeCause,
  kubectlCommand,
} from './cause.ts';
import { danglingReferenceCause, objectReferencesOf } from './references.ts';
import type { RbacBinding } from './shapes.ts';
import type { DiagnosisSubject } from './subject.ts';

/**
 * Matches the API server's RBAC denial message. The captured parts end up in a suggested shell command, so each accepts
 * only the characters of a Kubernetes name.
 */
const denial =
  /User "system:serviceaccount:([\w-]+):([\w.-]+)" cannot ([a-z]+) resource "([\w./-]+)" in API group "([\w.-]*)"(?: in the namespace "([\w-]+)")?/;

/**
 * Explains an RBAC denial in a pod's log by the role bindings of its service account. Null if there is no denial for
 * that account.
 */
export function rbacCause(subject: DiagnosisSubject, lines: readonly string[]): KubeCause | null {
  const match = lines.map((line) => denial.exec(line.replaceAll('\\', ''))).find(Boolean);
  const { graph, workload, spec } = subject;
  const [, namespace, name, verb = '', resource = '', group, within] = match ?? [];
  if (namespace !== workload.ref.namespace || name !== (spec.serviceAccountName ?? 'default')) return null;
  const object = { kind: 'ServiceAccount', namespace, name };
  const isOwn = ({ subjects = [], metadata }: RbacBinding) =>
    subjects.some(
      (one) =>
        one.kind === 'ServiceAccount' && one.name === name && (one.namespace ?? metadata.namespace) === namespace,
    );
  const all = [
    ...graph.all<RbacBinding>('rolebindings', within ?? namespace).map((one) => ['RoleBinding', one] as const),
    ...graph
      .all<RbacBinding>('clusterrolebindings')
      .filter(isOwn)
      .map((one) => ['ClusterRoleBinding', one] as const),
  ];
  const own = all.filter(([, one]) => isOwn(one));
  const shown = (own.length > 0 ? own : all).slice(0, 3);
  const roles = shown.flatMap(([kind, binding]) => objectReferencesOf(objectRefOf(kind, binding), binding));
  const bound = roles.flatMap((reference, index): Statement[] => [
    ...(own.length > 0 ? [] : fieldEvidenceLines(reference.from, shown[index]![1], 'subjects')),
    danglingReferenceCause(graph, reference)?.summary ??
      templated(phrase('{0} grants {1}'), formatObjectRef(reference.from), formatObjectRef(reference.to)),
    ...fieldEvidenceLines(reference.to, graph.find(reference.to), 'rules'),
  ]);
  const isUnbound = own.length === 0 && graph.snapshot.objects.isSynced('rolebindings', within ?? namespace);
  const [plural, subresource] = resource.split('/');
  const qualified = `${plural}${group && `.${group}`}${subresource ? `/${subresource}` : ''}`;
  const text = templated(
    phrase('If it should have this permission, create the role and bind it to {0}'),
    formatObjectRef(object),
  );
  const grant = { account: name, verb, resource: qualified, namespace: within ?? null };
  return {
    type: 'rbac-denied',
    object,
    related: [...roles.flatMap(({ from, to }) => [from, to]), workload.ref],
    reason: 'Forbidden',
    summary: within
      ? templated(phrase('{0} may not {1} {2} in namespace {3}'), formatObjectRef(object), verb, qualified, within)
      : templated(
          phrase('{0} may not {1} {2} at the cluster scope, which needs a ClusterRoleBinding'),
          formatObjectRef(object),
          verb,
          qualified,
        ),
    evidence: [
      ...(isUnbound ? [templated(phrase('No RoleBinding names this service account'))] : []),
      ...bound,
      ...subject.lines('serviceAccountName'),
    ],
    fix: {
      text,
      command: grantCommand(object, verb, qualified, within ?? null),
      change: { object: workload.ref, path: 'serviceAccountName', isShownWrong: true, hint: text, grant },
    },
    confidence: causeConfidenceByEvidence.reported,
    suspected: true,
  };
}

/** A shell command that creates both the role and its binding, because neither grants anything alone. */
function grantCommand(account: ObjectRef, verb: string, resource: string, namespace: string | null): string[] {
  const name = `${account.name}-${verb}-${resource.replace('/', '-')}`;
  const kind = namespace === null ? 'clusterrole' : 'role';
  const steps = [
    [kind, name, `--verb=${verb}`, `--resource=${resource}`],
    [`${kind}binding`, name, `--${kind}=${name}`, `--serviceaccount=${account.namespace}:${account.name}`],
  ];
  return ['sh', '-c', steps.map((args) => shellQuote(kubectlCommand({ namespace }, 'create', ...args))).join(' && ')];
}
