import { setTimeout as sleep } from 'node:timers/promises';
import type { ContainerInspectInfo } from 'dockerode';
import type { EngineActionResponse } from '../../../agent/ports.ts';
import {
  okActionResponse,
  partialActionResponse,
  refusedActionResponse,
} from '../../../model/actions/action-answer.ts';
import { restoresFile } from '../../../model/plans/prepared-steps.ts';
import type { PreparedSetting } from '../../../model/plans/written-repair.ts';
import { holds } from '../../../model/refusals/host-control.ts';
import { minuteMs, secondMs } from '../../../model/time.ts';
import { editablePathOf, type FileEdit, fileAtSide, prepareFileEdit } from '../../shared/written/file-edit.ts';
import { addedSettingsIn } from '../../shared/written/setting-diff.ts';
import { refuseIfContainerTerminating, resumableResponse } from '../action-call.ts';
import { dockerErrorMessage } from '../client.ts';
import { containerInstanceIdOf, containerStateOf, containerWorkloadIdOf, graceMsOf } from '../container.ts';
import { isHealthy } from '../replace/roll.ts';
import { patiently } from '../replace/swap.ts';
import { assertReadable, mountedPlaceOf, readTextFile, resolvedPathOf } from './container-files.ts';
import {
  assertContainerConfined,
  assertHostsOfApplication,
  type DockerPreview,
  type WrittenStepOptions,
} from './step-checks.ts';
import type { TemporaryContainers } from './temporary-containers.ts';
import type { Replicas, SettingCall } from './variable.ts';
import { writeMountedFile, writerFor } from './write-file.ts';

const pollMs = 500;
/** How long a restarted replica may take to become healthy before the next one is restarted. */
const startMsMax = 2 * minuteMs;

type Members = readonly ContainerInspectInfo[];

/**
 * Finds a file and the containers that see it.
 * @throws if the write, or one of those containers, could control the host or the agent
 */
function confinedPlaceOf(options: WrittenStepOptions, members: Members, own: Replicas, path: string) {
  const place = mountedPlaceOf(own[0], path);
  const { mount, hostPath } = place;
  assertContainerConfined(own[0], options, mount.Type === 'bind' ? [mount.Source, hostPath] : []);
  const readers = members.filter(({ Mounts }) => Mounts.some(({ Source }) => Source && holds(Source, hostPath)));
  // One that only sees it among the host's files, as an exporter of metrics does, does not load it.
  const users = readers.filter(({ Mounts }) =>
    Mounts.some(
      ({ Source }) => holds(mount.Source, Source) || (holds(Source, hostPath) && Source.split('/').length > 2),
    ),
  );
  for (const user of users) assertContainerConfined(user, options);
  return { ...place, users };
}

export async function previewDockerFile(
  preview: DockerPreview,
  own: Replicas,
  edit: FileEdit,
  restarts: boolean,
): Promise<PreparedSetting> {
  const [container] = own;
  assertReadable(container);
  const path = editablePathOf(await resolvedPathOf(preview, container, editablePathOf(edit.path)));
  const { mount, below, hostPath, users } = confinedPlaceOf(preview, preview.members, own, path);
  const { text } = await readTextFile(preview, container, path);
  const { line, ...prepared } = prepareFileEdit({ ...edit, path }, text, preview.changes?.textsOf(hostPath));
  if (!restoresFile(edit)) await assertHostsOfApplication(preview, addedSettingsIn(prepared.diff), text);
  await writerFor(preview, container, preview.members);
  const owner = mount.Type === 'bind' ? hostPath : `volume ${mount.Name?.replace(/^([\da-f]{12})[\da-f]{52}$/, '$1')}`;
  return {
    ...prepared,
    container: null,
    applies: restarts ? 'restart' : 'nothing',
    workloadIds: [...new Set([container, ...users].map(containerWorkloadIdOf))],
    discards: [],
    source: { owner, field: mount.Type === 'bind' ? `line ${line}` : `${below.slice(1)}:${line}`, reverts: 'never' },
  };
}

/** The replicas that have not started since the file was written. A tar archive has its time in whole seconds. */
const outdatedAmong = (own: Members, writtenAtMs: number): Members =>
  own.filter(({ State }) => Date.parse(State.StartedAt) < writtenAtMs + secondMs);

async function fileOf(call: SettingCall, [container]: Replicas, edit: FileEdit, { changes }: WrittenStepOptions) {
  const { setting, restore } = call.spec.params;
  assertReadable(container);
  const file = await readTextFile(call, container, edit.path);
  const known = changes?.textsOf(mountedPlaceOf(container, edit.path).hostPath);
  return { ...file, wanted: fileAtSide(file.text, edit, setting.revision, restore, known) };
}

export async function changeDockerFile(
  call: SettingCall,
  members: Members,
  own: Replicas,
  edit: FileEdit,
  options: WrittenStepOptions & { readonly temporaries: TemporaryContainers },
): Promise<EngineActionResponse> {
  const { mount, below } = confinedPlaceOf(options, members, own, edit.path);
  const { text, wanted, writtenAtMs } = await fileOf(call, own, edit, options);
  if (wanted === null) return refusedActionResponse(`${edit.path} has been changed since this setting was prepared`);
  const restarts = call.spec.params.setting.applies === 'restart';
  const refusal = restarts ? refuseIfContainerTerminating(call, own) : null;
  if (refusal !== null) return refusal;
  await call.preflight?.stopBeforeWrite();
  if (wanted !== text) {
    if ((await resolvedPathOf(call, own[0], edit.path)) !== edit.path)
      return refusedActionResponse(`${edit.path} has become a link`);
    const write = { writer: await writerFor(call, own[0], members), mount, below, old: text, next: wanted };
    options.changes?.noteOwnFile(wanted, Date.now());
    const why = await writeMountedFile(call, options.temporaries, write).then(
      (run) => (run.end === 'exited' ? (run.lines[0] ?? `exit code ${run.code}`) : run.why),
      (error) => dockerErrorMessage(error),
    );
    const now = await readTextFile({ ...call, signal: patiently().abortSignal }, own[0], edit.path);
    if (now.text === text) return refusedActionResponse(`${edit.path} could not be written: ${why}`);
    if (now.text !== wanted) return partialActionResponse(`${edit.path} is neither as before nor as wanted: ${why}`);
  }
  const written = `${edit.path} is ${call.spec.params.restore === 'after' ? 'edited' : 'restored'}`;
  if (!restarts) return okActionResponse(written);
  const failure = await restartInTurn(call, wanted === text ? outdatedAmong(own, writtenAtMs) : own);
  return failure
    ? partialActionResponse(`${written}; ${failure}`)
    : okActionResponse(`${written}, and loaded by a restart`);
}

/** Restarts the unhealthy replicas first, and no healthy one after one that did not come back. Returns why it stopped. */
async function restartInTurn(
  { docker, lifecycles, whyNotWrite }: SettingCall,
  replicas: Members,
): Promise<string | null> {
  let previous: ContainerInspectInfo | undefined;
  for (const replica of replicas.toSorted((a, b) => Number(isHealthy(a)) - Number(isHealthy(b)))) {
    if (previous && isHealthy(replica) && !isHealthy(await started(docker, previous)))
      return `${containerInstanceIdOf(previous)} is not healthy after its restart, so the others were not restarted`;
    const refusal = whyNotWrite?.(true);
    if (refusal) return refusal;
    const graceMs = graceMsOf(replica);
    const restart = () =>
      docker.getContainer(replica.Id).restart({ t: Math.ceil(graceMs / secondMs), ...patiently(graceMs) });
    const error = await lifecycles.whileRestarting(replica, restart).then(() => null, dockerErrorMessage);
    if (error !== null) return `${containerInstanceIdOf(replica)} was not restarted: ${error}`;
    previous = replica;
  }
  return null;
}

async function started(docker: SettingCall['docker'], { Id }: ContainerInspectInfo): Promise<ContainerInspectInfo> {
  const untilMs = Date.now() + startMsMax;
  // A program that rejects its configuration exits within moments.
  for (await sleep(2 * secondMs); ; await sleep(pollMs)) {
    const found = await docker.getContainer(Id).inspect(patiently());
    if (containerStateOf(found) !== 'starting' || found.State.Restarting || Date.now() > untilMs) return found;
  }
}

export async function readBackDockerFile(
  call: SettingCall,
  own: Replicas,
  edit: FileEdit,
  options: WrittenStepOptions,
): Promise<EngineActionResponse> {
  const { text, wanted, writtenAtMs } = await fileOf(call, own, edit, options);
  if (wanted === null) return partialActionResponse(`${edit.path} is neither as before nor as wanted`);
  if (wanted !== text) return refusedActionResponse(`${edit.path} was not written`);
  const left = call.spec.params.setting.applies === 'restart' ? outdatedAmong(own, writtenAtMs - secondMs) : [];
  return left.length === 0
    ? okActionResponse(`${edit.path} is as wanted`)
    : resumableResponse(`${edit.path} is as wanted, and not loaded by ${left.map(containerInstanceIdOf).join(', ')}`);
}
