import { isAstNode, walkAst } from './ast.ts';
import type { RuleViolation } from './failure.ts';
import type { ParsedSourceFile } from './source-file.ts';

const checked = /^agent\/(guard|execute)\//;
/** These build example actions, give rules their variables, or describe an operator's change. None is a limit. */
const exempt = /^agent\/guard\/(policy-analysis\/|rule-facts\.ts|manual-changes\.ts)/;

/** The name of each action that the catalogue's files define, and its prefix such as `node.`. */
export function actionNamesIn(files: readonly ParsedSourceFile[]): Set<string> {
  const names = new Set<string>();
  for (const { program } of files.filter(({ path }) => path.startsWith('model/actions/')))
    walkAst(program, ({ key, value }) => {
      const isEntry = isAstNode(value) && isAstNode(value.callee) && value.callee.name === 'defineAction';
      if (isEntry && isAstNode(key)) names.add(String(key.value)).add(`${String(key.value).split('.')[0]}.`);
    });
  return names;
}

const why = 'a limit that lists actions by name does not bind the next action that is added';
const instead = 'read `GuardContext.effects`, and declare what is missing in the catalogue (model/actions/effects.ts)';

/** Reports the names of actions in the guard and the executor. */
export function checkActionNames({ path, program }: ParsedSourceFile, names: ReadonlySet<string>): RuleViolation[] {
  if (!checked.test(path) || exempt.test(path)) return [];
  const failures: RuleViolation[] = [];
  walkAst(program, ({ type, value, loc }) => {
    if (type === 'StringLiteral' && names.has(String(value)))
      failures.push({ file: path, line: loc.start.line, rule: `action-name: ${value}`, why, instead });
  });
  return failures;
}
