import { parse } from 'yaml';
import { isPlainMap } from '../../model/collections/plain-map.ts';
import { presetNames, presets } from './presets.ts';

/** Merges a policy file, not yet validated, into the preset that it extends. */
export function expandPreset(file: unknown): unknown {
  if (!isPlainMap(file) || file.extends === undefined) return file;
  // The schema rejects an unknown name. The stand-in avoids further errors for the keys that a preset supplies.
  const preset = structuredClone(presets[presetNames.find((name) => name === file.extends) ?? 'observe@2']);
  const { rules = [] } = file;
  if (!Array.isArray(rules)) return merged(preset, file);
  const inherited = preset.rules.filter(({ id }) => !rules.some((rule) => rule?.id === id));
  // The file's rules keep their indexes, by which an error finds its line.
  return merged({ ...file, ...preset }, { ...file, rules: [...rules, ...inherited] });
}

function merged(base: unknown, own: unknown): unknown {
  if (base === own || !isPlainMap(base) || !isPlainMap(own)) return own;
  return { ...base, ...Object.fromEntries(Object.entries(own).map(([key, value]) => [key, merged(base[key], value)])) };
}

interface ExpandedPolicy {
  readonly [key: string]: unknown;
  readonly rules: { id: string }[];
  readonly tests?: object[];
}

/** A valid policy's text as data that means the same without a preset. Defaults are not filled in. */
export function expandedPolicyOf(text: string): ExpandedPolicy {
  const { extends: _, ...whole } = expandPreset(parse(text, { merge: true, logLevel: 'silent' })) as ExpandedPolicy;
  return whole;
}
