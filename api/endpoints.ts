import { z } from 'zod';
import { durationMsSchema } from '../config/units.ts';
import { type EntityKind, type EntityRef, entityKinds } from '../model/entity.ts';
import { askEndpoints } from './ask-endpoints.ts';
import type { ApiEndpoint } from './endpoint-definition.ts';
import { entityEndpoints } from './entity-endpoints.ts';
import { eventsQuery } from './events-query.ts';
import { feedbackEndpoints } from './feedback-endpoints.ts';
import { hookEndpoints } from './hook-endpoints.ts';
import { incidentPageQuery } from './incident-page-query.ts';
import { otlpMediaTypes } from './ingest/otlp-response.ts';
import { mcpEndpoint } from './mcp-endpoint.ts';
import { outstandingEndpoints } from './outstanding-endpoints.ts';
import { policyEndpoints } from './policy-endpoints.ts';
import { proposalEndpoints } from './proposal-endpoints.ts';
import { rolloutEndpoints } from './rollout-endpoints.ts';

const kibibyte = 1024;
export const commandBodyBytesMax = 64 * kibibyte;
const telemetryBytesMax = 4 * kibibyte * kibibyte;

const why = z.string().min(1).max(500).describe('the reason, kept in the journal');
const reason = z
  .string()
  .max(500)
  .nullish()
  .transform((text) => text ?? null);

/** An entity reference, written as `kind/id` or `{ kind, id }`. */
const entity = z
  .union([z.strictObject({ kind: z.enum(entityKinds), id: z.string().min(1) }), z.string()])
  .transform((value, context): EntityRef => {
    if (typeof value !== 'string') return value;
    const slash = value.indexOf('/');
    const kind = value.slice(0, slash);
    if (slash > 0 && slash < value.length - 1 && entityKinds.includes(kind as EntityKind)) {
      return { kind: kind as EntityKind, id: value.slice(slash + 1) };
    }
    context.addIssue({
      code: 'custom',
      message: `"${value}" is not an entity; write kind/id, such as instance/worker-3`,
    });
    return z.NEVER;
  });

/** Maximum duration of a hold or silence (30 days), so that a forgotten one still expires. */
const forMsMax = 30 * 86_400_000;
const forMs = durationMsSchema.refine((ms) => ms > 0 && ms <= forMsMax, 'must be greater than 0 and at most 30d');

const series = z.string().min(1).max(300).describe('such as queue/orders:queue.depth');
const command = z.object({ ok: z.literal(true), message: z.string() });
const anyObject = z.looseObject({});

/**
 * Settings shared by the three OTLP/HTTP endpoints (metrics, logs, traces):
 * https://opentelemetry.io/docs/specs/otlp/#otlphttp-request
 */
const otlp = {
  method: 'post',
  scope: 'ingest',
  bodyBytesMax: telemetryBytesMax,
  body: z.custom<Uint8Array>(),
  takes: Object.values(otlpMediaTypes),
} as const;

export const apiEndpoints = {
  healthz: { method: 'get', path: '/healthz', scope: 'read', summary: 'Liveness: the process is running' },
  readyz: {
    method: 'get',
    path: '/readyz',
    scope: 'read',
    summary: 'Readiness: the agent has an inventory of its cluster',
  },
  metrics: {
    method: 'get',
    path: '/metrics',
    scope: 'read',
    summary: 'Metrics of the agent, in the Prometheus text format',
    answers: z.string(),
    mediaType: 'text/plain',
  },
  openapi: {
    method: 'get',
    path: '/openapi.json',
    scope: 'read',
    summary: 'This document',
    answers: z.object({
      openapi: z.string(),
      info: z.object({ title: z.string(), version: z.string() }),
      paths: z.record(z.string(), z.unknown()),
    }),
  },
  status: {
    method: 'get',
    path: '/v1/status',
    scope: 'read',
    summary: 'Pending approvals, open incidents and recent actions',
  },
  statusText: {
    method: 'get',
    path: '/v1/status.txt',
    scope: 'read',
    summary: 'The status as `homeostat status` prints it',
    query: z.object({
      format: z.enum(['text', 'json']).default('text'),
      width: z.coerce.number().int().min(0).max(10_000).default(0).describe('columns to wrap at; 0 for whole lines'),
    }),
    answers: z.string(),
    mediaType: 'text/plain',
  },
  sources: {
    method: 'get',
    path: '/v1/sources',
    scope: 'read',
    summary: 'Telemetry sources: delay, completeness, and dropped data with its fix',
  },
  commandResults: {
    method: 'get',
    path: '/v1/commands',
    scope: 'read',
    summary:
      'The last result of each accepted probe, inspection and gauge, and whether a probe is suspect; output needs the scope inspect',
  },
  repairsToKeep: {
    method: 'get',
    path: '/v1/repairs-to-keep',
    scope: 'read',
    summary:
      'The written repairs that have ended incidents, with their exact steps, and who has queued each for review',
  },
  fleet: {
    method: 'get',
    path: '/v1/fleet',
    scope: 'read',
    summary:
      'All agents that share the database: incidents, owners, policy differences and playbook results; null without a fleet',
  },
  incidents: {
    method: 'get',
    path: '/v1/incidents',
    scope: 'read',
    summary: 'Incidents, the open ones first',
    query: incidentPageQuery,
  },
  incident: {
    method: 'get',
    path: '/v1/incidents/:id',
    scope: 'read',
    summary: 'One incident with its timeline',
  },
  decision: {
    method: 'get',
    path: '/v1/decisions/:id',
    scope: 'read',
    summary:
      'One decision: evidence, plan, rehearsal, verdict, approval, actions and outcome. The id of an incident names its present decision',
  },
  approvals: {
    method: 'get',
    path: '/v1/approvals',
    scope: 'read',
    summary: 'Pending approval requests',
  },
  answer: {
    method: 'post',
    path: '/v1/approvals/:id/answer',
    scope: 'answer',
    summary: 'Approves or rejects one plan, named by the id of its decision or of its incident',
    needsIdempotencyKey: true,
    body: z.strictObject({
      answer: z.enum(['approve', 'reject', 'deny']).describe('`deny` is an alias of `reject`'),
      planHash: z.string().min(1).describe('hash of the plan that was reviewed; an answer for another plan is refused'),
      reason,
    }),
    answers: command,
  },
  revoke: {
    method: 'post',
    path: '/v1/approvals/:id/revoke',
    scope: 'answer',
    summary: 'Revokes an approval before its plan starts',
    body: z.strictObject({ reason }),
    answers: command,
  },
  own: {
    method: 'post',
    path: '/v1/incidents/:id/own',
    scope: 'answer',
    summary: 'Takes ownership of an incident, which acknowledges all of its pages',
    body: z.strictObject({}),
    answers: command,
  },
  keep: {
    method: 'post',
    path: '/v1/incidents/:id/keep',
    scope: 'answer',
    summary: 'Queues the written repair that ended an incident for `homeostat review`; it accepts nothing',
    body: z.strictObject({}),
    answers: command,
  },
  override: {
    method: 'post',
    path: '/v1/incidents/:id/override',
    scope: 'answer',
    summary:
      'Lists the limits that block an incident’s remediation; with `for` and `why`, overrides those that the policy allows the caller to',
    body: z
      .strictObject({ for: forMs.optional(), why: why.optional() })
      .refine(
        (body) => (body.for === undefined) === (body.why === undefined),
        'needs both `for` and `why`, or neither',
      ),
  },
  silence: {
    method: 'post',
    path: '/v1/incidents/:id/silence',
    scope: 'answer',
    summary: 'Stops pages and remediation for an incident for a while; `mute` stops pages only',
    body: z.strictObject({ for: forMs, why }),
    answers: command,
  },
  mute: {
    method: 'post',
    path: '/v1/incidents/:id/mute',
    scope: 'answer',
    summary: 'Mutes the pages of an incident for a while; remediation continues',
    body: z.strictObject({ for: forMs, why }),
    answers: command,
  },
  unmute: {
    method: 'post',
    path: '/v1/incidents/:id/unmute',
    scope: 'answer',
    summary: 'Ends a mute, and leaves a silence in force',
    body: z.strictObject({ why: why.optional() }),
    answers: command,
  },
  resumeIncident: {
    method: 'post',
    path: '/v1/incidents/:id/resume',
    scope: 'answer',
    summary: 'Ends both the mute and the silence of an incident',
    body: z.strictObject({ why }),
    answers: command,
  },
  accept: {
    method: 'post',
    path: '/v1/incidents/:id/accept',
    scope: 'answer',
    summary: 'Closes an incident by accepting the current level; only a worse level opens a new one',
    body: z.strictObject({ why }),
    answers: command,
  },
  ...proposalEndpoints,
  ...entityEndpoints,
  ...policyEndpoints,
  ...rolloutEndpoints,
  ...feedbackEndpoints,
  stopAfterStep: {
    method: 'post',
    path: '/v1/decisions/:id/stop-after-step',
    scope: 'answer',
    summary: 'Stops a running plan after its current step',
    body: z.strictObject({ why }),
    answers: command,
  },
  pause: {
    method: 'post',
    path: '/v1/pause',
    scope: 'admin',
    summary: 'Stops new plans; with `now`, stops all actions immediately',
    body: z.strictObject({ why, now: z.boolean().default(false) }),
    answers: command,
  },
  resume: {
    method: 'post',
    path: '/v1/resume',
    scope: 'admin',
    summary: 'Ends a pause and releases STOP',
    body: z.strictObject({ why }),
    answers: command,
  },
  hold: {
    method: 'post',
    path: '/v1/hold',
    scope: 'admin',
    summary: 'Puts an entity on hold: blocks actions on it for a while',
    body: z.strictObject({ entity, for: forMs, why }),
    answers: command,
  },
  release: {
    method: 'post',
    path: '/v1/release',
    scope: 'admin',
    summary: 'Ends a hold',
    body: z.strictObject({ entity, why }),
    answers: command,
  },
  restart: {
    method: 'post',
    path: '/v1/restart',
    scope: 'admin',
    summary: 'Starts a rolling restart of a workload',
    body: z.strictObject({ workload: z.string().min(1), why }),
    answers: command,
  },
  ...outstandingEndpoints,
  resetBreaker: {
    method: 'post',
    path: '/v1/breakers/reset',
    scope: 'admin',
    summary: 'Resets the circuit breaker of an entity',
    body: z.strictObject({ entity, why }),
    answers: command,
  },
  resetRecord: {
    method: 'post',
    path: '/v1/records/reset',
    scope: 'admin',
    summary: 'Resets the track record of a rule',
    body: z.strictObject({ rule: z.string().min(1), why }),
    answers: command,
  },
  pinModel: {
    method: 'post',
    path: '/v1/models/pin',
    scope: 'admin',
    summary: 'Pins a model to a series regardless of scores',
    body: z.strictObject({ series, model: z.string().min(1).max(100), why }),
    answers: command,
  },
  unpinModel: {
    method: 'post',
    path: '/v1/models/unpin',
    scope: 'admin',
    summary: 'Unpins a series, so that its model is chosen by score again',
    body: z.strictObject({ series, why }),
    answers: command,
  },
  rollBackModel: {
    method: 'post',
    path: '/v1/models/rollback',
    scope: 'admin',
    summary: 'Rolls a series back to its previous model, and pins that model',
    body: z.strictObject({ series, why }),
    answers: command,
  },
  models: {
    method: 'get',
    path: '/v1/models',
    scope: 'read',
    summary: 'The model registry: active models and challengers, with scores, lineage and changes',
    query: z.object({ series: z.string().min(1).optional() }),
  },
  pipeline: {
    method: 'get',
    path: '/v1/pipeline',
    scope: 'read',
    summary: 'The stages of the data pipelines, or those before and behind one stage',
    query: z.object({ stage: z.string().min(1).optional() }),
  },
  impact: {
    method: 'get',
    path: '/v1/impact',
    scope: 'read',
    summary: 'What stops if an entity stops',
    query: z.object({ entity: z.string().min(1) }),
  },
  describe: {
    method: 'get',
    path: '/v1/describe',
    // Logs may be sensitive, so anonymous local reads are not allowed.
    scope: 'logs',
    summary: 'Details of an entity, queried from its engines: logs, events, consumers',
    query: z.object({ entity: z.string().min(1) }),
  },
  ...askEndpoints,
  forecasts: {
    method: 'get',
    path: '/v1/forecasts',
    scope: 'read',
    summary: 'Forecasts and failure predictions, the soonest limit first',
    query: z.object({
      entity: z.string().min(1).optional(),
      load: z.coerce.number().positive().max(10_000).optional().describe('what-if load factor'),
      simulate: z.literal('true').optional().describe('also simulate `load`, which may take 45 s'),
    }),
  },
  alerts: {
    method: 'get',
    path: '/v1/alerts',
    scope: 'read',
    summary: 'Noisy, duplicate or late alert rules, each with a suggested change',
    query: z.object({ fromMs: z.coerce.number().min(0).default(0) }),
  },
  events: {
    method: 'get',
    path: '/v1/events',
    scope: 'read',
    summary: 'Journal rows as CloudEvents; resumes after Last-Event-ID',
    query: eventsQuery,
    answers: z.string(),
    mediaType: 'text/event-stream',
  },
  ticket: {
    method: 'post',
    path: '/v1/tickets',
    scope: 'read',
    summary:
      'Creates a sign-in ticket for the web UI (`/#ticket=TICKET`) with this token’s scopes; it works once, within two minutes',
    body: z.strictObject({}),
    answers: z.object({ ticket: z.string() }),
  },
  mcp: mcpEndpoint,
  ...hookEndpoints,
  alertmanager: {
    method: 'post',
    path: '/v1/hooks/alertmanager',
    scope: 'ingest',
    summary: 'Alertmanager webhook, version 4',
    bodyBytesMax: telemetryBytesMax,
    body: anyObject,
  },
  otlpMetrics: { ...otlp, path: '/v1/otlp/v1/metrics', summary: 'Metrics by OTLP, in JSON or protocol buffers' },
  otlpLogs: { ...otlp, path: '/v1/otlp/v1/logs', summary: 'Logs by OTLP, in JSON or protocol buffers' },
  otlpTraces: { ...otlp, path: '/v1/otlp/v1/traces', summary: 'Spans by OTLP, in JSON or protocol buffers' },
} as const satisfies Readonly<Record<string, ApiEndpoint>>;

export type EndpointName = keyof typeof apiEndpoints;
