import type { ControlPlane } from './control-plane.ts';

/** Makes an object's writes an hour old, so that a test need not wait for a deadline. */
export async function backdateWrites(plane: ControlPlane, path: string): Promise<void> {
  const [{ metadata }, time] = [await plane.get(path), new Date(Date.now() - 3_600_000).toISOString()];
  // The API server ignores a change of the times alone.
  await plane.set(path, {
    '/metadata/managedFields': metadata.managedFields!.map((one) => ({
      ...one,
      time,
      manager: `${one.manager}-earlier`,
    })),
  });
}
