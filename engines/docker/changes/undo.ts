import type { ContainerInspectInfo } from 'dockerode';
import type { EngineActionResponse } from '../../../agent/ports.ts';
import {
  okActionResponse,
  partialActionResponse,
  refusedActionResponse,
} from '../../../model/actions/action-answer.ts';
import type { ActionSpec } from '../../../model/actions.ts';
import { isSameEntity } from '../../../model/entity.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import {
  type DockerActionCall,
  hasTimeForContainer,
  isEngineActionResponse,
  readMembers,
  resumableResponse,
} from '../action-call.ts';
import { containerInstanceIdOf, containerWorkloadIdOf } from '../container.ts';
import { putContainers, requireVolumes } from '../replace/put-container.ts';
import { rollContainers } from '../replace/roll.ts';
import { updateLimits } from '../resources.ts';
import { scaleDockerWorkload } from '../scale.ts';
import type { DockerChangeHistory } from './change-history.ts';
import {
  entityOfDockerChange,
  isUndoneByReplacing,
  type RecordedDockerChange,
  whyDockerChangeStays,
} from './recorded.ts';
import { earlierSelfOf, withEarlierSettings } from './restore.ts';
import type { HostSize } from './setting-table.ts';
import { isAtSide } from './settings.ts';

type UndoCall = DockerActionCall<Extract<ActionSpec, { name: 'change.revert' }>>;

interface Subject {
  readonly entry: RecordedDockerChange;
  readonly host: HostSize;
  readonly members: readonly ContainerInspectInfo[];
  /** The workload's containers, oldest first. */
  readonly own: readonly ContainerInspectInfo[];
  /** How many of them are back, and how many must be. */
  readonly done: number;
  readonly wanted: number;
}

async function subjectOf(
  call: UndoCall,
  history: DockerChangeHistory | undefined,
): Promise<Subject | EngineActionResponse> {
  const { changeId, scope, restore } = call.spec.params;
  const entry = scope && history?.find(changeId);
  if (!history || !entry || !isSameEntity(entityOfDockerChange(entry), call.spec.target))
    return refusedActionResponse(`no change ${changeId} of ${call.spec.target.id} is on record`);
  const whyNot = whyDockerChangeStays(entry, history.mayRecreate);
  if (whyNot) return refusedActionResponse(`change ${changeId} cannot be undone: ${renderStatement(whyNot)}`);
  const { host } = history;
  const members = await readMembers(call);
  const own = members.filter((container) => containerWorkloadIdOf(container) === entry.workloadId);
  if (entry.kind === 'count') {
    if (restore === 'after') return refusedActionResponse('the agent does not remove containers that it has restored');
    const [before, after] = [Number(entry.edits[0]?.before), Number(entry.edits[0]?.after)];
    return { entry, host, members, own, done: own.length - after, wanted: before - after };
  }
  const done = own.filter((container) => isAtSide(container, entry.edits, restore, host)).length;
  return { entry, host, members, own, done, wanted: Math.max(1, own.length) };
}

/** Gives a workload the settings, limits or containers that it had before a recorded change (docs/adr/0055). */
export async function undoDockerChange(
  call: UndoCall,
  history: DockerChangeHistory | undefined,
): Promise<EngineActionResponse> {
  const subject = await subjectOf(call, history);
  if (isEngineActionResponse(subject)) return subject;
  const { entry, host, members, own, done, wanted } = subject;
  if (isOverwritten(subject)) return refusedActionResponse(`${entry.workloadId} has changed since change ${entry.id}`);
  const { restore } = call.spec.params;
  const changed = own.filter((container) => entry.kind !== 'count' && isAtSide(container, entry.edits, 'after', host));
  if (!call.preflight) history?.noteUndo(entry, Date.now(), changed);
  if (done === wanted) return okActionResponse(`${entry.workloadId} is as ${restore} change ${entry.id}`);
  if (entry.verb === 'deleted') return recreateWorkload(call, subject);
  const target = { kind: 'workload', id: entry.workloadId } as const;
  if (entry.kind === 'count') {
    const params = { to: Number(entry.edits[0]?.before) };
    return scaleDockerWorkload({ ...call, generation: null, spec: { name: 'workload.scale', target, params } });
  }
  const isDone = (container: ContainerInspectInfo) => isAtSide(container, entry.edits, restore, host);
  const paths = entry.edits.map(({ path }) => path);
  const settingsFor = (present: ContainerInspectInfo) => {
    const earlier = earlierSelfOf(present, restore === 'before' ? entry.earlier : (entry.later ?? []));
    if (earlier === undefined)
      throw new Error(`no earlier settings are recorded for ${containerInstanceIdOf(present)}`);
    return withEarlierSettings(present, earlier, paths, host);
  };
  if (isUndoneByReplacing(entry, history?.mayRecreate === true)) {
    const coversGuest = (guest: ContainerInspectInfo) =>
      entry.guestIds?.includes(containerWorkloadIdOf(guest)) === true;
    return rollContainers(call, {
      goal: `the settings ${restore} ${entry.id}`,
      members,
      own,
      isDone,
      settingsFor,
      coversGuest,
      mayHoldData: true,
    });
  }
  const outdated = own.filter((container) => !isDone(container));
  const failure = await updateLimits(call, outdated, (container) => settingsFor(container).HostConfig);
  return failure ?? okActionResponse(`${entry.workloadId} has its earlier limits`);
}

export async function readBackDockerUndo(
  call: UndoCall,
  history: DockerChangeHistory | undefined,
): Promise<EngineActionResponse> {
  const subject = await subjectOf(call, history);
  if (isEngineActionResponse(subject)) return subject;
  const { entry, done, wanted } = subject;
  const detail = `${done} of ${wanted} containers of ${entry.workloadId} are as ${call.spec.params.restore} change ${entry.id}`;
  if (done === wanted || (call.isCanary && done > 0)) return okActionResponse(detail);
  if (done <= 0) return refusedActionResponse(detail);
  return isOverwritten(subject) ? partialActionResponse(detail) : resumableResponse(detail);
}

/** Whether somebody else has written what the change wrote. */
function isOverwritten({ entry, host, own, done, wanted }: Subject): boolean {
  if (entry.kind === 'count')
    return done < 0 || done > wanted || (done > 0 && done < wanted && entry.triedAtMs === undefined);
  const isAt = (container: ContainerInspectInfo, side: 'before' | 'after') =>
    isAtSide(container, entry.edits, side, host);
  return own.length === 0 || own.some((container) => !isAt(container, 'before') && !isAt(container, 'after'));
}

async function recreateWorkload(call: UndoCall, { entry, own, wanted }: Subject): Promise<EngineActionResponse> {
  const missing = entry.earlier
    .slice(-wanted)
    .filter((was) => own.every((is) => containerInstanceIdOf(is) !== containerInstanceIdOf(was)));
  await requireVolumes(
    call,
    missing.flatMap(({ Mounts }) => Mounts),
  );
  for (const [done, settings] of missing.entries()) {
    if (done > 0 && !hasTimeForContainer(call)) return resumableResponse(`recreated ${done} of ${missing.length}`);
    const { end, detail } = await putContainers(call, [{ settings, sibling: own.at(-1) }]);
    if (end !== 'finished') return partialActionResponse(detail);
  }
  return okActionResponse(`recreated ${missing.map(containerInstanceIdOf).join(', ')}`);
}
