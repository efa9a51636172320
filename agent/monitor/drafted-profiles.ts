import { isUnconfirmed, type Profile } from '../../config/profile.ts';
import { matchesAny, recognize } from '../../config/profile-recognition.ts';
import { idNamed } from '../../model/cluster/entity-alias.ts';
import { infrastructureName } from '../../model/cluster/infrastructure.ts';
import type { EntityRef } from '../../model/entity.ts';
import { phrase } from '../../model/messages/language.ts';
import { type Statement, templated } from '../../model/statement.ts';
import type { Sli } from '../../model/telemetry/sli.ts';
import { indexInventory } from './inventory-index.ts';
import { instancesWithProfiles } from './match-members.ts';
import type { Monitor } from './monitor.ts';
import { applicationOf } from './slis/applications.ts';

const defines = ({ requests, calls, metrics }: Profile, name: string): boolean =>
  [requests ?? [], calls].flat().some(({ counters }) => matchesAny(counters, name)) ||
  metrics.some(({ from }) => from === name);

export const unconfirmedDrafts = ({ programs }: Monitor): Profile[] => programs.profiles.filter(isUnconfirmed);

const countsWork = ({ requests, calls, metrics }: Profile): boolean =>
  requests !== undefined || calls.length + metrics.length > 0;

/** The workloads that run a draft's program, or whose work it counts. One that no engine runs is undefined. */
const workloadsOf = (monitor: Monitor, profile: Profile): (string | undefined)[] => [
  ...(profile.draft?.workloads ?? []).map((name) => idNamed([monitor.engineInventory ?? {}], 'workload', name)),
  ...monitor.work.list().flatMap((sli) => (sli.draft === profile.name ? sli.workloadId : [])),
  ...instancesWithProfiles(monitor).flatMap((own) =>
    recognize([profile], own.profile).map(() => own.instance.workloadId),
  ),
];

/**
 * A sample does not say which profile mapped it, so a draft is taken to measure every application that runs its program.
 * That of an exporter, or of a workload that no engine runs, may measure any.
 * @param reach `directly` leaves out the other workloads of those applications
 */
function mayMeasure(monitor: Monitor, profile: Profile, workloadId: string, reach?: 'directly'): boolean {
  const isNear = (id: string) =>
    reach ? id === workloadId : applicationOf(monitor, id) === applicationOf(monitor, workloadId);
  return workloadsOf(monitor, profile).some((id) => id === undefined || infrastructureName.test(id) || isNear(id));
}

/** Whether an SLI may exist only through these drafts. `init` suggests SLOs from a draft too, for what that measures. */
export const mayBeCountedBy = (monitor: Monitor, drafts: readonly Profile[], sli: Sli): boolean =>
  drafts.some((draft) =>
    sli.source === 'slo'
      ? countsWork(draft) && mayMeasure(monitor, draft, sli.workloadId, 'directly')
      : sli.draft === draft.name,
  );

/** Why these drafts keep the measurements of the targets from proving a fault. For a node or the like, any draft counts. */
export function whyMeasuresUnconfirmed(
  monitor: Monitor,
  targets: readonly EntityRef[],
  drafts: readonly Profile[],
  reach?: 'directly',
): Statement | undefined {
  const isMeasuredBy = (profile: Profile, { kind, id }: EntityRef) => {
    const instance = kind === 'instance' && monitor.inventory && indexInventory(monitor.inventory).instances.get(id);
    return instance
      ? mayMeasure(monitor, profile, instance.workloadId, reach)
      : kind !== 'workload' || mayMeasure(monitor, profile, id, reach);
  };
  const found = drafts.find((profile) => targets.some((target) => isMeasuredBy(profile, target)));
  return found && templated(phrase('a model drafted the profile {0}; accept it with homeostat review'), found.name);
}

/**
 * Whether only a model's draft may be what counts a workload's requests. That does not identify its protocol.
 * @param hasSamples whether samples show them, which an unconfirmed draft never maps
 */
export function areRequestsDrafted(monitor: Monitor, id: string, hasSamples: boolean): boolean {
  const drafts = monitor.programs.profiles.filter(
    (own) => own.draft?.model && (own.requests || own.calls.length > 0) && mayMeasure(monitor, own, id),
  );
  const isIndependent = (sli: Sli) =>
    sli.workloadId === id && sli.unit !== 'jobs' && sli.isTrusted && !mayBeCountedBy(monitor, drafts, sli);
  return drafts.some((own) => !(hasSamples && isUnconfirmed(own))) && !monitor.work.list().some(isIndependent);
}

export const isCountedByDraft = ({ programs }: Monitor, name: string): boolean =>
  programs.profiles.some((profile) => profile.draft && defines(profile, name));
