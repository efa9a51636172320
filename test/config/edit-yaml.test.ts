import { expect, test } from 'vitest';
import { appendInYaml, deleteInYaml, setInYaml, withoutYamlComment, yamlValueOf } from '../../config/edit-yaml.ts';

const text = `# Head.
a:   1    # One.
list:     # Some.
  - x: [1, 2]
    y: |
      text
  # - x: 3

# notify:
#   url: here
`;

test.each([
  [setInYaml(text, ['a'], 2), text.replace('a:   1', 'a: 2')],
  [setInYaml(text, ['b', 'c'], 'on'), text.replace('x: 3\n', 'x: 3\nb: { c: "on" }\n')],
  [appendInYaml(text, ['list'], 'z'), text.replace('text\n', 'text\n  - z\n')],
  [appendInYaml(text, ['list', 0, 'x'], 3), text.replace('[1, 2]', '[ 1, 2, 3 ]')],
  [deleteInYaml(text, ['list', 0, 'y']), text.replace('    y: |\n      text\n', '')],
  [deleteInYaml(text, ['absent', 'b']), text],
  [withoutYamlComment(text, ['a']), text.replace('    # One.', '')],
  [setInYaml('a: # None.\n\n# b:\n', ['a', 'k'], 1), 'a: { k: 1 } # None.\n\n# b:\n'],
  [setInYaml('# Only this.', ['a'], 1), '# Only this.\na: 1\n'],
])('an edit changes only its own lines (%#)', (edited, expected) => {
  expect(edited).toBe(expected);
});

test.each([
  '{ list: [{ x: 1 }] } # Kept.',
  'list:\n- x: 1 # Kept.\r\n',
  '? list\n: - x: 1\n# Kept.',
  'list:\n  - # a-b Kept.\n    x: 1\n',
])('other layouts keep their data and comments: %j', (given) => {
  const value = { script: ' a\n\n  # b\n' };
  const appended = appendInYaml(given, ['list'], value);
  expect([yamlValueOf(appended), appended.includes('Kept.')]).toEqual([{ list: [{ x: 1 }, value] }, true]);
  expect(yamlValueOf(deleteInYaml(appended, ['list', 0]))).toEqual({ list: [value] });
});
