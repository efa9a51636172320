import type { ContainerInspectInfo } from 'dockerode';
import type { EngineActionResponse } from '../../../agent/ports.ts';
import { okActionResponse, refusedActionResponse } from '../../../model/actions/action-answer.ts';
import type { ActionSpec } from '../../../model/actions.ts';
import { isSameEntity } from '../../../model/entity.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import { type DockerActionCall, isEngineActionResponse, readMembers, sendDockerMutation } from '../action-call.ts';
import { containerInstanceIdOf, containerWorkloadIdOf } from '../container.ts';
import { nullIfNotFound } from '../inventory.ts';
import { recreateContainer, replaceContainers } from '../rollback.ts';
import { scaleDockerWorkload } from '../scale.ts';
import type { DockerChangeHistory } from './change-history.ts';
import { entityOfDockerChange, type RecordedDockerChange, whyDockerChangeStays } from './recorded.ts';
import { diffSettings, type HostSize, isAtSide, type KeptContainer, withSettingsOf } from './settings.ts';

type UndoCall = DockerActionCall<Extract<ActionSpec, { name: 'change.revert' }>>;

interface Subject {
  readonly entry: RecordedDockerChange;
  readonly host: HostSize;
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
  const { changeId, scope } = call.spec.params;
  const entry = scope && history?.find(changeId);
  if (!history || !entry || !isSameEntity(entityOfDockerChange(entry), call.spec.target))
    return refusedActionResponse(`no change ${changeId} of ${call.spec.target.id} is on record`);
  const whyNot = whyDockerChangeStays(entry, history.mayRecreate);
  if (whyNot) return refusedActionResponse(`change ${changeId} cannot be undone: ${renderStatement(whyNot)}`);
  const { host } = history;
  const own = (await readMembers(call)).filter((container) => containerWorkloadIdOf(container) === entry.workloadId);
  if (entry.kind === 'count') {
    const [before, after] = [Number(entry.edits[0]?.before), Number(entry.edits[0]?.after)];
    return { entry, host, own, done: own.length - after, wanted: before - after };
  }
  const done = own.filter((container) => isAtSide(container, entry.edits, 'before', host)).length;
  return { entry, host, own, done, wanted: Math.max(1, own.length) };
}

/** Gives a workload the settings, limits or containers that it had before a recorded change (docs/adr/0055). */
export async function undoDockerChange(
  call: UndoCall,
  history: DockerChangeHistory | undefined,
): Promise<EngineActionResponse> {
  const subject = await subjectOf(call, history);
  if (isEngineActionResponse(subject)) return subject;
  const { entry, host, own, done, wanted } = subject;
  if (isOverwritten(subject)) return refusedActionResponse(`${entry.workloadId} has changed since change ${entry.id}`);
  if (!call.preflight) history?.noteUndo(entry, Date.now());
  if (done === wanted) return okActionResponse(`${entry.workloadId} is as before change ${entry.id}`);
  if (entry.verb === 'deleted') return recreateWorkload(call, subject);
  const target = { kind: 'workload', id: entry.workloadId } as const;
  if (entry.kind === 'count') {
    const params = { to: Number(entry.edits[0]?.before) };
    return scaleDockerWorkload({ ...call, generation: null, spec: { name: 'workload.scale', target, params } });
  }
  const isDone = (container: ContainerInspectInfo) => isAtSide(container, entry.edits, 'before', host);
  const templateOf = (container: ContainerInspectInfo) => templateFor(container, subject);
  if (entry.kind === 'settings')
    return replaceContainers(call, own, { goal: `the settings before ${entry.id}`, isDone, templateOf });
  for (const container of own.filter((other) => !isDone(other))) {
    const limits = limitsOf(templateOf(container) ?? container, container, host);
    await sendDockerMutation(call, () =>
      call.docker.getContainer(container.Id).update({ ...limits, abortSignal: call.signal }),
    );
  }
  return okActionResponse(`${entry.workloadId} has its earlier limits`);
}

export async function readBackDockerUndo(
  call: UndoCall,
  history: DockerChangeHistory | undefined,
): Promise<EngineActionResponse> {
  const subject = await subjectOf(call, history);
  if (isEngineActionResponse(subject)) return subject;
  const { entry, done, wanted } = subject;
  const detail = `${done} of ${wanted} containers of ${entry.workloadId} are as before change ${entry.id}`;
  if (done === wanted) return okActionResponse(detail);
  return done <= 0 || isOverwritten(subject)
    ? refusedActionResponse(detail)
    : { status: 'partial', detail, resumable: true };
}

/** Whether somebody else has written what the change wrote. */
function isOverwritten({ entry, host, own, done, wanted }: Subject): boolean {
  if (entry.kind === 'count')
    return done < 0 || done > wanted || (done > 0 && done < wanted && entry.triedAtMs === undefined);
  const isAt = (container: ContainerInspectInfo, side: 'before' | 'after') =>
    isAtSide(container, entry.edits, side, host);
  return own.length === 0 || own.some((container) => !isAt(container, 'before') && !isAt(container, 'after'));
}

/** The container as it was before the change, with whatever else has been changed in it since. */
function templateFor(current: ContainerInspectInfo, { entry, host }: Subject): KeptContainer | undefined {
  const earlier =
    entry.earlier.find((other) => containerInstanceIdOf(other) === containerInstanceIdOf(current)) ?? entry.earlier[0];
  if (earlier === undefined) return undefined;
  const since = diffSettings(earlier, current, host).filter(({ path }) =>
    entry.edits.every((edit) => edit.path !== path),
  );
  return withSettingsOf(
    earlier,
    current,
    since.map(({ path }) => path),
  );
}

/** To the engine, 0 means "leave as it is", so a limit is removed by setting it to the host's whole size. */
function limitsOf({ HostConfig: wanted }: KeptContainer, { HostConfig: current }: KeptContainer, host: HostSize) {
  const cpu = current.CpuQuota
    ? { CpuQuota: wanted.CpuQuota || -1, CpuPeriod: wanted.CpuPeriod }
    : { NanoCpus: wanted.NanoCpus || (current.NanoCpus ? host.cpuCores * 1e9 : 0) };
  // With cgroups v1, the runtime fails to raise a limit past the present bound on swap if that is lifted with -1.
  const Memory = wanted.Memory || host.memoryBytes;
  const memory = { Memory, MemorySwap: (wanted.Memory && wanted.MemorySwap) || 2 * Memory };
  return {
    ...cpu,
    ...(wanted.Memory !== current.Memory && memory),
    ...(wanted.PidsLimit !== current.PidsLimit && { PidsLimit: wanted.PidsLimit || -1 }),
  };
}

async function recreateWorkload(call: UndoCall, { entry, own, wanted }: Subject): Promise<EngineActionResponse> {
  const missing = entry.earlier
    .slice(-wanted)
    .filter((was) => own.every((is) => containerInstanceIdOf(is) !== containerInstanceIdOf(was)));
  // The engine would create an empty volume in place of a deleted one.
  for (const { Name = '' } of missing.flatMap(({ Mounts }) => Mounts.filter(({ Type }) => Type === 'volume')))
    if ((await call.docker.getVolume(Name).inspect().catch(nullIfNotFound)) === null)
      return refusedActionResponse(
        `the volume ${Name} of ${entry.workloadId} was deleted; restore its data, and deploy it yourself`,
      );
  for (const container of missing) await recreateContainer(call, container, container, wanted);
  return okActionResponse(`recreated ${missing.map(containerInstanceIdOf).join(', ')}`);
}
