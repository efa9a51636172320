import { expect, test } from 'vitest';
import { builtInProfiles } from '../../config/profile-files.ts';
import { kubeConditionTypes } from '../../engines/kubernetes/conditions/condition-types.ts';

test("no profile's condition has the id of one of Kubernetes, whose text and remedy it would replace", () => {
  const ids = builtInProfiles().flatMap(({ conditions }) => conditions.map(({ id }) => id));
  expect(ids).toContain('blackbox-probe-failing');
  expect(kubeConditionTypes.filter(({ id }) => ids.includes(id))).toEqual([]);
});
