import { type AstNode, isAstNode, walkAst } from './ast.ts';
import type { RuleViolation } from './failure.ts';
import type { ParsedSourceFile } from './source-file.ts';

const planner = /^agent\/plan\/(?!sources\/)/;
/** These are the sources of what people and the model propose, the veto that waits for them, and the reader of playbook files. */
const ownSources = /^agent\/plan\/(proposals\/|model\/replay\.ts|vetoes\/awaits-model\.ts|playbooks\/playbook\.ts)/;
const originFields = new Set(['move', 'origin', 'proposal']);
const originNames = new Set([
  'chooserOf',
  'isChosenByRules',
  'isGenericMitigation',
  'findingPatchPlaybook',
  'undoPlaybook',
]);

const why = 'a rule that tests where a plan comes from does not bind the other sources';
const instead = 'test its `effect` and `evidence` (agent/plan/candidate.ts), or move the code to agent/plan/sources/';

const nameOf = (node: unknown): string => (isAstNode(node) ? String(node.name ?? node.value) : '');
const isText = (node: unknown): boolean => isAstNode(node) && /^(String|Template)Literal$/.test(node.type);
const isPlaybook = (node: unknown): boolean => isAstNode(node) && nameOf(node.property ?? node) === 'playbook';

function originsReadBy(node: AstNode): string[] {
  const { type, property, object, left, right } = node;
  if (type === 'ImportSpecifier') return [nameOf(node.imported)].filter((name) => originNames.has(name));
  if (type === 'ObjectPattern')
    return (node.properties as AstNode[]).map(({ key }) => nameOf(key)).filter((name) => originFields.has(name));
  if (type === 'BinaryExpression') {
    if (node.operator === 'in' && originFields.has(nameOf(left))) return [nameOf(left)];
    return [left, right].some(isPlaybook) && [left, right].some(isText) ? ['playbook'] : [];
  }
  if (!type.endsWith('MemberExpression')) return [];
  if (isPlaybook(object) && /^(startsWith|endsWith|includes|match)$/.test(nameOf(property))) return ['playbook'];
  return [nameOf(property)].filter((name) => originFields.has(name));
}

/** Reports the tests of a plan's origin in the planner, outside its sources. */
export function checkPlanOrigin({ path, program }: ParsedSourceFile): RuleViolation[] {
  if (!planner.test(path) || ownSources.test(path)) return [];
  const failures: RuleViolation[] = [];
  walkAst(program, (node) => {
    for (const name of originsReadBy(node))
      failures.push({ file: path, line: node.loc.start.line, rule: `plan-origin: ${name}`, why, instead });
  });
  return failures;
}
