import type { ControlRecord } from '../../model/record.ts';

/** The record of a rejected policy file, until a valid file has loaded; otherwise null. */
export function unresolvedPolicyRejection({
  controls,
}: {
  readonly controls: readonly ControlRecord[];
}): ControlRecord | null {
  // The platform's limits are journalled as `policy-loaded` too, without a mode.
  const last = controls.findLast(
    ({ event, mode }) => event === 'policy-rejected' || (event === 'policy-loaded' && mode !== null),
  );
  return last?.event === 'policy-rejected' ? last : null;
}
