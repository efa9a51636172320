import { z } from 'zod';
import { contentHashOf } from '../../agent/knowledge/hash-chain.ts';
import type { AgentReport, FleetQueryResult, FleetUpdate } from '../../model/cluster/fleet.ts';
import { tryParseJson } from '../../model/strings/json.ts';
import { escapeForDisplay } from '../../model/text.ts';

const text = z.string().transform((value) => escapeForDisplay(value, 1_000));
const count = z.int().min(0);
export const reportedIncidentsMax = 50;

/**
 * Schema of the status report that each agent shares with the others. It uses plain strings rather than enums, so that
 * agents of different versions can read it.
 */
const schema = z.object({
  isEdge: z.boolean(),
  state: text,
  mode: text,
  policy: text,
  /** Hash of the fleet-wide safety limits that this agent currently enforces. */
  limits: text.nullable(),
  settings: z.array(z.tuple([text, text])),
  open: count,
  incidents: z
    .array(
      z.object({
        id: text,
        severity: count,
        state: text,
        title: z.object({ en: text, ko: text }),
        owner: text.nullable(),
        called: z.array(text),
      }),
    )
    .max(reportedIncidentsMax),
  experience: z.array(z.object({ playbook: text, cause: text, succeeded: count, failed: count })),
});

export type FleetReport = z.output<typeof schema>;

/** A short hash that identifies a version of the fleet-wide safety limits; null if there are none. */
export const platformLimitsVersion = (limits: string | null): string | null =>
  limits ? contentHashOf(limits).slice(0, 16) : null;

/** Returns null if the stored text is not a valid report. */
export function parseFleetReport({ report }: AgentReport): FleetReport | null {
  return schema.safeParse(tryParseJson(report)).data ?? null;
}

/**
 * The shared data that one agent uses: the fleet-wide safety limits, and how well playbooks worked for the other
 * agents.
 */
export function sharedFleetDataForAgent(name: string, { limits, words }: FleetQueryResult): FleetUpdate {
  return {
    limits,
    priors: words.flatMap((stored) => (stored.agent === name ? [] : (parseFleetReport(stored)?.experience ?? []))),
  };
}
