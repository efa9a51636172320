import type { CustomParameter } from '../../../model/actions/custom-action.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { MenuChoice, MenuEntry } from '../../../model/plans/brief.ts';
import { type Statement, statement, templated, verbatimStatement } from '../../../model/statement.ts';
import type { PlanDraft } from '../playbooks/bind-playbook.ts';
import { rangeOf } from '../proposals/custom-moves.ts';
import type { Situation } from '../situation.ts';
import { changesUndoneBy } from '../sources/draft-choice.ts';

const namedMax = 3;

/**
 * What an entry of the menu does, in a few words.
 * @param draft the plan that it stands for, if there is one
 */
export function describeChoice(
  { action, target, value }: MenuChoice,
  situation: Situation,
  draft?: PlanDraft,
): Statement {
  const id = target?.id ?? '';
  const steps = statement('each', {
    all: draft?.steps.slice(0, namedMax).map((step) => statement('action', { spec: step.action })) ?? [],
  });
  switch (action) {
    case 'undo': {
      if (value === null) return templated(phrase('roll back {0} to its previous version'), id);
      const changes = changesUndoneBy(situation, value);
      const ids = changes.map((change) => change.id).join(', ');
      if (changes.length === 1 && changes[0]?.verb === 'deleted')
        return templated(phrase('undo {0}: create the deleted {1} again'), ids, id);
      const paths = [...new Set(changes.flatMap(({ fields }) => fields.map(({ path }) => path)))];
      const what = paths.slice(0, namedMax).join(', ') || changes[0]?.verb;
      return what === undefined ? steps : templated(phrase('undo {0} on {1} ({2})'), ids, id, what);
    }
    case 'start':
      return templated(phrase('start the stopped replicas of {0}'), id);
    case 'restart':
      return templated(
        target?.kind === 'instance' ? phrase('restart only the replica {0}') : phrase('restart {0}'),
        id,
      );
    case 'scale':
      return templated(phrase('scale {0} to {1} replicas'), id, `${value}`);
    case 'memory':
      return templated(phrase('raise the memory limit of {0} to {1} MiB'), id, Math.round(Number(value) / 2 ** 20));
    case 'cpu':
      return templated(phrase('raise the CPU limit of {0} to {1} cores'), id, `${value}`);
    case 'custom':
      return templated(phrase('run the owner’s action {0} on {1}'), `${value}`, id);
    case 'step':
      return steps;
    case 'playbook':
      return templated(phrase('follow the playbook {0}: {1}'), `${value}`, steps);
    case 'wait':
      return templated(phrase('wait, and look again in a minute'));
    case 'hand-over':
      return templated(phrase('hand over to a person'));
    default:
      return action satisfies never;
  }
}

/** What the reader must know of an owner's action to choose it, and to fill in its parameters. */
export function detailsOfChoice(
  { action, value }: MenuChoice,
  { agent }: Situation,
): Pick<MenuEntry, 'notes' | 'params'> {
  const own = action === 'custom' ? agent.guard.policy.customActions?.find(({ name }) => name === value) : undefined;
  if (own === undefined) return {};
  const { repair, params } = own;
  const notes = [
    ...(repair ? [verbatimStatement(repair.purpose)] : []),
    ...(repair?.deletes ? [templated(phrase('it may delete: {0}'), repair.deletes)] : []),
    ...Object.entries(params).map(([name, parameter]) => describeParameter(name, parameter)),
  ];
  return { notes, ...(Object.keys(params).length > 0 && { params }) };
}

function describeParameter(name: string, parameter: CustomParameter): Statement {
  if ('printedBy' in parameter)
    return templated(phrase('its parameter {0} is an id that the inspection {1} prints'), name, parameter.printedBy);
  return templated(phrase('its parameter {0} is {1}'), name, rangeOf(parameter));
}
