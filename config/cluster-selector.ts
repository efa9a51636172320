import { z } from 'zod';
import { phrase } from '../model/messages/language.ts';
import { type ClusterSelector, labelNamePattern } from '../model/telemetry/cluster-selector.ts';
import type { IntegrationConfig, IntegrationKind } from './integrations.ts';

export const clusterSelectorSchema = z.record(
  z.string().regex(labelNamePattern, phrase('is not the name of a label')),
  z.string(),
);

/** Gives the selector to an integration that takes one as `only`, unless it has its own. */
export function withClusterSelector<Entry extends IntegrationConfig>(
  entry: Entry,
  kinds: readonly IntegrationKind[],
  selector: ClusterSelector | undefined,
): Entry {
  const isTaken = selector && kinds.some(({ kind, selectsCluster }) => selectsCluster && kind === entry.kind);
  return isTaken ? { ...entry, settings: { ...entry.settings, only: entry.settings.only ?? selector } } : entry;
}
