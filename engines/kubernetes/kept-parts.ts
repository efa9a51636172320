import type { Kept } from '../../agent/ports.ts';

type Part = 'pullRequests' | 'changes';

/** One part of the single value that the integration keeps. Earlier releases kept only the list of pull requests there. */
export function keptPart(kept: Kept, part: Part): Kept {
  const all = (): Partial<Record<Part, unknown>> => {
    const value = kept.read();
    return Array.isArray(value) ? { pullRequests: value } : (value ?? {});
  };
  return { read: () => all()[part] ?? null, write: (value) => kept.write({ ...all(), [part]: value }) };
}
