import { createHash } from 'node:crypto';
import {
  type CustomActionDefinition,
  type CustomUndoDefinition,
  parameterMark,
} from '../model/actions/custom-action.ts';
import { stepText } from '../model/actions/repair-steps.ts';
import { withoutSecrets } from '../model/secrets/secret-patterns.ts';
import { shellQuote } from '../model/strings/shell-quote.ts';
import type { DeclaredAction } from './commands/declared-actions.ts';
import { fillParameters, undoDeclarationOf } from './custom-actions.ts';

const timeoutMsDefault = 60_000;

/** The definitions that policies, playbooks and plans use, in the order of the declarations. */
export function customActionDefinitions(all: readonly DeclaredAction[] = []): CustomActionDefinition[] {
  return all.map((declaration) => {
    const undo = undoDeclarationOf(declaration, all);
    return { ...customActionDefinition(declaration), undo: undo === undefined ? null : customActionDefinition(undo) };
  });
}

/** The definition of one declaration, without its undo. */
export function customActionDefinition(declaration: DeclaredAction): CustomUndoDefinition {
  const { name, workload, http, exec, instances = 'all', params = {}, verify = [], purpose } = declaration;
  const { deletes, keptFrom, steps, stepOf } = declaration;
  return {
    name: `custom.${name}`,
    hash: createHash('sha256').update(JSON.stringify(declaration)).digest('hex'),
    workload,
    kind: http ? 'http' : (exec ?? steps) ? 'exec' : 'signal',
    command: commandTextOf(declaration),
    place: (['container', 'user', 'workdir'] as const).flatMap((key) =>
      declaration[key] ? `${key}: ${declaration[key]}` : [],
    ),
    instances,
    params,
    effects: declaration.effects ?? null,
    verify,
    undo: null,
    for: declaration.for ?? [],
    timeoutMs: declaration.timeout ?? timeoutMsDefault,
    ...(purpose && {
      repair: {
        purpose: withoutSecrets(purpose),
        deletes: deletes ? withoutSecrets(deletes) : null,
        ...(keptFrom && { keptFrom }),
        ...(steps && { steps }),
        ...(stepOf && { stepOf }),
      },
    }),
  };
}

/** Double quotes keep the strings of an SQL statement readable. */
const quoted = (word: string) => (word.includes("'") && !/["$`\\!]/.test(word) ? `"${word}"` : shellQuote(word));

type Runnable = Pick<DeclaredAction, 'signal' | 'exec' | 'http' | 'steps'>;

/** What a declaration runs, for display: without secrets, and with a mark for each parameter. */
export const commandTextOf = (declaration: Runnable): string => withoutSecrets(commandOf(declaration));

function commandOf({ signal = '', exec, http, steps }: Runnable): string {
  if (exec) return exec.map((word) => (typeof word === 'string' ? quoted(word) : parameterMark(word.param))).join(' ');
  if (steps) return steps.map(stepText).join('; then ');
  if (!http) return signal;
  const body = JSON.stringify(fillParameters(http.body, parameterMark))?.replace(/"(‹\w+›)"/g, '$1');
  return [http.method, http.url, body].filter(Boolean).join(' ');
}
