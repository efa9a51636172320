import type { Failure } from './failure.ts';
import type { SourceFile } from './source-file.ts';

/** Files that import each other in a circle, the shortest one through each; an import of a type counts like any other. */
export function checkCircles(files: readonly SourceFile[]): Failure[] {
  const importsOf = new Map(files.map(({ path, imports }) => [path, imports.map(({ target }) => target)]));
  const told = new Set<string>();
  return files.flatMap(({ path, imports }): Failure[] => {
    const circle = told.has(path) ? null : circleThrough(path, importsOf);
    if (circle === null) return [];
    for (const one of circle) told.add(one);
    return [
      {
        file: path,
        line: imports.find(({ target }) => target === circle[1])?.line ?? 1,
        rule: `import-circle: ${circle.join(' -> ')}`,
        why: 'files that import each other can only be read, tested and changed together',
        instead: 'move what both need into a file that both import, or take it as an argument',
      },
    ];
  });
}

/** Top-level folders that import each other, directly or through others. Tests and benchmarks share their fixtures. */
export function checkFolderCircles(files: readonly SourceFile[]): Failure[] {
  const folderOf = (path: string): string => path.split('/')[0]!;
  const edges = files
    .filter(({ path }) => !/^(test|bench)\//.test(path))
    .flatMap(({ path, imports }) =>
      imports
        .filter(({ inProject, target }) => inProject && folderOf(target) !== folderOf(path))
        .map(({ target, line }) => ({ file: path, line, from: folderOf(path), to: folderOf(target) })),
    );
  const importsOf = new Map(
    [...Map.groupBy(edges, ({ from }) => from)].map(([folder, own]) => [folder, own.map(({ to }) => to)]),
  );
  const reported = new Set<string>();
  return [...importsOf.keys()].flatMap((folder): Failure[] => {
    const cycle = reported.has(folder) ? null : circleThrough(folder, importsOf);
    if (cycle === null) return [];
    for (const member of cycle) reported.add(member);
    const { file, line } = edges.find(({ from, to }) => from === folder && to === cycle[1])!;
    return [
      {
        file,
        line,
        rule: `folder-cycle: ${cycle.join(' -> ')}`,
        why: 'folders that import each other cannot be understood or replaced separately',
        instead: 'move what both need to a lower folder, or pass it in from daemon/ or chaos/',
      },
    ];
  });
}

/** The shortest way along imports from a file back to itself, by breadth-first search; null where there is none. */
function circleThrough(start: string, importsOf: ReadonlyMap<string, readonly string[]>): string[] | null {
  const seen = new Set<string>();
  const queue = [[start]];
  for (let way = queue.shift(); way !== undefined; way = queue.shift()) {
    for (const next of importsOf.get(way.at(-1)!) ?? []) {
      if (next === start) return [...way, start];
      if (seen.has(next)) continue;
      seen.add(next);
      queue.push([...way, next]);
    }
  }
  return null;
}
