import { CORE_SCHEMA, load, Type, YAMLException } from 'js-yaml';
import { isPlainMap } from '../../../model/collections/plain-map.ts';
import { t } from '../../../model/messages/language.ts';
import type { AnsibleVariables } from './inventory.ts';

const schema = CORE_SCHEMA.extend({
  implicit: [new Type('tag:yaml.org,2002:merge', { kind: 'scalar', resolve: (text) => text === '<<' })],
  // Tags such as `!vault` and `!unsafe` leave their value as it is written.
  explicit: (['scalar', 'sequence', 'mapping'] as const).flatMap((kind) =>
    ['!', 'tag:'].map((prefix) => new Type(prefix, { kind, multi: true })),
  ),
});

/**
 * Parses YAML as leniently as Ansible's PyYAML: keys may repeat, and quotes and brackets may continue without
 * indentation. The `yaml` package and js-yaml 5 refuse the latter. Errors do not quote the line, which may hold a secret.
 */
export function parseAnsibleYaml(text: string): AnsibleVariables {
  try {
    return asMapping(load(text, { schema, json: true }), '/');
  } catch (error) {
    if (!(error instanceof YAMLException)) throw error;
    throw new Error(`${t`line ${(error.mark?.line ?? 0) + 1}`}: ${error.reason}`);
  }
}

export function asMapping(value: unknown, where: string): AnsibleVariables {
  if (!value) return {};
  if (!isPlainMap(value)) throw new Error(t`${where} must be a mapping`);
  return value;
}
