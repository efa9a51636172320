import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import type { ActionCall, Actuator, EngineActionResponse } from '../../../agent/ports.ts';
import type { PreflightResult } from '../../../model/actions/action-answer.ts';
import type {
  CommandRequest,
  SettingEdit,
  SettingRequest,
  WrittenActionSpec,
  WrittenStepPreview,
  WrittenStepRequest,
} from '../../../model/plans/written-repair.ts';

export const commandStep = (id: string, script: string, more: Partial<CommandRequest> = {}): CommandRequest => ({
  ...{ kind: 'command', target: { kind: 'instance', id }, container: null, user: null, script, isReading: false },
  ...more,
});

const settingStep = (id: string, edit: SettingEdit, restarts: boolean): SettingRequest => ({
  ...{ kind: 'setting', target: { kind: 'workload', id }, container: null },
  ...{ edit, restarts },
});

export const variableStep = (id: string, name: string, value: string | null) =>
  settingStep(id, { kind: 'variable', name, value }, true);

export const fileStep = (id: string, path: string, before: string, after: string, restarts = false) =>
  settingStep(id, { kind: 'file', path, before, after }, restarts);

export const previewed = (actuator: Actuator, request: WrittenStepRequest) =>
  new Promise<WrittenStepPreview>((done) => actuator.previewWritten?.(request, done));

type SpecOf<Request> = Extract<
  WrittenActionSpec,
  { name: Request extends CommandRequest ? 'command.run' : 'setting.change' }
>;

export async function prepared<Request extends WrittenStepRequest>(actuator: Actuator, request: Request) {
  const preview = await previewed(actuator, request);
  if (!preview.ok) throw new Error(JSON.stringify(preview));
  return preview.action as SpecOf<Request>;
}

let decisions = 0;

export const callOf = (spec: WrittenActionSpec, actionId = `D-${++decisions}.1`, timeoutMs = 120_000) =>
  ({ actionId, incidentId: 'INC-1', spec, epoch: 1, generation: null, timeoutMs }) as ActionCall;

export const applied = (actuator: Actuator, call: ActionCall) =>
  new Promise<EngineActionResponse>((done) => actuator.apply(call, done));

export const readBack = (actuator: Actuator, call: ActionCall) =>
  new Promise<EngineActionResponse>((done) => actuator.readBack(call, Date.now(), done));

export const preflighted = (actuator: Actuator, spec: WrittenActionSpec) =>
  new Promise<PreflightResult>((done) => actuator.preflight?.(callOf(spec), done));

export const undoOf = (spec: SpecOf<SettingRequest>): WrittenActionSpec => ({
  ...spec,
  params: { ...spec.params, restore: 'before' },
});

/** Sends a call from a process of its own, and kills that process once `until` has settled. */
export async function crashDuring(kind: string, settings: object, call: ActionCall, until: () => Promise<unknown>) {
  const program = fileURLToPath(new URL('send-call.ts', import.meta.url));
  const child = spawn(process.execPath, [program, JSON.stringify({ kind, settings, call })], { stdio: 'inherit' });
  const exited = once(child, 'exit');
  try {
    await until();
  } finally {
    child.kill('SIGKILL');
    await exited;
  }
}
