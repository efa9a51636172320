import { isAstNode, walkAst } from './ast.ts';
import type { RuleViolation } from './failure.ts';
import type { ParsedSourceFile } from './source-file.ts';

/** Unused exports that are allowed to stay, each with its reason. */
const allowedDeadExports: Readonly<Record<string, string>> = {
  'tools/ci/reporter.ts#default': 'Vitest loads it by its path',
};

const why =
  'code that the program cannot reach costs reading and tests, and an export that nobody imports promises for nothing';

/**
 * Reports exports that no other product file imports. Two cases are allowed:
 * - the declaring file uses the export in a type
 * - the declaring file uses it as a value, and a test imports it
 */
export function checkDeadExports(files: readonly ParsedSourceFile[], allowed = allowedDeadExports): RuleViolation[] {
  const used = namesInUse(files.filter(({ path }) => !path.startsWith('test/')));
  const usedByTests = namesInUse(files.filter(({ path }) => path.startsWith('test/')));
  const dead = files
    .filter(({ path }) => !path.startsWith('test/') && !path.endsWith('.config.ts'))
    .flatMap((file) =>
      file.exports
        .filter(
          ({ name }) => !isUsed(used, file.path, name) && !usesItself(file, name, isUsed(usedByTests, file.path, name)),
        )
        .map((found) => ({ file: file.path, key: `${file.path}#${found.name}`, ...found })),
    );
  const failures = dead
    .filter(({ key }) => !Object.hasOwn(allowed, key))
    .map(({ file, line, name }) => ({
      file,
      line,
      rule: `dead-export: ${name}`,
      why,
      instead: isUsed(usedByTests, file, name)
        ? 'only tests use it: delete both, or name it in tools/tidy/dead-exports.ts with a reason'
        : 'delete it, or drop the word `export` if its own file uses it',
    }));
  const deadKeys = new Set(dead.map(({ key }) => key));
  const stale = Object.keys(allowed).filter((key) => !deadKeys.has(key));
  return [...failures, ...stale.map(staleFailure)];
}

function staleFailure(key: string): RuleViolation {
  return {
    file: 'tools/tidy/dead-exports.ts',
    line: 1,
    rule: `dead-export: ${key} is allowed, but it is in use or gone`,
    why: 'a list of exceptions that only grows stops meaning anything',
    instead: 'take the entry out',
  };
}

function namesInUse(files: readonly ParsedSourceFile[]): Map<string, Set<string>> {
  const used = new Map<string, Set<string>>();
  for (const { imports } of files) {
    for (const { target, inProject, names } of imports) {
      if (!inProject) continue;
      const ofTarget = used.get(target) ?? new Set();
      for (const name of names) ofTarget.add(name);
      used.set(target, ofTarget);
    }
  }
  return used;
}

function isUsed(used: Map<string, Set<string>>, path: string, name: string): boolean {
  const names = used.get(path);
  return names !== undefined && (names.has(name) || names.has('*'));
}

/**
 * True if the file that declares an export also uses it. Use as a value counts only if a test imports the export
 * (`tested`).
 */
function usesItself(file: ParsedSourceFile, name: string, tested: boolean): boolean {
  const references = { types: 0, values: 0 };
  walkAst(file.program, (node) => {
    const typeName = node.typeName ?? node.exprName ?? (node.type === 'TSInterfaceHeritage' ? node.expression : null);
    if (isAstNode(typeName) && typeName.name === name) references.types += 1;
    if (node.type === 'Identifier' && node.name === name) references.values += 1;
  });
  // Require more than one value reference, because the declaration itself counts as one.
  return references.types > 0 || (tested && references.values > 1);
}
