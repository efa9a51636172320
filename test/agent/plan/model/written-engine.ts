import type { ActionCall, Actuator } from '../../../../agent/ports.ts';
import type { WrittenStepPreview, WrittenStepRequest } from '../../../../model/plans/written-repair.ts';
import { knownWordsIn } from '../../../../model/refusals/unknown-host.ts';
import { refusalOfCommand } from '../../../../model/refusals/written-text.ts';
import type { StackSetup, WatchedStack } from '../../../fixtures/task-stack/watch.ts';
import { commandParamsWith, settingParamsWith } from '../../guard/written-action.ts';

/** What a command or a setting does in the simulated stack. */
export type Effect = (text: string, watched: WatchedStack) => { failed?: boolean; prints?: string[] } | undefined;

export const command = (run: string, more: object = {}) => ({
  kind: 'command',
  purpose: 'Removes the stale lock.',
  in: 'tax',
  run,
  ...more,
});
export const reading = (run: string) => command(run, { kind: 'read', purpose: 'Lists the locks.' });

function previewOf(request: WrittenStepRequest, { stack }: WatchedStack): WrittenStepPreview {
  const { target } = request;
  if (request.kind === 'setting') {
    const { edit } = request;
    const params = settingParamsWith({ edit, workloadIds: [target.id], diff: [`+${JSON.stringify(edit)}`] });
    return { ok: true, action: { name: 'setting.change', target, params } };
  }
  const { script, user, isReading } = request;
  const params = commandParamsWith({ script, user, isReading, container: target.id });
  const knownWords = knownWordsIn([...stack.workloads.keys()]);
  return refusalOfCommand(script, knownWords) ?? { ok: true, action: { name: 'command.run', target, params } };
}

/** An engine that checks commands with the product's refusals, and records each written step that it is sent. */
export function writtenEngine(effect: Effect = () => undefined) {
  const calls: (ActionCall & { readonly text: string })[] = [];
  const previews: WrittenStepRequest[] = [];
  const extendsEngine: StackSetup['extendsEngine'] = (engine, watched): Actuator => ({
    ...engine,
    actions: new Set([...engine.actions, 'command.run', 'setting.change']),
    previewWritten(request, done) {
      previews.push(request);
      watched.kernel.after(10, () => done(previewOf(request, watched)));
    },
    apply(call, done) {
      const { spec } = call;
      if (spec.name !== 'command.run' && spec.name !== 'setting.change') return engine.apply(call, done);
      const text = spec.name === 'command.run' ? spec.params.command.script : JSON.stringify(spec.params.setting.edit);
      calls.push({ ...call, text });
      const { failed = false, prints = [] } = effect(text, watched) ?? {};
      const detail = `exit code ${Number(failed)}`;
      watched.kernel.after(1_000, () => done({ status: failed ? 'partial' : 'ok', detail, evidence: prints }));
    },
  });
  return { extendsEngine, calls, previews, ran: () => calls.map(({ text }) => text) };
}
