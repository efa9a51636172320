import { phrase } from '../messages/language.ts';
import { type Statement, templated } from '../statement.ts';
import type { FieldSource } from './field-source.ts';

const templates = {
  'at-once': phrase('{0} would revert a direct change, so {1} has to change at its source'),
  'at-deploy': phrase('the next deploy by {0} can revert this; to keep it, change {1} at the source'),
  never: phrase('{0} does not declare {1}; add it at the source, or a new install will lack it'),
  fails: phrase('the next deploy by {0} would fail; change {1} at the source, and deploy with `{2}`'),
  keeps: phrase(
    '{0}; a client-side apply keeps the fields that only the earlier version has, unless you deploy with `{1}`',
  ),
};

export function describeFieldSource({ owner, field, reverts, resolve, prune }: FieldSource): Statement {
  if (resolve !== undefined) return templated(templates.fails, owner, field, resolve);
  const why = templated(templates[reverts], owner, field);
  return prune === undefined ? why : templated(templates.keeps, why, prune);
}
