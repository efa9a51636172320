import { createHash } from 'node:crypto';
import { z } from 'zod';
import { changeKinds } from '../../model/changes/reported-change.ts';
import type { ChangeObservation } from '../../model/observation.ts';
import { safeLinkOf } from '../../model/strings/link.ts';
import { validateBody } from '../body.ts';

const text = z.string().min(1).max(500);
/**
 * An optional short string, such as a version or image name. 200 characters are enough for an image name with its
 * digest.
 */
const value = z.string().max(200).nullish();

const change = z.object({
  what: text.describe('one-line summary, such as `checkout 1.8.2`'),
  kind: z.enum(changeKinds).default('deploy'),
  target: value.describe('the changed entity, such as `workload/checkout` or `checkout`; default: the whole cluster'),
  from: value.describe('version, image or hash before the change; never the content of a secret'),
  to: value.describe('version, image or hash after the change'),
  by: value.describe('who changed it'),
  commit: value,
  link: z.string().nullish().transform(safeLinkOf),
  at: z.iso.datetime({ offset: true }).optional().describe('time of the change; default: now'),
  id: value.describe('id for deduplicating repeated reports; default: derived from the other fields'),
});

/**
 * A change wrapped in a structured-mode CloudEvent:
 * https://github.com/cloudevents/spec/blob/v1.0.2/cloudevents/formats/json-format.md
 */
const cloudEvent = z.object({
  specversion: z.literal('1.0'),
  id: z.string().min(1).max(200),
  source: z.string().min(1).max(200),
  subject: value,
  time: z.iso.datetime({ offset: true }).optional(),
  data: change,
});

type ReportedChange = z.output<typeof change>;

/** Parses a reported change, either plain or wrapped in a CloudEvent. */
export function parseReportedChange(body: unknown): ReportedChange {
  if (typeof body !== 'object' || body === null || !('specversion' in body)) return validateBody(change, body);
  const { id, source, subject, time, data } = validateBody(cloudEvent, body);
  return { ...data, id: `${source} ${id}`, target: data.target ?? subject, at: data.at ?? time };
}

/** Converts a change reported by webhook, such as a deploy, to the agent's input format. */
export function changeObservationOf(reported: ReportedChange, nowMs: number): ChangeObservation {
  const { what, kind, target = null, from = null, to = null, by = null, commit = null, link, at, id } = reported;
  const own = id ?? createHash('sha256').update(JSON.stringify(reported)).digest('hex').slice(0, 16);
  const madeAtMs = at === undefined ? nowMs : Date.parse(at);
  const about = { target, from, to, by, commit, link, madeAtMs };
  return {
    kind: 'change',
    source: 'changes',
    observedAtMs: nowMs,
    change: { id: own, kind, text: what, ...about },
  };
}
