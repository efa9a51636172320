import type { HostCommand, HostPollSectionScript } from './feature.ts';

export type VerbRow = readonly [request: string, access: 'changes' | 'reads', what: string];

/** Describes every request that a forced command accepts, those that change the host first. */
export function verbRows(commands: readonly HostCommand[], sections: readonly HostPollSectionScript[]): VerbRow[] {
  const verbs = commands.map(({ name, access, args: [first] }): VerbRow => {
    const allowed = first && 'oneOf' in first && first.oneOf.join() !== '*' ? ` (${first.oneOf.join(', ')})` : '';
    return 'changes' in access ? [name, 'changes', access.changes + allowed] : [name, 'reads', access.reads + allowed];
  });
  const polls = sections.map(({ name, reads }): VerbRow => [`poll ${name}`, 'reads', reads]);
  return [...verbs.toSorted((a, b) => a[1].localeCompare(b[1])), ...polls];
}

export function verbComment(rows: readonly VerbRow[]): string {
  const width = Math.max(...rows.map(([request]) => request.length));
  // A line break in a configured name would end the comment.
  const lines = rows.map(
    ([request, access, what]) => `#   ${request.padEnd(width)}  ${access.padEnd(7)}  ${what.replace(/\s+/g, ' ')}`,
  );
  return ['#', ...lines, '#'].join('\n');
}
