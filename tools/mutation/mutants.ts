import { hash } from 'node:crypto';
import { Instrumenter } from '@stryker-mutator/instrumenter';

/** Lines and columns count from 0. */
export type SourceRange = Readonly<Record<'start' | 'end', { readonly line: number; readonly column: number }>>;

export interface Mutant {
  /**
   * The first cells of its row in the table of equivalents: file, top-level declaration, original code, replacement.
   * It holds no line number, so that it outlasts edits elsewhere in the file.
   */
  readonly key: string;
  readonly file: string;
  readonly location: SourceRange;
  readonly replacement: string;
}

type Logger = ConstructorParameters<typeof Instrumenter>[0];
const quiet = { debug() {}, info() {}, warn: console.warn, isDebugEnabled: () => false } as unknown as Logger;

/** Every mutant that Stryker makes of one file. */
export async function listMutants(file: string, content: string): Promise<Mutant[]> {
  const options = { plugins: null, excludedMutations: [], ignorers: [], legacyDecorators: false };
  const { mutants } = await new Instrumenter(quiet).instrument([{ name: file, content, mutate: true }], options);
  const lines = content.split('\n');
  const seen = new Map<string, number>();
  return mutants.map(({ location, replacement }) => {
    const place = `\`${file}\` | \`${declarationAt(lines, location)}\``;
    const change = `${codeCell(textAt(lines, location))} | ${codeCell(replacement)}`;
    const nth = (seen.get(place + change) ?? 0) + 1;
    seen.set(place + change, nth);
    return { key: `${place}${nth > 1 ? ` (${nth})` : ''} | ${change}`, file, location, replacement };
  });
}

/** A uniform sample without replacement: the mutants with the lowest hash of seed and key. */
export function drawSample(mutants: readonly Mutant[], size: number, seed: string): Mutant[] {
  const ranked = mutants.map((mutant) => ({ mutant, rank: hash('sha256', `${seed} ${mutant.key}`) }));
  ranked.sort((a, b) => (a.rank < b.rank ? -1 : 1));
  return ranked.slice(0, size).map(({ mutant }) => mutant);
}

/** The rows of the table of equivalent mutants. A row without a reason does not count. */
export function parseEquivalents(markdown: string): Pick<Mutant, 'key' | 'file'>[] {
  const rows = markdown.matchAll(/^\| (`(.+?)` \| .+ `` \| `` .+ ``) \| .{10,} \|$/gm);
  return [...rows].map(([, key, file]) => ({ key: key!, file: file! }));
}

function declarationAt(lines: readonly string[], { start }: SourceRange): string {
  const declaration = /^(?:export )?(?:async )?(?:function\*?|const|let|class) (\w+)/;
  const line = lines.slice(0, start.line + 1).findLast((one) => declaration.test(one));
  return line?.match(declaration)?.[1] ?? 'module';
}

function textAt(lines: readonly string[], { start, end }: SourceRange): string {
  const inside = lines.slice(start.line, end.line + 1);
  inside[inside.length - 1] = inside.at(-1)!.slice(0, end.column);
  inside[0] = inside[0]!.slice(start.column);
  return inside.join('\n');
}

function codeCell(code: string): string {
  return `\`\` ${code.replaceAll(/\s+/g, ' ').trim().replaceAll('|', '\\|')} \`\``;
}
