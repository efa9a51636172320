import { formatEngineObjectRef } from '../../../model/conditions/condition.ts';
import { entityKey } from '../../../model/entity.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { AccountChange, ApiRequest, RuntimeAlert, SudoUse } from '../../../model/security/event.ts';
import { type ExpectedWorkload, isExpectedRequest } from '../../../model/security/expected-workload.ts';
import { templated } from '../../../model/statement.ts';
import { dayMs, hourMs } from '../../../model/time.ts';
import {
  createSecuritySubject,
  type IntrusionStep,
  type SecurityEventOrigin,
  sanitizeUntrustedText,
} from './intrusion-step.ts';
import { RecentMap } from './recent-map.ts';

/**
 * How long a privilege change stays an active condition. The change itself is instant, so this gives the on-call time
 * to respond.
 */
const durationMs = hourMs;

/** Members of these groups can become root. */
const adminGroups = ['root', 'sudo', 'wheel', 'admin', 'docker', 'lxd', 'disk', 'shadow'];

function stepAt(origin: SecurityEventOrigin, key: string, links: readonly string[] = [entityKey(origin.place)]) {
  const times = { sinceMs: origin.atMs, untilMs: origin.atMs + durationMs };
  return {
    ...origin,
    ...times,
    key,
    links,
    cause: null,
    severity: 4,
    addresses: [],
    accounts: [],
    subjects: [],
  } as const;
}

export function accountChangeIntrusionStep(
  { change, account, group, uid, shell }: AccountChange,
  origin: SecurityEventOrigin,
): IntrusionStep {
  const name = sanitizeUntrustedText(account);
  const context = {
    ...stepAt(origin, `${change} ${entityKey(origin.place)} ${account} ${group}`),
    accounts: [account],
  };
  const found = {
    ...context,
    cause: 'privilege-change',
    subjects: [createSecuritySubject(origin, 'account', account)],
  } as const;
  if (change === 'password-changed')
    return { ...context, text: templated(phrase('the password of {0} was changed'), name) };
  if (change === 'added-to-group') {
    const text = templated(phrase('{0} was added to the group {1}'), name, sanitizeUntrustedText(group ?? ''));
    return adminGroups.includes(group ?? '') ? { ...found, severity: 2, text } : { ...context, text };
  }
  const text = templated(phrase('the account {0} was created with UID {1}'), name, uid ?? '?');
  // An account without a login shell is probably a service account created by a package.
  const isService = uid !== 0 && /\/(nologin|false)$/.test(shell ?? '');
  return isService ? { ...context, text } : { ...found, severity: uid === 0 ? 2 : 3, text };
}

export function sudoIntrusionStep(
  { account, command, isRefused }: SudoUse,
  origin: SecurityEventOrigin,
): IntrusionStep {
  const template = isRefused ? phrase('sudo refused {0}: {1}') : phrase('{0} ran with sudo: {1}');
  const text = templated(template, sanitizeUntrustedText(account), sanitizeUntrustedText(command));
  return { ...stepAt(origin, `sudo ${account} ${command}`), text };
}

/** Incident severity by syslog priority (0 = emergency to 5 = notice). Alerts of lower priority are only context. */
const alertSeverities = [2, 2, 2, 3, 3, 4] as const;

export function runtimeAlertIntrusionStep(
  { rule, priority, output, pod, account }: RuntimeAlert,
  origin: SecurityEventOrigin,
): IntrusionStep {
  const podName = pod && `${pod.namespace}/${pod.name}`;
  const link = podName === null ? entityKey(origin.place) : `pod ${podName}`;
  const severity = alertSeverities[priority];
  return {
    ...stepAt(origin, `alert ${rule} ${link}`, [link]),
    ...(severity !== undefined && { cause: 'runtime-alert', severity }),
    text: templated(phrase('the rule {0} fired: {1}'), sanitizeUntrustedText(rule), sanitizeUntrustedText(output, 300)),
    accounts: account === null ? [] : [account],
    subjects: podName === null ? [] : [createSecuritySubject(origin, 'pod', sanitizeUntrustedText(podName, 320))],
  };
}

/**
 * Kubernetes controllers. Privileged pods that they create are ignored; the author of the pod template is reported
 * instead.
 */
const controllers = /^system:(node:.+|kube-controller-manager|serviceaccount:kube-system:[\w-]+-controller)$/;
/**
 * Control plane and cloud provider accounts. Their requests are ignored, because they routinely install role bindings
 * and agents.
 */
const installers = /^(system:(apiserver|addon-manager)|eks:[\w-]+|aksService)$/;
const shells = /^(\S*\/)?(ba|da|a|z|k)?sh$/;
/** Learning period at the start, during which every user would look new. */
const learningMs = hourMs;
/** A privileged pod or job repeats the last one within this time. A program's may be weekly. */
const repeatMs = { serviceAccount: 8 * dayMs, person: dayMs };

/** Detects privilege changes in the API server's audit log. */
export class ApiAuditDetector {
  /** Requests seen before, which count as routine. */
  readonly seen = new RecentMap<true>(10_000);
  /** When a user last ran a pod or job with certain privileges in a namespace. Their names differ on each run. */
  readonly lastRunAtMs = new RecentMap<number>(10_000);
  readonly #ids = new RecentMap<true>(10_000);
  /** Time of the first audit event. */
  sinceMs: number | null = null;

  /**
   * Checks one API request from the audit log.
   * @param isSuspect tells whether a user or pod is already part of an open intrusion
   */
  take(
    request: ApiRequest,
    origin: SecurityEventOrigin,
    isSuspect: (links: readonly string[]) => boolean,
    expected: readonly ExpectedWorkload[],
  ): IntrusionStep[] {
    const { action, id, user: caller, impersonated, address, object, details } = request;
    const user = impersonated ?? caller;
    this.sinceMs ??= origin.atMs;
    if (id !== '' && this.#ids.get(id)) return [];
    this.#ids.set(id, true);
    // Judge the caller, so that impersonating a controller hides nothing.
    if (installers.test(caller) || (action === 'privileged-pod' && controllers.test(caller))) return [];
    const pod = object.kind === 'Pod' ? [`${object.namespace}/${object.name}`] : [];
    const bound = action === 'admin-binding' ? details : [];
    const links = [...[user, ...bound].map((one) => `user ${one}`), ...pod.map((one) => `pod ${one}`)];
    // An access proxy must not join all of its users into one intrusion.
    if (impersonated !== undefined && isSuspect([`user ${caller}`])) links.push(`user ${caller}`);
    const isExpected = expected.some((one) => isExpectedRequest(request, one));
    if ((isExpected || this.#isRoutine(request, origin.atMs)) && !isSuspect(links)) return [];
    const [who, what, how] = [
      sanitizeUntrustedText(user),
      sanitizeUntrustedText(formatEngineObjectRef(object)),
      sanitizeUntrustedText(details.join(action === 'exec' ? ' ' : ', ')),
    ];
    const actor =
      impersonated === undefined ? who : templated(phrase('{0} (via {1})'), who, sanitizeUntrustedText(caller));
    return [
      {
        ...stepAt(origin, `${action} ${user} ${formatEngineObjectRef(object)}`, links),
        cause: isExpected ? null : 'privilege-change',
        severity: action === 'exec' ? 3 : 2,
        text: templated(requestTexts[action], actor, what, how || '?'),
        addresses: address === null ? [] : [address],
        accounts: [...new Set([user, caller, ...bound])],
        subjects: [
          createSecuritySubject(origin, 'api-user', who),
          ...pod.map((name) => createSecuritySubject(origin, 'pod', name.slice(0, 320))),
        ],
      },
    ];
  }

  #isRoutine({ action, user: caller, impersonated, object, details }: ApiRequest, atMs: number): boolean {
    const user = impersonated ?? caller;
    const actor = impersonated === undefined ? user : `${user} via ${caller}`;
    if (action === 'privileged-pod' && (object.kind === 'Pod' || object.kind === 'Job')) {
      const run = `${actor} ${object.namespace} ${details.toSorted()}`;
      const sinceLastMs = atMs - (this.lastRunAtMs.get(run) ?? Number.NEGATIVE_INFINITY);
      this.lastRunAtMs.set(run, atMs);
      if (sinceLastMs <= repeatMs[user.startsWith('system:serviceaccount:') ? 'serviceAccount' : 'person']) return true;
    }
    const key =
      action === 'exec'
        ? `exec ${actor} ${object.namespace}`
        : `${action} ${actor} ${formatEngineObjectRef(object)} ${details}`;
    const wasSeen = this.seen.get(key) === true;
    this.seen.set(key, true);
    if (wasSeen || action !== 'exec') return wasSeen;
    const isProgram = user.startsWith('system:') && user !== 'system:admin';
    const isSuspicious =
      object.namespace === 'kube-system' ||
      user === 'system:anonymous' ||
      (isProgram && shells.test(details[0] ?? 'sh'));
    return !isSuspicious && atMs - this.sinceMs! < learningMs;
  }
}

const requestTexts: Readonly<Record<ApiRequest['action'], string>> = {
  'admin-binding': phrase('{0} granted cluster-admin with {1} to {2}'),
  'privileged-pod': phrase('{0} made {1} privileged: {2}'),
  exec: phrase('{0} ran a command in {1}: {2}'),
};
