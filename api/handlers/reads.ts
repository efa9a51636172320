import { type EntityRef, entityKey, type IncidentId } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import { phrase, t } from '../../model/messages/language.ts';
import { escapeKeepingNewlines } from '../../model/text.ts';
import { alertHygiene } from '../../views/alert-hygiene.ts';
import { withCard } from '../../views/approval-card/approval-card.ts';
import { approvalsView } from '../../views/approvals.ts';
import { changeSetsView } from '../../views/changes.ts';
import { explainedDecisionId } from '../../views/current-decisions.ts';
import { decisionView } from '../../views/decision.ts';
import { calibrationView, feedbackView } from '../../views/feedback.ts';
import { type ForecastsView, forecastsView } from '../../views/forecasts.ts';
import { findEntities, formatEntityCandidates, impactView } from '../../views/impact.ts';
import { incidentView } from '../../views/incident.ts';
import { incidentPage } from '../../views/incident-page.ts';
import { inventoryView } from '../../views/inventory.ts';
import { withInvestigation } from '../../views/investigation.ts';
import { modelsView } from '../../views/models.ts';
import { type Overview, overviewOf } from '../../views/overview.ts';
import { pipelineView } from '../../views/pipeline.ts';
import { resolveEntityName } from '../../views/query/names.ts';
import { repairsToKeep } from '../../views/repairs-to-keep.ts';
import { withSituation } from '../../views/situation/situation.ts';
import { situationSourcesOf } from '../../views/situation/sources.ts';
import { statusText } from '../../views/status-text.ts';
import type { ApiCaller } from '../access.ts';
import { agentFor, commandFilterOf, investigationsFor, readerOf } from '../caller-access.ts';
import type { ApiDependencies, ApiHandlers } from '../handler.ts';
import { openApiDocument } from '../openapi.ts';
import { HttpProblem } from '../problems.ts';
import { hasScope } from '../tokens.ts';
import { version } from '../version.ts';

type ReadNames =
  | 'healthz'
  | 'readyz'
  | 'metrics'
  | 'openapi'
  | 'status'
  | 'statusText'
  | 'sources'
  | 'commandResults'
  | 'repairsToKeep'
  | 'fleet'
  | 'incidents'
  | 'incident'
  | 'decision'
  | 'approvals'
  | 'inventory'
  | 'changeSets'
  | 'pipeline'
  | 'impact'
  | 'describe'
  | 'forecasts'
  | 'alerts'
  | 'feedback'
  | 'calibration'
  | 'models';

export function readOnlyApiHandlers({ agent, clock, metrics }: ApiDependencies): ApiHandlers<ReadNames> {
  const stagesNamed = (name: string) =>
    agent
      .pipeline()
      .find(name)
      .map(({ stage }) => stage.entity);
  const pipelineThrough = (entity?: EntityRef) =>
    pipelineView(agent.pipeline(), agent.knowledge(), clock.nowMs(), entity && agent.pipeline().nodeOf(entity));
  return {
    healthz: () => ({ status: 'ok', version }),
    readyz: () => readiness(agent.status('brief')),
    metrics: async () => new Response(await metrics.text(), { headers: { 'content-type': metrics.contentType } }),
    openapi: () => openApiDocument(),
    status: ({ context }) => overviewFor(agent, context.get('caller'), clock.nowMs()),
    statusText: ({ context, query }) => printedStatus(overviewFor(agent, context.get('caller'), clock.nowMs()), query),
    sources: () => ({ sources: agent.sources() }),
    commandResults: ({ context }) => ({
      commands: agent.commandResults?.(readerOf(agent, context.get('caller')).mayInspect === true) ?? [],
    }),
    repairsToKeep: ({ context }) => repairsToKeep(agentFor(agent, context.get('caller')).knowledge()),
    fleet: () => ({ fleet: agent.fleet() }),
    incidents: ({ query }) => incidentPage(agent.knowledge(), query, clock.nowMs()),
    ...investigatedHandlers({ agent, clock }),
    inventory: () => inventoryView(inventoryOf(agent.inventory())),
    changeSets: ({ context }) => {
      const caller = context.get('caller');
      const reader = {
        nowMs: clock.nowMs(),
        undoProtections: agent.status().undoProtections,
        checks: agent.changeChecks?.(),
        seesValues: caller !== null && hasScope(caller, 'logs'),
      };
      return { changes: changeSetsView(agent.knowledge(), agent.inventory(), reader) };
    },
    impact: ({ query }) => {
      const inventory = inventoryOf(agent.inventory());
      return impactView(inventory, onlyEntity(findEntities(inventory, query.entity), query.entity));
    },
    pipeline: ({ query: { stage } }) =>
      pipelineThrough(stage === undefined ? stage : onlyEntity(stagesNamed(stage), stage, 'stage')),
    describe: async ({ query }) => {
      const listed = findEntities(inventoryOf(agent.inventory()), query.entity);
      const entity = onlyEntity(listed.length > 0 ? listed : stagesNamed(query.entity), query.entity);
      const stage = agent.pipeline().nodeOf(entity) && pipelineThrough(entity).stages[0];
      return { entity, answers: await agent.describe(entity), ...(stage && { stage }) };
    },
    alerts: ({ query }) => alertHygiene(agent.knowledge(), query.fromMs, clock.nowMs()),
    feedback: () => feedbackView(agent.knowledge(), clock.nowMs()),
    calibration: () => calibrationView(agent.knowledge()),
    models: ({ query }) => modelsView(agent.knowledge(), query.series ?? null),
    forecasts: async ({ query: { entity: about = null, load, simulate } }) => {
      const forecasts = forecastsView(agent.knowledge(), {
        nowMs: clock.nowMs(),
        inventory: agent.inventory(),
        about,
        loadFactor: load,
      });
      const { predictionHorizonMs: horizonMs, notWatched } = agent.status();
      const view: ForecastsView = { ...forecasts, horizonMs, notWatched };
      if (!simulate || !agent.whatIf) return view;
      const entities = about === null ? [] : [onlyEntity(resolveEntityName(agent.queryContext(), about), about)];
      return { ...view, whatIf: await agent.whatIf({ type: 'load', factor: load ?? 1, entities }) };
    },
  };
}

function printedStatus(view: Overview, { format, width }: { format: string; width: number }): Response {
  const layout = { nowMs: view.situation.atMs, width: Math.max(40, width || Number.POSITIVE_INFINITY) };
  const text = format === 'json' ? JSON.stringify(view, null, 2) : statusText(view, layout);
  const headers = { 'content-type': 'text/plain; charset=utf-8' };
  return new Response(`${escapeKeepingNewlines(text)}\n`, { headers });
}

function readiness(status: { readonly ready: boolean; readonly notReadyWhy: string | null }) {
  if (status.ready) return { status: 'ready' } as const;
  throw new HttpProblem(
    503,
    'NOT_READY',
    status.notReadyWhy ?? phrase('the agent has no inventory of its cluster yet'),
    {
      hint: 'homeostat doctor',
    },
  );
}

export function throwNotFound(what: 'incident' | 'decision' | 'approval' | 'entity', id: string): never {
  const detail = {
    incident: t`no incident ${id}`,
    decision: t`no decision ${id}`,
    approval: t`no approval ${id}`,
    entity: t`no entity ${id}`,
  };
  throw new HttpProblem(404, 'NOT_FOUND', detail[what], {
    hint: phrase('list the ids with homeostat incident ls, audit ls or map'),
  });
}

function inventoryOf(inventory: Inventory | null): Inventory {
  return inventory ?? throwNoInventory();
}

export function throwNoInventory(): never {
  throw new HttpProblem(503, 'NO_INVENTORY', phrase('no collector has reported an inventory yet'), {
    hint: 'homeostat doctor',
  });
}

export function onlyEntity([entity, ...others]: readonly EntityRef[], name: string, parameter = 'entity'): EntityRef {
  if (entity === undefined) return throwNotFound('entity', name);
  if (others.length === 0) return entity;
  throw new HttpProblem(
    422,
    'ENTITY_AMBIGUOUS',
    () => t`${name} is ambiguous: it matches ${formatEntityCandidates([entity, ...others])}`,
    {
      hint: `${parameter}=${entityKey(entity)}`,
    },
  );
}

/** The views that include the model's findings, as far as the caller may read them. */
function investigatedHandlers({
  agent,
  clock,
}: Pick<ApiDependencies, 'agent' | 'clock'>): ApiHandlers<'incident' | 'decision' | 'approvals'> {
  return {
    incident({ id, context }) {
      const sources = sourcesFor(agent, context.get('caller'), clock.nowMs());
      const view = incidentView(sources.knowledge, id as IncidentId, sources.nowMs) ?? throwNotFound('incident', id);
      const reader = readerOf(agent, context.get('caller'));
      const newLogLines = agent.newLogLines(view.id, reader);
      const abnormalSeries = agent.abnormalSeries?.(view.id, reader) ?? [];
      return {
        ...withInvestigation(
          withSituation(sources, view, newLogLines),
          investigationsFor(agent, context.get('caller')),
        ),
        ...(newLogLines.length > 0 && { newLogLines }),
        ...(abnormalSeries.length > 0 && { abnormalSeries }),
      };
    },
    decision({ id, context }) {
      const sources = sourcesFor(agent, context.get('caller'), clock.nowMs());
      const decisionId = explainedDecisionId(agent.knowledge(), id) ?? throwNotFound('decision', id);
      const view = decisionView(sources.knowledge, decisionId, sources.nowMs) ?? throwNotFound('decision', id);
      return withCard(sources, view);
    },
    approvals({ context }) {
      const sources = sourcesFor(agent, context.get('caller'), clock.nowMs());
      return { approvals: approvalsView(sources.knowledge, sources.nowMs).map((view) => withCard(sources, view)) };
    },
  };
}

function sourcesFor(agent: ApiDependencies['agent'], caller: ApiCaller | null, nowMs: number) {
  const logLinesOf = (id: IncidentId) => agent.newLogLines(id, readerOf(agent, caller));
  return { ...situationSourcesOf(agentFor(agent, caller), nowMs), mayUse: commandFilterOf(agent, caller), logLinesOf };
}

function overviewFor(agent: ApiDependencies['agent'], caller: ApiCaller | null, nowMs: number): Overview {
  const overview = overviewOf({ ...agentFor(agent, caller), mayUse: commandFilterOf(agent, caller) }, nowMs, (id) =>
    agent.newLogLines(id, readerOf(agent, caller)),
  );
  const lookup = investigationsFor(agent, caller);
  return { ...overview, openIncidents: overview.openIncidents.map((incident) => withInvestigation(incident, lookup)) };
}
