import type { Integration, Scan, ScanContext } from '../agent/integration.ts';
import { inTime } from './in-time.ts';
import { systemTime } from './system-clock.ts';

/** Enough for the first list of 10,000 pods. */
const scanTimeoutMs = 90_000;

/** Has one integration diagnose its cluster once. Nothing is changed. @throws why the cluster cannot be read */
export function scanIntegration(
  integration: Integration,
  settings: Record<string, unknown>,
  context: Pick<ScanContext, 'pathOf' | 'statusCauses' | 'logCauses'>,
): Promise<Scan> {
  return inTime(systemTime, scanTimeoutMs, (signal) =>
    integration.scan!(settings, { ...context, ...systemTime, signal }),
  );
}
