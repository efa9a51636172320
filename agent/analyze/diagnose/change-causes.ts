import type { EntityRef } from '../../../model/entity.ts';
import type { Signal } from '../../../model/signal.ts';
import { stated } from '../../../model/statement.ts';
import { findSeries } from '../../monitor/series-store.ts';
import { ratePerSecond } from '../../monitor/series-window.ts';
import { lacksRoom, sameDefectIn } from './engine-causes.ts';
import { type Clues, type Hypothesis, signalOf, Weighing } from './hypothesis.ts';

// This share of a workload must show the symptom for it to be shared.
const mostOf = 0.5;

/** Causes that a change to a workload brought: a bad version, a wrong setting. */
export function changeCauses(clues: Clues): Hypothesis[] {
  const ids = new Set(
    clues.own.flatMap(({ entity }) => {
      if (entity.kind === 'workload') return [entity.id];
      return entity.kind === 'instance' ? (clues.topology.instances.get(entity.id)?.workloadId ?? []) : [];
    }),
  );
  return [...ids].flatMap((id) => [
    ...(sameDefectIn(clues, id) ? [] : [changed(clues, { kind: 'workload', id }, 'bad-deploy', 'workload.deployed')]),
    changed(clues, { kind: 'workload', id }, 'config-error', 'config.changed'),
  ]);
}

function changed(
  clues: Clues,
  workload: EntityRef,
  kind: 'bad-deploy' | 'config-error',
  event: 'workload.deployed' | 'config.changed',
): Hypothesis {
  const change = signalOf(clues, workload, 'changed', event);
  const errors = sharedErrors(clues, workload, change !== undefined);
  const slower = shared(clues, workload, (s) => s.metric === 'work.duration' && s.kind === 'level-high');
  const growing = shared(clues, workload, (s) => s.kind === 'trend-to-limit' && s.metric === 'memory.usage');
  const dying = shared(clues, workload, (s) => s.kind === 'missing' || s.kind === 'killed-for-memory');
  // A careful rollout stops at the first instance that does not start: one is enough.
  const failsToStart =
    change === undefined ? [] : startFailures(clues, workload).filter((s) => mayFollow(s, change.sinceMs));
  // A new setting is rolled out like a new version; the setting is the narrower explanation.
  const setting = kind === 'bad-deploy' ? signalOf(clues, workload, 'changed', 'config.changed') : undefined;
  // And where only a version was rolled out, that explains the symptoms better than a setting that nobody saw change.
  const isUnseen = kind === 'config-error' && change === undefined;
  const version = isUnseen ? signalOf(clues, workload, 'changed', 'workload.deployed') : undefined;
  const isBlamed = kind === 'bad-deploy' && !lacksRoom(clues, workload.id);
  const stuck = isBlamed ? signalOf(clues, workload, 'rollout-stuck') : undefined;
  const symptoms = errors.length + slower.length + growing.length + dying.length + failsToStart.length;
  const before =
    change !== undefined &&
    [...errors, ...slower, ...growing, ...dying, ...failsToStart].some((symptom) => mayFollow(symptom, change.sinceMs));
  return new Weighing(kind, workload)
    .signal(change, before ? 2.5 : 0.5)
    .signal(errors[0], 2)
    .signal(slower[0], 1)
    .signal(growing[0], 1.5)
    .signal(dying[0], 1)
    .signal(failsToStart[0], 3)
    .signal(stuck, 5.5)
    .signal(setting, -2)
    .signal(version, -1)
    .fact(symptoms === 0 && stuck === undefined, -3, stated('no-symptom', { workload: workload.id }))
    .missing(
      change === undefined,
      stated(kind === 'bad-deploy' ? 'see-deployment' : 'see-configuration', { workload: workload.id }),
    ).hypothesis;
}

// What a change breaks shows soon; what it leaks takes long to be seen.
const showsWithinMs = 600_000;

function mayFollow(symptom: Signal, changedAtMs: number): boolean {
  if (symptom.sinceMs < changedAtMs - 5_000) return false;
  const creeps = symptom.kind === 'trend-to-limit' || symptom.kind === 'killed-for-memory';
  return creeps || symptom.sinceMs <= changedAtMs + showsWithinMs;
}

function startFailures(clues: Clues, workload: EntityRef): Signal[] {
  const { all, topology } = clues;
  const hasRoom = !lacksRoom(clues, workload.id);
  const fails = (s: Signal) => s.kind === 'crash-looping' || (s.kind === 'pending' && hasRoom);
  return all.filter((s) => fails(s) && topology.instances.get(s.entity.id)?.workloadId === workload.id);
}

/** The signals of a symptom that most members of a workload share; none where it is only a few. */
function shared(clues: Clues, workload: EntityRef, matches: (signal: Signal) => boolean): Signal[] {
  const members = clues.topology.instancesOfWorkload.get(workload.id) ?? [];
  const ids = new Set(members.map((member) => member.id));
  const found = clues.all.filter((s) => s.entity.kind === 'instance' && ids.has(s.entity.id) && matches(s));
  const share = new Set(found.map((s) => s.entity.id)).size / Math.max(1, members.length);
  return share >= mostOf ? found : [];
}

const errorsOverMs = 5_000;
/** A replica that fails at this share of the rate of one with a signal has the same symptom. */
const alikeRatio = 0.25;

/**
 * After a change, replicas also count that fail like those with a signal: one that was just replaced or added has no signal
 * until it has enough samples or a baseline.
 */
function sharedErrors(clues: Clues, workload: EntityRef, wasChanged: boolean): Signal[] {
  const isError = (s: Signal) => s.metric === 'work.errors';
  const signalled = shared(clues, workload, isError);
  if (signalled.length > 0 || !wasChanged) return signalled;
  const { series } = clues.monitor;
  const members = clues.topology.instancesOfWorkload.get(workload.id) ?? [];
  const rates = new Map(
    members.map(({ id }) => {
      const found = findSeries(series, { kind: 'instance', id }, 'work.errors');
      const overMs = found === null ? 0 : Math.max(errorsOverMs, 1.5 * series.cadenceMs[found]!);
      return [id, found === null ? 0 : (ratePerSecond(series, found, clues.nowMs, overMs) ?? 0)];
    }),
  );
  const found = clues.all.filter((s) => s.entity.kind === 'instance' && isError(s) && rates.get(s.entity.id));
  const least = alikeRatio * Math.min(...found.map(({ entity }) => rates.get(entity.id)!));
  const failing = [...rates.values()].filter((rate) => rate >= least).length;
  return failing > 1 && failing / members.length >= mostOf ? found : [];
}
