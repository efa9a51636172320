import { type AstNode, isAstNode, walkAst } from './ast.ts';
import type { RuleViolation } from './failure.ts';
import type { ParsedSourceFile } from './source-file.ts';

const fileLinesGoal = 400;
/** `ratchet.json` lowers this further, to the length of the longest existing function. */
const functionLinesMax = 70;
/** Target maximum function length. The limit in `ratchet.json` is never lowered below this. */
export const functionLinesGoal = 50;

export interface FunctionSize {
  readonly file: string;
  readonly line: number;
  readonly name: string;
  readonly lines: number;
}

const functionTypes = new Set([
  'FunctionDeclaration',
  'FunctionExpression',
  'ArrowFunctionExpression',
  'ObjectMethod',
  'ClassMethod',
  'ClassPrivateMethod',
]);

/** The size of every function in a file. Functions that only group tests are skipped. */
export function functionSizes(file: ParsedSourceFile): FunctionSize[] {
  const sizes: FunctionSize[] = [];
  const grouping = new Set<unknown>();
  walkAst(file.program, (node) => {
    if (node.type === 'CallExpression' && rootName(node) === 'describe') {
      for (const argument of node.arguments as AstNode[]) grouping.add(argument);
    }
    if (!functionTypes.has(node.type) || grouping.has(node) || (file.path.startsWith('test/') && groupsTests(node)))
      return;
    const { start, end } = node.loc;
    const name = isAstNode(node.id) ? node.id.name : isAstNode(node.key) ? node.key.name : 'function';
    sizes.push({ file: file.path, line: start.line, name: String(name), lines: end.line - start.line + 1 });
  });
  return sizes;
}

function groupsTests(node: AstNode): boolean {
  const statements = isAstNode(node.body) && Array.isArray(node.body.body) ? (node.body.body as AstNode[]) : [];
  return statements.some(({ expression }) => /^(describe|test|it)$/.test(rootName(expression)));
}

/** The leftmost identifier of a call chain, such as `describe` in `describe.runIf(condition)('name', …)`. */
function rootName(expression: unknown): string {
  let node = expression;
  while (isAstNode(node) && node.type !== 'Identifier') node = node.callee ?? node.object ?? node.tag;
  return isAstNode(node) ? String(node.name) : '';
}

export function checkFunctionLengths(
  files: readonly ParsedSourceFile[],
  ratchet: { readonly longestFunctionLines: number },
): RuleViolation[] {
  const limit = Math.min(Math.max(ratchet.longestFunctionLines, functionLinesGoal), functionLinesMax);
  return files
    .flatMap(functionSizes)
    .filter(({ lines }) => lines > limit)
    .map(({ file, line, name, lines }) => ({
      file,
      line,
      rule: `function-length: ${name} has ${lines} lines, the limit is ${limit}`,
      why: 'a function that fits on a screen is read at once; the limit is today’s longest and only shrinks',
      instead: 'name a part of it and move that part out',
    }));
}

/** Only a warning: a hard limit gets files split by length instead of by idea. */
export function warnOfLongFiles(files: readonly ParsedSourceFile[]): RuleViolation[] {
  return files
    .filter(({ path, lines }) => lines > fileLinesGoal && !path.startsWith('model/locales/'))
    .map(({ path, lines }) => ({
      file: path,
      line: fileLinesGoal + 1,
      rule: `file-length: ${lines} lines, more than ${fileLinesGoal}`,
      why: 'a long file often holds more than one idea',
      instead: 'if it does, split it by idea, each file named for its main export',
    }));
}

/** A two-line summary of file and function lengths. */
export function summarizeCodeLengths(files: readonly ParsedSourceFile[]): string {
  const ours = files.filter(({ path }) => !path.startsWith('test/'));
  const byLength = [...ours].sort((a, b) => b.lines - a.lines);
  const functions = ours.flatMap(functionSizes).sort((a, b) => b.lines - a.lines);
  const longest = byLength.slice(0, 3).map(({ path, lines }) => `${path} ${lines}`);
  const functionsOver = functions.filter(({ lines }) => lines > functionLinesGoal).length;
  return [
    `files: ${ours.length}, median ${byLength[byLength.length >> 1]?.lines ?? 0} lines; longest ${longest.join(', ')}`,
    `functions: ${functions.length}, longest ${functions[0]?.lines ?? 0} lines, ${functionsOver} over ${functionLinesGoal}`,
  ].join('\n');
}
