/** Causes that say where a fault shows, and not what it is. */
export const placeOnlyCauses: ReadonlySet<string> = new Set([
  'failing-service',
  'slow-service',
  'traffic-lost',
  'slow-sink',
  'errors-logged',
]);
