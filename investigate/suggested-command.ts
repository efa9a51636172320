import { suggestedCommandLines } from '../agent/knowledge/briefing/written-lines.ts';
import type { EntityRef } from '../model/entity.ts';
import { phrase } from '../model/messages/language.ts';
import type { WrittenLine } from '../model/plans/written-line.ts';
import type { CommandRequest, WrittenStepPreview } from '../model/plans/written-repair.ts';
import { refusalOfCommand } from '../model/refusals/written-text.ts';
import { type Statement, templated } from '../model/statement.ts';
import { resolveEntityName } from '../views/query/names.ts';
import type { QueryContext } from '../views/query/query-context.ts';
import type { ReadAccess } from '../views/query/read-access.ts';
import type { SuggestedCommand } from './questions/reply.ts';

/** Asks the engine whether it would refuse a command. It runs nothing. */
export type PreviewCommand = (request: CommandRequest) => Promise<WrittenStepPreview>;

/** A command of the model's own answer, if it passes the refusals of a written repair; otherwise why it is not shown. */
export async function checkedCommandLines(
  { target: name, script }: SuggestedCommand,
  {
    context,
    reader,
    preview,
  }: { readonly context: QueryContext; readonly reader: ReadAccess; readonly preview: PreviewCommand },
): Promise<WrittenLine[]> {
  const refused = (why: Statement): WrittenLine[] => [
    { kind: 'fact', text: templated(phrase('The model wrote a command that is not shown: {0}'), why) },
  ];
  const target = instanceNamed(context, name);
  if (target === undefined || !reader.mayRead(target))
    return refused(templated(phrase('it is not for a container that you may read')));
  const request = { kind: 'command', target, container: null, user: null, script, isReading: false } as const;
  const checked = refusalOfCommand(script) ?? (await preview(request));
  if (!checked.ok) return refused(checked.why);
  return checked.action.name === 'command.run'
    ? suggestedCommandLines(context, target, checked.action.params.command)
    : [];
}

function instanceNamed(context: QueryContext, name: string): EntityRef | undefined {
  const found = resolveEntityName(context, name);
  const instance = context.inventory?.instances.find(({ id, workloadId }) =>
    found.some((one) => (one.kind === 'instance' ? id : one.kind === 'workload' && workloadId) === one.id),
  );
  return instance && { kind: 'instance', id: instance.id };
}
