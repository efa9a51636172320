import type { ContainerInspectInfo } from 'dockerode';
import type { EngineActionResponse } from '../../../agent/ports.ts';
import { okActionResponse, refusedActionResponse } from '../../../model/actions/action-answer.ts';
import type { FieldSource } from '../../../model/changes/field-source.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { PreparedSetting, WrittenActionSpec } from '../../../model/plans/written-repair.ts';
import { refusedStep } from '../../shared/written/refused-step.ts';
import { addedSettingsIn } from '../../shared/written/setting-diff.ts';
import { prepareVariableEdit, type VariableEdit, variableValuesOf } from '../../shared/written/variable-edit.ts';
import { type DockerActionCall, resumableResponse } from '../action-call.ts';
import { containerWorkloadIdOf, dockerComposeLabels, otherValueMark, withLabels } from '../container.ts';
import { listWrittenFiles } from '../layer-files.ts';
import { isGuestOf } from '../replace/peers.ts';
import { rollContainers } from '../replace/roll.ts';
import { composeSourceOf } from '../sources.ts';
import { variableOf } from './container-files.ts';
import { assertHostsOfApplication, commandLinesOf, type DockerPreview } from './step-checks.ts';

export type SettingCall = DockerActionCall<Extract<WrittenActionSpec, { name: 'setting.change' }>>;
/** A workload's containers, oldest first. */
export type Replicas = readonly [ContainerInspectInfo, ...ContainerInspectInfo[]];

const differs = phrase('The replicas have different values of {0}, so one undo could not restore them');

export async function previewDockerVariable(
  preview: DockerPreview,
  own: Replicas,
  edit: VariableEdit,
): Promise<PreparedSetting> {
  const [previous = edit.value, ...others] = new Set(own.map((one) => variableOf(one, edit.name)));
  const prepared = prepareVariableEdit(edit, previous, commandLinesOf(own[0]));
  if (others.length > 0) throw refusedStep('WRITTEN_INVALID', differs, edit.name);
  await assertHostsOfApplication(preview, addedSettingsIn(prepared.diff));
  const replaced = [...own, ...preview.members.filter((other) => own.some((host) => isGuestOf(other, host)))];
  const listings = replaced.map((one) => {
    const copied = preview.changes?.copiedPathsOf(containerWorkloadIdOf(one)) ?? [];
    return listWrittenFiles(preview.docker, one, copied, preview.signal);
  });
  return {
    ...prepared,
    container: null,
    // `previous` is the value itself.
    revision: 'value',
    applies: 'recreate',
    workloadIds: [...new Set(replaced.map(containerWorkloadIdOf))],
    discards: await Promise.all(listings).then(
      (files) => [...new Set(files.flat())],
      () => null,
    ),
    source: sourceOfVariable(own[0], edit.name),
  };
}

function sourceOfVariable(container: ContainerInspectInfo, name: string): FieldSource {
  const source = composeSourceOf(container, [`environment.${name}`]);
  if (source === undefined) return { owner: 'docker run', field: `--env ${name}`, reverts: 'at-deploy' };
  const files = container.Config.Labels[`${dockerComposeLabels.project}.config_files`];
  return files ? { ...source, owner: files.replaceAll(',', ', ') } : source;
}

export async function changeDockerVariable(
  call: SettingCall,
  members: readonly ContainerInspectInfo[],
  own: Replicas,
  edit: VariableEdit,
): Promise<EngineActionResponse> {
  const { setting, restore } = call.spec.params;
  const { wanted, replaced } = variableValuesOf(edit, setting.previous, restore);
  if (own.some((one) => ![wanted, replaced].includes(variableOf(one, edit.name))))
    return refusedActionResponse(`${edit.name} has been changed since this setting was prepared`);
  const image = wanted === null ? await call.docker.getImage(own[0].Image).inspect() : null;
  // The engine adds the variables of the image, except one that is named without a value.
  const unset = image?.Config?.Env?.some((entry) => entry.startsWith(`${edit.name}=`)) ? [edit.name] : [];
  return rollContainers(call, {
    ...{ members, own, mayHoldData: true },
    goal: `the ${restore === 'after' ? 'new' : 'old'} value of ${edit.name}`,
    isDone: (container) => variableOf(container, edit.name) === wanted,
    coversGuest: (guest) => setting.workloadIds.includes(containerWorkloadIdOf(guest)),
    settingsFor(container) {
      const others = (container.Config.Env ?? []).filter((entry) => entry.split('=')[0] !== edit.name);
      const Env = [...others, ...(wanted === null ? unset : [`${edit.name}=${wanted}`])];
      // Compose leaves a container alone whose hash is that of its file.
      const { configHash } = dockerComposeLabels;
      const hash = container.Config.Labels[configHash];
      const marked = withLabels(container, {
        [configHash]: hash && (restore === 'after' ? hash + otherValueMark : hash.replace(otherValueMark, '')),
      });
      return { ...marked, Config: { ...marked.Config, Env } };
    },
  });
}

export function readBackDockerVariable({ spec }: SettingCall, own: Replicas, edit: VariableEdit): EngineActionResponse {
  const { wanted } = variableValuesOf(edit, spec.params.setting.previous, spec.params.restore);
  const done = own.filter((one) => variableOf(one, edit.name) === wanted).length;
  const detail = `${done} of ${own.length} containers have the wanted value of ${edit.name}`;
  if (done === own.length) return okActionResponse(detail);
  return done === 0 ? refusedActionResponse(detail) : resumableResponse(detail);
}
