import type { KubeCondition } from '../../objects.ts';
import { sanitizeKubeMessage } from '../cause.ts';
import { firstValueAtFieldPath, locateFields } from '../field-paths.ts';
import type { KubeCustomResource } from '../snapshot.ts';
import { formatKubeStatusCondition, isKubeObjectSuspended, statusConditionsOf } from '../statuses.ts';
import { type HealthTests, isHealthFieldPath, operatorHealthOf } from './operators.ts';

/** One sign of health in an object's status. */
export interface HealthSign {
  readonly reason: string;
  readonly line: string;
  readonly condition?: KubeCondition;
}

export const healthSignOf = (condition: KubeCondition): HealthSign => ({
  reason: condition.reason ?? condition.type,
  line: formatKubeStatusCondition(condition),
  condition,
});

export function healthSignsOf(object: KubeCustomResource, tests: HealthTests = {}): HealthSign[] {
  return Object.entries(tests).flatMap(([key, pattern]) => {
    if (!isHealthFieldPath(key))
      return statusConditionsOf(object)
        .filter(({ type, status, reason = '' }) => type === key && pattern.test(`${status} ${reason}`))
        .map(healthSignOf);
    return locateFields(object, key)
      .filter(({ value }) => typeof value !== 'object' && pattern.test(String(value)))
      .map(({ path, value, parent }) => {
        const detail = firstValueAtFieldPath(parent, 'message|reason|error');
        const more = typeof detail === 'string' && detail !== value ? `: ${detail}` : '';
        return { reason: String(value), line: `${path}=${sanitizeKubeMessage(`${value}${more}`)}` };
      });
  });
}

export const isResourceStoppedOnPurpose = (object: KubeCustomResource): boolean =>
  Boolean(object.metadata.deletionTimestamp) ||
  isKubeObjectSuspended(object) ||
  healthSignsOf(object, operatorHealthOf(object.apiVersion, object.kind)?.idle).length > 0;
