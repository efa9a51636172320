import { t } from '../messages/language.ts';
import { escapeForDisplay } from '../text.ts';
import type { PatchRequest } from './resource-patch.ts';

type Assignment = PatchRequest['set'][number];

/** Parses `KIND/NAMESPACE/NAME` and `FIELD=VALUE` texts, or returns an error message. The integration checks the rest. */
export function parsePatchText(object: string, assignments: readonly string[]): PatchRequest | string {
  const [, kind, namespace, name] = /^([\w.-]+)\/([\w-]+)\/(\w[\w.:-]*)$/.exec(object) ?? [];
  if (kind === undefined || namespace === undefined || name === undefined)
    return t`"${escapeForDisplay(object, 200)}" is not KIND/NAMESPACE/NAME, such as Deployment/shop/web`;
  if (assignments.length === 0) return t`a patch must set at least one FIELD=VALUE`;
  const set: Assignment[] = [];
  for (const text of assignments) {
    // An equals sign between brackets belongs to the field.
    const [, field, value] = /^((?:[^=[]|\[[^\]]*\])+)=(.*)$/s.exec(text) ?? [];
    if (field === undefined || value === undefined)
      return t`"${escapeForDisplay(text, 200)}" is not FIELD=VALUE, such as resources.limits.memory=512Mi`;
    set.push({ field: field.trim(), value: parseValue(value) });
  }
  return { object: { kind, namespace, name }, set };
}

/** JSON, or else plain text. A number that would not be written back the same, such as the version 1.10, stays text. */
function parseValue(text: string): Assignment['value'] {
  try {
    const value = JSON.parse(text) as Assignment['value'];
    return typeof value === 'number' && String(value) !== text ? text : value;
  } catch {
    return text;
  }
}
