import type { Kept } from '../agent/ports.ts';

/** One key of what an integration keeps, so that several of its parts can keep state side by side. */
export function keptSection(kept: Kept, key: string): Kept {
  const all = () => (kept.read() ?? {}) as Readonly<Record<string, unknown>>;
  return { read: () => all()[key] ?? null, write: (value) => kept.write({ ...all(), [key]: value }) };
}
