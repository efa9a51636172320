import { z } from 'zod';
import { documentProblems, parseDocumentWithSchema, type ValidationError } from '../config/document.ts';
import { t } from '../model/messages/language.ts';
import type { Problem } from '../model/problem.ts';
import { defaultKeymap, type Keymap, keyActionCommandName } from './view-model/keymap.ts';

const named = 'up down left right home end pageup pagedown enter esc tab shift-tab space backspace'.split(' ');
/** Excludes Ctrl-C, which always quits, and Ctrl-H, -I, -J and -M, which terminals send as Backspace, Tab and Enter. */
const isKey = (name: string) => named.includes(name) || /^([^\p{C}\p{Z}]|ctrl-(?![chijm])[a-z])$/u.test(name);

const key = z.union([z.string(), z.int()]);
const schema = z.strictObject({
  version: z.literal(1),
  keys: z.strictObject(
    Object.fromEntries(
      defaultKeymap.map(({ action }) => [keyActionCommandName(action), z.union([key, z.array(key)]).optional()]),
    ),
  ),
});

type ParsedKeys =
  { readonly ok: true; readonly keymap: Keymap } | { readonly ok: false; readonly problems: readonly Problem[] };

/**
 * Applies a user's key bindings to the default keymap. A rebound key loses its default action; keys in dialogs are not
 * affected.
 */
export function parseKeysFile(text: string, fileName: string): ParsedKeys {
  const read = parseDocumentWithSchema(text, fileName, { schema, prefix: 'KEYS' });
  const problems = documentProblems(read, ({ keys }) => validateBindings(listed(keys ?? {})));
  if (!read.ok || problems.length > 0) return { ok: false, problems };
  const own = listed(read.value.keys);
  const taken = [...own.values()].flat();
  const bound = defaultKeymap.map((entry) => ({
    ...entry,
    keys: own.get(keyActionCommandName(entry.action)) ?? entry.keys.filter((one) => !taken.includes(one)),
  }));
  return { ok: true, keymap: bound };
}

function listed(keys: object): Map<string, string[]> {
  return new Map(Object.entries(keys).map(([actionName, given]) => [actionName, [given ?? []].flat().map(String)]));
}

function validateBindings(own: ReadonlyMap<string, readonly string[]>): ValidationError[] {
  return [...own].flatMap(([actionName, keys]) =>
    keys.flatMap((one): ValidationError[] => {
      const path = ['keys', actionName];
      const hint = t`one character, ctrl- with a letter other than c, h, i, j and m, or one of ${named.join(', ')}`;
      if (!isKey(one))
        return [{ code: 'KEYS_NOT_A_KEY', message: t`"${one}" is not a key that can be bound`, path, hint }];
      const [first] = [...own].find(([, theirs]) => theirs.includes(one))!;
      return first === actionName
        ? []
        : [{ code: 'KEYS_TWICE', message: t`"${one}" is also the key of ${first}`, path, hint: null }];
    }),
  );
}
