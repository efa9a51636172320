import { t, term } from '../model/messages/language.ts';
import { patchUrgencies } from '../model/patching/patch.ts';
import type { RolloutHostState, RolloutState } from '../model/patching/rollout.ts';
import { countedText, dateText, formatTimeOfDay, timeZone } from '../model/text.ts';
import type { RolloutHostView, RolloutView } from './rollout.ts';

/** The colour category of a patch rollout's state, or of a host's state in it. */

export type RolloutTone = 'waiting' | 'acting' | 'good' | 'bad';

const tones: Readonly<Record<RolloutHostState | RolloutState, RolloutTone>> = {
  planned: 'waiting',
  'waiting-approval': 'waiting',
  paused: 'waiting',
  pending: 'waiting',
  skipped: 'waiting',
  aborted: 'waiting',
  superseded: 'waiting',
  running: 'acting',
  aborting: 'acting',
  patching: 'acting',
  soaking: 'acting',
  succeeded: 'good',
  patched: 'good',
  'rolling-back': 'bad',
  'rolled-back': 'bad',
  stopped: 'bad',
  failed: 'bad',
  unverified: 'bad',
  lost: 'bad',
};

export const rolloutToneOf = (state: RolloutHostState | RolloutState): RolloutTone => tones[state];

/**
 * Maximum number of names in a list, and of distinct updates in an approval request. `homeostat patch status` shows
 * all.
 */
const namesMax = 8;

function shortList(names: readonly string[], max = namesMax): string {
  const shown = names.slice(0, max).join(', ');
  return names.length > max ? t`${shown} and ${names.length - max} more` : shown;
}

const minuteText = (atMs: number) => formatTimeOfDay(atMs).slice(0, 5);
/** Formats a time with its date, since a rollout is planned days ahead. */
export const rolloutTimeText = (atMs: number) => `${dateText(atMs)} ${minuteText(atMs)} ${timeZone()}`;

/** Formats a rollout's progress, such as `2 of 6 hosts patched, soaking: 1`. */
export function rolloutProgressText({ counts, hosts }: RolloutView): string {
  const others = Object.entries(counts).filter(([state]) => state !== 'patched' && state !== 'pending');
  return [
    t`${counts.patched ?? 0} of ${hosts.length} hosts patched`,
    ...others.map(([state, count]) => `${term(state)}: ${count}`),
  ].join(', ');
}

/** Lines that describe the rollout's status, its start time and any suspected or blocked updates. */
export function rolloutStatusLines(rollout: RolloutView): string[] {
  const { state, why, startAtMs, timing } = rollout;
  const isWaiting = ['planned', 'waiting-approval', 'paused'].includes(state);
  return [
    why,
    ...(isWaiting && startAtMs !== null ? [t`Start: ${rolloutTimeText(startAtMs)} (${timing})`] : []),
    ...suspectOrBlockedUpdateLines(rollout),
    ...(state === 'succeeded' ? undoneLines(undoneOf(rollout)).slice(0, 3) : []),
  ];
}

type Undone = { readonly host: string; readonly why: string };

/** What is left undone on the hosts that are patched, or still will be. */
export function undoneOf({ hosts, endedAtMs }: RolloutView): Undone[] {
  return hosts
    .filter(({ state }) => state === 'patched' || state === 'unverified' || (endedAtMs === null && state !== 'skipped'))
    .flatMap(({ host, undone = [] }) => undone.map((why) => ({ host, why })));
}

const byReason = (all: readonly Undone[], max: number) =>
  [...Map.groupBy(all, ({ why }) => why)].map(([why, same]) => ({
    why,
    hosts: shortList(
      same.map(({ host }) => host),
      max,
    ),
  }));

export const undoneLines = (all: readonly Undone[], max = namesMax): string[] =>
  byReason(all, max).map(({ hosts, why }) => t`Left undone on ${hosts}: ${why}`);

/** Adds the host's reboot to a text about its updates. */
export function withRebootText(changes: string, { updates, reboots, reboot }: RolloutHostView): string {
  if (updates.length === 0) return t`reboot`;
  return reboots ? t`${changes}, reboot` : reboot === 'if-due' ? t`${changes}, reboot if due` : changes;
}

export function suspectOrBlockedUpdateLines({ suspectOf, badVersions }: RolloutView): string[] {
  return [
    ...(suspectOf === undefined
      ? []
      : [t`This tests one of the updates that ${suspectOf} rolled back, to find the harmful one`]),
    ...(badVersions.length === 0 ? [] : [t`Blocked after an earlier failure: ${shortList(badVersions)}`]),
  ];
}

export const rolloutWaveText = (wave: number): string => (wave === 0 ? t`canary` : t`wave ${wave}`);

/** Formats a host's updates: `openssl 3.0.1 -> 3.0.2`, or `linux, openssl and 2 more, reboot` for several. */
export function hostUpdatesText(host: RolloutHostView): string {
  const { updates } = host;
  const names = mostUrgentFirst(updates).map((one) => one.package);
  const changes = updates.length === 1 ? changeText(updates[0]!) : shortList(names, 2);
  return withRebootText(changes, host);
}

/** Detail to show next to a host's state; empty if there is none. */
export function rolloutHostDetail({ state, soakEndsAtMs, why, sinceMs, decisionIds }: RolloutHostView): string {
  if (soakEndsAtMs !== null) return t`until ${minuteText(soakEndsAtMs)}`;
  if (state === 'patched') return minuteText(sinceMs);
  return (state === 'patching' ? decisionIds.at(-1) : why) ?? '';
}

/** Selects up to `max` hosts, preferring failed, then active, then waiting ones. The result is in rollout order. */
export function rolloutHostsToShow({ hosts }: RolloutView, max: number): RolloutHostView[] {
  const interest = ({ state }: RolloutHostView) => ['bad', 'acting', 'waiting', 'good'].indexOf(rolloutToneOf(state));
  const shown = new Set(hosts.toSorted((a, b) => interest(a) - interest(b)).slice(0, max));
  return hosts.filter((host) => shown.has(host));
}

/** Summary for a chat message: the progress, and a few hosts that have failed or are being patched. */
export function rolloutChatLines(rollout: RolloutView): string[] {
  const busy = rolloutHostsToShow(rollout, 3).filter(({ state }) => ['bad', 'acting'].includes(rolloutToneOf(state)));
  return [
    `${t`Patch rollout ${rollout.id}`} ${term(rollout.state)}: ${rolloutProgressText(rollout)}`,
    ...rolloutStatusLines(rollout),
    ...busy.map(
      (one) =>
        `${one.host} (${rolloutWaveText(one.wave)}): ${[term(one.state), rolloutHostDetail(one)].filter(Boolean).join(', ')}`,
    ),
  ];
}

/** A one-line summary of a patch rollout for its approval request, such as `patch 6 hosts`. */
export const rolloutApprovalSummary = ({ id, hosts }: RolloutView): string =>
  hosts.every(({ updates }) => updates.length === 0)
    ? t`reboot ${countedText(hosts.length, 'host')} (${id})`
    : t`patch ${countedText(hosts.length, 'host')} (${id})`;

export interface RolloutFact {
  readonly label: string;
  readonly lines: readonly string[];
}

/**
 * The details of a patch rollout that its approver sees: versions, host order, reboots and start time.
 * @param max maximum number of hosts or updates in each list
 */
export function rolloutApprovalFacts(rollout: RolloutView, max = namesMax): RolloutFact[] {
  const { hosts, startAtMs, timing } = rollout;
  const named = ({ host, isLeader }: RolloutHostView) => (isLeader ? t`${host} (leader)` : host);
  const waves = [...Map.groupBy(hosts, ({ wave }) => wave)];
  const rebooted = hosts.filter(({ reboots }) => reboots).length;
  const ifDue = hosts.filter(({ reboot }) => reboot === 'if-due').length;
  const reboots = [
    ...(rebooted > 0 ? [countedText(rebooted, 'host')] : []),
    ...(ifDue > 0 ? [t`${countedText(ifDue, 'host')}, if the update asks for it`] : []),
  ];
  const undone = byReason(undoneOf(rollout), max).map((one) => `${one.hosts}: ${one.why}`);
  const withoutRollback = noRollbackLines(hosts, max);
  return [
    { label: t`Versions`, lines: versionLines(hosts, max) },
    {
      label: t`Order`,
      lines: waves.map(([wave, all]) => `${rolloutWaveText(wave)}: ${shortList(all.map(named), max)}`),
    },
    { label: t`Reboots`, lines: reboots.length === 0 ? [t`none`] : reboots },
    {
      label: t`Other services`,
      lines: hosts.some((one) => one.restartsServices) ? [t`restarted if they run replaced code`] : [],
    },
    {
      label: t`Left undone`,
      lines:
        undone.length > max
          ? [...undone.slice(0, max), t`${undone.length - max} more: homeostat patch status`]
          : undone,
    },
    { label: t`Start`, lines: [startAtMs === null ? timing : `${rolloutTimeText(startAtMs)} (${timing})`] },
    ...(withoutRollback.length === 0 ? [] : [{ label: t`No rollback`, lines: withoutRollback }]),
  ].filter(({ lines }) => lines.length > 0);
}

/** The packages that cannot be rolled back, with one line for the hosts that share them. */
export function noRollbackLines(hosts: readonly RolloutHostView[], max: number): string[] {
  const affected = hosts.filter(({ canRollBack }) => !canRollBack);
  return [...Map.groupBy(affected, ({ irreversible = [] }) => shortList(irreversible, max))].map(([packages, same]) =>
    [
      shortList(
        same.map(({ host }) => host),
        max,
      ),
      packages,
    ]
      .filter(Boolean)
      .join(': '),
  );
}

/** Formats `rolloutApprovalFacts` for a terminal: each label with its lines next to it or below it. */
export function rolloutApprovalTerminalLines(rollout: RolloutView): string[] {
  return rolloutApprovalFacts(rollout).flatMap(({ label, lines }) =>
    lines.length === 1 ? `${label}: ${lines[0]}` : [`${label}:`, ...lines.map((line) => `  ${line}`)],
  );
}

type Update = RolloutHostView['updates'][number];

const changeText = ({ package: name, installed, candidate }: Update) => `${name} ${installed} -> ${candidate}`;

/**
 * Sorts kernel updates first, then by urgency. Kernel updates are why a rollout needs approval, so they must stay
 * visible in a shortened list.
 */
function mostUrgentFirst(updates: readonly Update[]): Update[] {
  const rank = ({ isKernel, urgency }: Update) => (isKernel ? patchUrgencies.length : patchUrgencies.indexOf(urgency));
  return updates.toSorted((a, b) => rank(b) - rank(a));
}

function versionLines(hosts: readonly RolloutHostView[], max: number): string[] {
  const changes = [...Map.groupBy(mostUrgentFirst(hosts.flatMap(({ updates }) => updates)), changeText)];
  const lines = changes.slice(0, max).map(([change, all]) => {
    const { urgency, isKernel } = all[0]!;
    const marks = [
      ...(isKernel ? [t`kernel`] : []),
      ...(urgency === 'none' ? [] : [urgency === 'critical' ? t`known to be exploited` : t`urgency ${term(urgency)}`]),
      countedText(all.length, 'host'),
    ];
    return `${change} (${marks.join(', ')})`;
  });
  const more = changes.length - max;
  return more > 0 ? [...lines, t`${more} more: homeostat patch status`] : lines;
}
