import { actionDoes } from '../../../model/actions.ts';
import { phrase } from '../../../model/messages/language.ts';
import { aftermathMs } from '../../analyze/diagnose/rank-changes.ts';
import { gracefulExitCodes } from '../../knowledge/exits.ts';
import type { ActionHistoryEntry } from '../../knowledge/track-record.ts';
import { stoppedWithEngine } from '../stopped-with-engine.ts';
import { met, ofEachInstance, unmet, unobserved } from './evidence-case.ts';

/** Docker gives this code to the containers that it finds dead when it starts, as after a loss of power. */
const lostWithHostCode = 255;

export const hasCrashed = ofEachInstance((instance, given) => {
  const { id, stoppedBy, startedAtMs, exits } = instance;
  const exit = exits.at(-1);
  const wasStopped = unmet(phrase('{0} did not crash: it was stopped or exited normally'), id);
  if (stoppedBy === 'operator') return wasStopped;
  if (exit === undefined) {
    if (stoppedBy === 'failure') return met(phrase('the engine reports that {0} has failed'), id);
    return startedAtMs === null
      ? unmet(phrase('{0} has never run'), id)
      : unobserved(phrase('the engine does not report how {0} ended, so somebody may have stopped it'), id);
  }
  if (exit.reason === 'out-of-memory' && !exit.wasRequested)
    return met(phrase('{0} was killed at its memory limit'), id);
  if (exit.wasRequested || (gracefulExitCodes.has(exit.code) && stoppedBy !== 'failure')) return wasStopped;
  // Only the engine's events tell a crash from a stop that ended in a kill or an error, and they are not kept.
  const isUnseen = exit.atMs < (given.monitor.beganAtMs ?? 0) && stoppedBy !== 'failure';
  if (isUnseen && exit.code !== lostWithHostCode && !stoppedWithEngine(instance, given.topology))
    return unobserved(phrase('{0} ended before the agent began to watch, so somebody may have stopped it'), id);
  return met(phrase('{0} exited with code {1}'), id, exit.code ?? '?');
});

export const isUntouched = ofEachInstance(({ id, workloadId, nodeId, startedAtMs, exits }, { facts }) => {
  const endedAtMs = exits.at(-1)?.atMs ?? facts.causeSinceMs;
  const explainsStop = ({ by, did, name, atMs, outcome }: ActionHistoryEntry): boolean => {
    const isInLastRun = atMs >= (startedAtMs ?? 0);
    if (by === 'person')
      return (
        atMs >= endedAtMs - aftermathMs ||
        (isInLastRun && did?.code === 'changed-by-person' && did.values.did === 'stop')
      );
    const isUnfinished = outcome === null || (outcome === 'error' && isInLastRun);
    return (
      (isInLastRun && actionDoes(name, 'instance', 'stops')) ||
      (isUnfinished && actionDoes(name, 'workload', 'changes-spec', 'scales'))
    );
  };
  const last = facts.history.findLast(
    (entry) => [id, workloadId, nodeId].includes(entry.target.id) && explainsStop(entry),
  );
  if (last === undefined) return met(phrase('the journal holds no recent change or unfinished plan for {0}'), id);
  return last.did
    ? { holds: false, why: last.did }
    : unmet(phrase('{0} has stopped or changed {1}'), `${last.decisionId}`, id);
});
