import { type AstNode, walkAst } from './ast.ts';
import type { RuleViolation } from './failure.ts';
import type { ParsedSourceFile } from './source-file.ts';

const vagueFileName = /(^|[-./])(utils?|helpers?|manager|misc|common|impl|stuff)([-./]|$)/;
const vagueNameSuffix = /(Utils?|Helpers?|Manager|Impl)$/;
/** Project jargon that is banned from names in favour of standard terms (docs/adr/0053). */
const retiredWords =
  /^(tell|told|said|scenes?|sight|eyes|hands|hearsay|mistakes?|brakes?|troubles?|objections?|complaints?|adviser|grave|anew)$/;
const declarations = new Set([
  'FunctionDeclaration',
  'ClassDeclaration',
  'VariableDeclarator',
  'TSInterfaceDeclaration',
  'TSTypeAliasDeclaration',
]);

const why = 'such a word says nothing about what is inside, so anything ends up there';

/**
 * Reports retired words in file names and top-level names. Local variables are not checked, because they may have to
 * match the name of a stored field.
 */
export function checkBannedJargonInNames({ path, program }: ParsedSourceFile): RuleViolation[] {
  if (/^(test|bench|examples)\//.test(path)) return [];
  const names = [{ name: path, line: 1 }];
  walkAst(program, ({ type, id, loc }) => {
    const name = (id as { name?: unknown } | null | undefined)?.name;
    if (declarations.has(type) && typeof name === 'string' && isTopLevel(program, loc.start.line))
      names.push({ name, line: loc.start.line });
  });
  return names
    .filter(({ name }) => name.split(/[^A-Za-z]+|(?=[A-Z])/).some((word) => retiredWords.test(word.toLowerCase())))
    .map(({ name, line }) => ({
      file: path,
      line,
      rule: `retired-word in ${name}`,
      why: 'a contributor searches for the term that the field uses',
      instead: 'use that term, such as report, context, collector, actuator, validation error, limit, fault or veto',
    }));
}

function isTopLevel(program: AstNode, line: number): boolean {
  return (program.body as AstNode[]).some(({ loc }) => loc.start.line === line);
}

/** Reports vague file and declaration names, and focused tests (`.only`). */
export function checkNaming(file: ParsedSourceFile): RuleViolation[] {
  const failures: RuleViolation[] = [];
  const fail = (line: number, rule: string, because: string, instead: string) =>
    failures.push({ file: file.path, line, rule, why: because, instead });
  if (vagueFileName.test(file.path)) fail(1, 'banned-word in a file name', why, 'name the file for its main export');
  walkAst(file.program, (node) => {
    const id = (node.id ?? null) as { name?: unknown } | null;
    if (declarations.has(node.type) && typeof id?.name === 'string' && vagueNameSuffix.test(id.name)) {
      fail(node.loc.start.line, `banned-word in the name ${id.name}`, why, 'name it for what it does');
    }
    const property = (node.property ?? null) as { name?: unknown } | null;
    const object = (node.object ?? null) as { name?: unknown } | null;
    const focused = property?.name === 'only' && /^(test|it|describe)$/.test(String(object?.name));
    if (focused) fail(node.loc.start.line, 'focused test', 'it silences every other test of its file', 'drop `.only`');
  });
  return failures;
}
