import type { ContainerInspectInfo } from 'dockerode';
import type { EngineActionResponse } from '../../../agent/ports.ts';
import type { EntityRef } from '../../../model/entity.ts';
import type { SettingRequest } from '../../../model/plans/written-repair.ts';
import { refusedStep, stepProblems } from '../../shared/written/refused-step.ts';
import { readMembers } from '../action-call.ts';
import { containerWorkloadIdOf } from '../container.ts';
import { changeDockerFile, previewDockerFile, readBackDockerFile } from './file.ts';
import { assertContainerConfined, type DockerPreview, type WrittenStepOptions } from './step-checks.ts';
import type { TemporaryContainers } from './temporary-containers.ts';
import {
  changeDockerVariable,
  previewDockerVariable,
  type Replicas,
  readBackDockerVariable,
  type SettingCall,
} from './variable.ts';

function replicasOf(members: readonly ContainerInspectInfo[], { kind, id }: EntityRef): Replicas {
  const [first, ...others] = members.filter((member) => containerWorkloadIdOf(member) === id);
  if (first === undefined || kind !== 'workload') throw refusedStep('WRITTEN_INVALID', stepProblems.noTarget, id);
  return [first, ...others];
}

export async function previewDockerSetting(
  preview: DockerPreview,
  { target, edit, restarts }: SettingRequest,
): Promise<SettingCall['spec']> {
  const own = replicasOf(preview.members, target);
  for (const container of own) assertContainerConfined(container, preview);
  const setting = await (edit.kind === 'file'
    ? previewDockerFile(preview, own, edit, restarts)
    : previewDockerVariable(preview, own, edit));
  return { name: 'setting.change', target, params: { setting, restore: 'after' } };
}

export async function changeDockerSetting(
  call: SettingCall,
  options: WrittenStepOptions & { readonly temporaries: TemporaryContainers },
): Promise<EngineActionResponse> {
  const { edit } = call.spec.params.setting;
  const members = await readMembers(call);
  const own = replicasOf(members, call.spec.target);
  for (const container of own) assertContainerConfined(container, options);
  return edit.kind === 'file'
    ? changeDockerFile(call, members, own, edit, options)
    : changeDockerVariable(call, members, own, edit);
}

export async function readBackDockerSetting(
  call: SettingCall,
  options: WrittenStepOptions,
): Promise<EngineActionResponse> {
  const { edit } = call.spec.params.setting;
  const own = replicasOf(await readMembers(call), call.spec.target);
  return edit.kind === 'file' ? readBackDockerFile(call, own, edit, options) : readBackDockerVariable(call, own, edit);
}
