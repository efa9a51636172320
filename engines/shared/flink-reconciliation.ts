import { z } from 'zod';
import { tryParseJson } from '../../model/strings/json.ts';

/* What the Flink and Kubernetes integrations must agree on about the Flink operator's resources. */

/** Three times Flink's default savepoint timeout. */
export const flinkChangeDeadlineMinutes = 30;

const reconciledSpec = z.object({ resource_metadata: z.object({ metadata: z.object({ generation: z.number() }) }) });

interface ReconciledStatus {
  readonly observedGeneration?: number | null | undefined;
  readonly lifecycleState?: string | null | undefined;
  readonly reconciliationStatus?: { readonly lastReconciledSpec?: string | null | undefined } | null | undefined;
}

/**
 * Before 1.8, the operator records the generation only inside the spec that it reconciled. Releases too old to have a
 * `lifecycleState` do not keep that up to date.
 */
export function flinkObservedGenerationOf(status: ReconciledStatus): number | undefined {
  if (status.observedGeneration != null || !status.lifecycleState) return status.observedGeneration ?? undefined;
  const { data } = reconciledSpec.safeParse(tryParseJson(status.reconciliationStatus?.lastReconciledSpec ?? ''));
  return data?.resource_metadata.metadata.generation;
}
