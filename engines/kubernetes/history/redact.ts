import type { FieldChange } from '../../../model/conditions/condition.ts';
import { redactObjectSecrets } from '../../../model/secrets/in-objects.ts';
import { redactedFieldChange } from '../../shared/field-change.ts';
import { formatKubeFieldPath, type KubeFieldPathStep } from '../paths.ts';
import type { KubeFieldDifference } from './diff.ts';

/** The name that tells whether a field holds a secret: its key, or that of its variable. */
export function nameAt(at: readonly KubeFieldPathStep[]): string {
  const [parent, last] = [at.at(-2), at.at(-1)];
  if (last === 'value' && typeof parent === 'object') return String(Object.values(parent)[0]);
  return typeof last === 'string' ? last : '';
}

export const differenceContainsSecret = ({ at, before, after }: KubeFieldDifference): boolean =>
  [before, after].some((value) => JSON.stringify(redactObjectSecrets(value, nameAt(at))) !== JSON.stringify(value));

export const toRedactedFieldChange = ({ at, before, after }: KubeFieldDifference): FieldChange =>
  redactedFieldChange({ path: formatKubeFieldPath(at), before, after }, nameAt(at));
