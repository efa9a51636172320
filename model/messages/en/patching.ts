import { formatDateTimeWithZone, percentText } from '../../text.ts';
import { t } from '../language.ts';
import { formatMetricValue, formatRoundedDuration } from './numbers.ts';

type Host = { host: string };
type Id = { rollout: string };
type ByOperator = { person: string };
type Soak = { soakMs: number };
type Unit = { unit: string };
type Services = { services: readonly string[] };
type Why = { why: string };

const waveName = ({ wave }: { wave: number }) => (wave === 0 ? t`the canary` : t`wave ${wave}`);
const reasonOf = ({ reason }: { reason: string }) => (reason === '' ? '' : `: ${reason}`);
const listed = ({ versions, more }: { versions: readonly string[]; more: number }) =>
  more > 0 ? t`${versions.join(', ')} and ${more} more packages` : versions.join(', ');

const packageList = (names: readonly string[]) => listed({ versions: names.slice(0, 10), more: names.length - 10 });

export const patchingMessages = {
  'patching-not-configured': () => t`the policy has no patching: section, so nothing is patched`,
  'not-in-rollout': (it: Host) => t`this change of ${it.host} is not part of the active rollout`,
  'within-rollout': () => t`within the plan of the rollout`,
  'left-to-patching': (it: Why) => t`${it.why}; a rollout has its own pace and failure budget`,
  'excluded-from-patching': (it: { name: string }) => t`${it.name} is excluded by patching.hosts or patching.packages`,
  'rollback-not-fetched': (it: Host) => t`the rollback packages are not stored on ${it.host}`,
  'kernel-asks': () => t`a kernel update needs an approval`,
  'no-rollback-asks': (it: Host & { packages?: readonly string[] }) =>
    it.packages
      ? t`these packages cannot be rolled back on ${it.host}: ${packageList(it.packages)}`
      : t`the installed versions on ${it.host} cannot be fetched, so the patch may not be reversible`,
  'rollout-always-asks': () => t`patching.approval requires an approval for every rollout`,
  'cordoned-by-others': (it: Host) => t`the rollout did not cordon ${it.host}, so it does not uncordon it`,
  'package-held': () => t`the package is held on the host`,
  'version-did-harm': (it: Id) => t`it was harmful in ${it.rollout}; to try it again: homeostat patch start --retry`,
  'not-a-security-update': () => t`not a security update`,
  'below-urgency': (it: { urgency: string }) => t`its urgency is below ${it.urgency} (patching.urgency)`,
  'update-too-new': (it: { dueAtMs: number }) =>
    t`younger than patching.minAge until ${formatDateTimeWithZone(it.dueAtMs)}`,
  'packages-not-read': () => t`the agent has not read the packages of any host yet`,
  'no-update-due': () => t`no update is due`,
  'rollout-summary': (it: { versions: readonly string[]; more: number; hosts: number; waves: number }) =>
    t`${listed(it)}; hosts: ${it.hosts}, waves: ${it.waves}`,
  'no-patch-window': () => t`the policy has no patch window, so only homeostat patch start starts it`,
  'window-start-without-forecast': () =>
    t`the earliest time in the window, because there is no load forecast for it yet`,
  'quietest-in-window': (it: { ratio: number; atFirstRatio: number }) =>
    t`the quietest time in the window: forecast CPU use is ${percentText(it.ratio)}, compared with ${percentText(it.atFirstRatio)} at the window’s start`,
  'started-by': (it: ByOperator) => t`started by ${it.person}`,
  'outside-patch-window': (it: ByOperator) =>
    t`no patch window is open, and ${it.person} is in no group of patching.startOutsideWindow`,
  'rollout-started': (it: Id & Why) => t`${it.rollout} is started: ${it.why}`,
  'rollout-title': (it: Id) => t`Patch rollout ${it.rollout}`,
  'rollout-to-approve': (it: Id & { what: string }) =>
    t`patch rollout ${it.rollout}: ${it.what}; homeostat patch status lists all hosts`,
  'rollout-awaits-approval': (it: Why & { decision: string }) =>
    t`waiting for the approval of ${it.decision}: ${it.why}`,
  'rollout-not-approved': (it: Why) => t`the rollout is not approved: ${it.why}`,
  'rollout-plan-changed': () => t`the plan of the rollout has changed`,
  'rollout-at-wave': (it: { wave: number }) => t`at ${waveName(it)}`,
  'paused-for-window': (it: { startAtMs: number }) =>
    t`waiting for its start in the patch window, at ${formatDateTimeWithZone(it.startAtMs)}`,
  'paused-for-incident': (it: { incident: string }) => t`waiting for ${it.incident} to be resolved`,
  'patch-slo-missed': (it: { slo: string }) => t`SLO ${it.slo} is being missed`,
  'patch-slo-unknown': (it: { slo: string }) =>
    t`SLO ${it.slo} is not measured; patching.slos selects the SLOs that judge a patch`,
  'patch-of-host': (it: Id & Host & { wave: number; what: string }) =>
    t`${it.rollout}, ${waveName(it)}: patch ${it.host} with ${it.what}`,
  'rollback-of-host': (it: Id & Host & Why) => t`${it.rollout}: roll back ${it.host}, because ${it.why}`,
  'rollback-is-final': () => t`a rollback has no undo`,
  'canary-not-rehearsed': () => t`patches are tested on a canary, not rehearsed in the twin`,
  'host-not-reporting': (it: Host) => t`${it.host} does not report its state`,
  'unit-down': (it: Unit & { state: string }) => t`${it.unit} is down (${it.state})`,
  'unit-not-ready': (it: Unit) => t`${it.unit} has not become ready`,
  'unit-out-of-sync': (it: Unit) => t`${it.unit} is out of sync with its replica group`,
  'unit-restarted': (it: Unit & { restarts: number }) =>
    t`${it.unit} crashed after the patch (restarts: ${it.restarts})`,
  'unit-slower': (it: Unit & { factor: number }) =>
    t`${it.unit} is slower than its peers, and takes ${it.factor.toFixed(1)} times as long as before the patch`,
  'group-not-whole': (it: { group: string }) => t`replica group ${it.group} is not fully in sync`,
  'host-patching': (it: { decision: string }) => t`being patched by ${it.decision}`,
  'host-soaking': (it: Soak) => t`back in service, and soaking for ${formatRoundedDuration(it.soakMs)}`,
  'host-patched': (it: Soak) => t`patched, and healthy through a soak of ${formatRoundedDuration(it.soakMs)}`,
  'host-interrupted': () => t`the agent restarted before the first action`,
  'host-updates-changed': () => t`its pending updates have changed since the plan was made`,
  'package-job-failed': (it: Why & { failure: string }) => t`the package manager failed (${it.failure}): ${it.why}`,
  'host-retried': (it: Why & { afterMs: number }) => t`${it.why}; next attempt in ${formatRoundedDuration(it.afterMs)}`,
  'host-given-up': (it: Why & { attempts: number }) => t`not patched after attempt ${it.attempts}: ${it.why}`,
  'host-did-not-return': (it: Host & { withinMs: number }) =>
    t`${it.host} did not return within ${formatRoundedDuration(it.withinMs)}`,
  'host-rolled-back': (it: Why) => t`rolled back and verified (${it.why})`,
  'host-partly-rolled-back': (it: Why & { packages: readonly string[] }) =>
    t`rolled back and verified, except for ${packageList(it.packages)}, which cannot go back (${it.why})`,
  'rollback-may-be-undone': (it: Why & { timers: readonly string[] }) =>
    t`${it.why}; turn off ${it.timers.join(', ')} on the host, or it will install these versions again`,
  'rollback-failed': (it: Host & Why) => t`the rollback of ${it.host} failed: ${it.why}`,
  'soak-cut-short': () => t`patched, but the rollout ended before its soak did`,
  'patch-did-harm': (it: Why) => t`the patch did harm: ${it.why}`,
  'failure-budget-spent': (it: Why & { failures: number; budget: number }) =>
    t`hosts that failed: ${it.failures}, patching.failureBudget is ${it.budget}; the last failure: ${it.why}`,
  'aborted-by': (it: ByOperator & { reason: string }) => t`aborted by ${it.person}${reasonOf(it)}`,
  'no-active-rollout': () => t`no patch rollout is active`,
  'rollout-winding-down': (it: Id) =>
    t`${it.rollout} is ending: hosts in progress are finished, and no new host is started`,
  'rollout-aborted': (it: Id) => t`${it.rollout} is aborted; no host was changed`,
  'rollout-done': () => t`the rollout is complete`,
  'no-host-patched': () => t`no host could be patched`,
  'rollout-ended': (it: Why & { patched: number; rolledBack: number; failed: number; untouched: number }) =>
    t`${it.why}. Hosts patched: ${it.patched}, rolled back: ${it.rolledBack}, failed: ${it.failed}, untouched: ${it.untouched}`,
  'rollout-stopped': (it: Id) => t`Patch rollout ${it.rollout} stopped; no rollout starts until homeostat patch start`,
  'rollout-rolled-back': (it: Id) => t`Patch rollout ${it.rollout} did harm and was rolled back`,
  'reboot-forbidden': () => t`the setting reboot of the hosts integration does not allow a reboot`,
  'reboot-not-opted-in': () => t`patching.rebootWhenDue is off in the policy`,
  'reboot-not-done': () => t`the host refused it, or could not reboot at the time`,
  'reboot-did-not-help': (_: { bootId: string }) =>
    t`the host still asks for a reboot after one, so it is not rebooted again`,
  'reboot-no-longer-due': () => t`its reboot is no longer due`,
  'reboot-left-due': (it: Why) => t`a reboot stays due: ${it.why}`,
  'reboot-did-harm': (it: Why) => t`the reboot did harm: ${it.why}`,
  'reboot-inhibited': (it: Host & { detail: string }) =>
    t`an inhibitor blocks the shutdown of ${it.host}: ${it.detail}`,
  'no-initramfs': (it: Host & { detail: string }) =>
    t`${it.host} may not boot, because kernel ${it.detail} has no initramfs; build one with update-initramfs or dracut`,
  'reboot-of-host': (it: Id & Host & { wave: number }) =>
    t`${it.rollout}, ${waveName(it)}: reboot ${it.host}, which asks for it`,
  'reboots-summary': (it: { hosts: number; waves: number }) =>
    t`reboots that are due; hosts: ${it.hosts}, waves: ${it.waves}`,
  'install-forbidden': (it: Host) => t`the setting packages.install does not allow installing on ${it.host}`,
  'too-little-space': (it: Host & { folder: string; freeBytes: number; neededBytes: number }) =>
    t`${it.folder} on ${it.host} has ${formatMetricValue(it.freeBytes, 'By')} free, and needs ${formatMetricValue(it.neededBytes, 'By')}`,
  'left-stale': (it: Why & Services) => t`old code keeps running in ${it.services.join(', ')}: ${it.why}`,
  'restart-unsafe': () =>
    t`a restart could end sessions, jobs, containers, the network or dependent services, so this waits for a reboot`,
  'restart-not-opted-in': () => t`the policy allows no restart (patching.restartServices, patching.ignoreServices)`,
  'restart-forbidden': () =>
    t`the host allows no restart (packages.restartServices, packages.neverRestart, needrestart’s configuration, or a masked or removed unit)`,
  'restart-not-in-actions': () => t`the unit’s actions do not include restart`,
  'restart-not-done': () => t`no restart was possible during the rollout; restart by hand`,
  'outside-services': () => t`no restart of a service renews these programs`,
  'not-started-at-boot': (it: Services) => t`not enabled, so not started after a reboot: ${it.services.join(', ')}`,
  'services-not-reported': () =>
    t`the forced command is too old to report inhibitors and unlisted services; run homeostat hosts setup again`,
  'rollout-left-undone': (it: { hosts: number }) =>
    t`the rollout is complete, with work left undone (hosts: ${it.hosts})`,
  'patch-versions': listed,
};
