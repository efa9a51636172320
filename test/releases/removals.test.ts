import { expect, test } from 'vitest';
import { isFieldAnnounced, isNameAnnounced, removalsIn } from './removals.ts';

const removals = removalsIn(`# Changelog
## Unreleased
### Added
- The command \`added\`.
### Removed
- The command \`homeostat hold\` and the key \`limits.old\`. Use \`pause\` instead.
- The field \`needsYou[].title\`, and the route \`/v1/old\`.
## 0.1.0
### Removed
- The command \`earlier\`.
`);

test.each([
  ['command hold', true],
  ['command hold add --for', true],
  ['key policy .limits.old', true],
  ['key policy .limits.old[].inner', true],
  ['route get /v1/old', true],
  ['key policy .limits.older', false],
  ['key policy .limits', false],
  ['key config .hold', false],
  ['command pause --now', false],
  ['command added', false],
  ['command earlier', false],
])('the changelog lets "%s" vanish: %s', (line, isAnnounced) => {
  expect(isNameAnnounced(line, removals)).toBe(isAnnounced);
});

test('the changelog lets a JSON field vanish only if it names the field', () => {
  const paths = ['$.needsYou[].title', '$.needsYou[].question', '$.incidents[].title'];
  expect(paths.map((path) => isFieldAnnounced(path, removals))).toEqual([true, false, false]);
});
