import { expect, test } from 'vitest';
import { compilePolicy } from '../../agent/policy/policy-reader.ts';

test('an error quotes a value in the case in which it was written', () => {
  expect(compilePolicy('{ version: 1, name: p, timezone: UTC, extends: Ask@2 }', 'policy.yaml')).toMatchObject({
    problems: [{ message: 'extends: Ask@2 is not known here', hint: expect.stringContaining('did you mean ask@2') }],
  });
});
