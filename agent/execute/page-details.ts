import { fixStatements, objectStatement } from '../../model/conditions/condition-lines.ts';
import { type EntityRef, entityKey } from '../../model/entity.ts';
import type { Incident, RankedCause } from '../../model/incident.ts';
import { type Instance, type Inventory, isWorkProtectionVeto } from '../../model/inventory.ts';
import { phrase } from '../../model/messages/language.ts';
import { isStatement, type Statement, statement, templated, verbatimStatement } from '../../model/statement.ts';
import { sum } from '../../model/statistics.ts';
import { type LogLineSources, logLinesOfIncident } from '../analyze/detectors/incident-log-lines.ts';
import { readApplications } from '../analyze/slis/read-applications.ts';
import { impactsMax } from '../knowledge/briefing/briefing.ts';
import { type FaultSummary, inOwnersNames, summarizeFault } from '../knowledge/briefing/summary.ts';
import { summaryLines, summaryRows } from '../knowledge/briefing/summary-rows.ts';
import { applicationsOfIncident, withoutWorkOfOthers } from '../knowledge/briefing/work-impacts.ts';
import { workloadImpacts } from '../knowledge/briefing/workload-impacts.ts';
import { titleCauseOf } from '../knowledge/incident-title.ts';
import type { Decision, Knowledge } from '../knowledge/knowledge.ts';
import { redactText } from '../knowledge/redact.ts';
import { leadFaultOf } from '../knowledge/storms.ts';
import type { Monitor } from '../monitor/monitor.ts';
import { listApplications } from '../monitor/slis/applications.ts';
import { describeImpactForPage } from './page-impact.ts';

/** The sources of detail for a page: recent log lines and, if available, the inventory. */
type LogsAndInventory = Pick<Monitor, 'logs'> &
  Partial<Pick<Monitor, 'parts'>> & { readonly inventory: Inventory | null };

interface PageParts {
  /** What the agent is doing, or what the reader can do. */
  readonly next: readonly Statement[];
  /** The repair that is offered, blocked or running. */
  readonly decision?: Decision | null;
  readonly predicted?: readonly Statement[];
  readonly cause?: RankedCause | undefined;
}

export interface PageScope extends LogLineSources {
  readonly knowledge: Knowledge;
}

/** Their evidence is the prediction, which a notification already gives with the current time left. */
const predictedCauses: readonly string[] = ['memory-leak', 'resource-leak', 'resource-exhaustion', 'disk-fill'];

/** The body of every page about an open incident: its summary and, if there is no repair, the details of its cause. */
export function describeIncidentForPage(
  scope: PageScope,
  incident: Incident,
  nowMs: number,
  parts: PageParts,
): Statement[] {
  const { knowledge, monitor } = scope;
  const { next, decision = null, predicted = [], cause: diagnosed = titleCauseOf(knowledge, incident) } = parts;
  const cause = diagnosed && withoutAvertedForecast(diagnosed, monitor.parts);
  const signals = incident.signalIds.flatMap((id) => knowledge.signals.get(id) ?? []);
  const inventory = monitor.observedInventory;
  const work = readApplications(monitor, nowMs, applicationsOfIncident(listApplications(monitor), inventory, incident));
  const applications = withoutWorkOfOthers(work, incident, knowledge.incidents.values());
  const lost = [...describeImpactForPage(scope, incident, nowMs), ...predicted];
  const short = workloadImpacts(monitor.inventory, signals)
    .slice(0, Math.max(1, impactsMax - 1 - lost.length))
    .map(({ title, detail }) => statement('about', { what: title, why: detail }));
  // A storm's page may go to one team, so it quotes no log of another.
  const logLines = logLinesOfIncident(scope, leadFaultOf(knowledge, incident)).map((line) => ({
    ...line,
    source: line.entity.id,
  }));
  const subject = { incident, decision, cause, applications, impacts: [...lost, ...short], logLines };
  const summary = withinPage(summarizeFault({ knowledge, inventory, nowMs }, subject), decision);
  if (predicted.length > 0 && predictedCauses.includes(cause?.kind ?? ''))
    return summaryLines(summaryRows({ ...summary, evidence: [], sinceMs: null }, next));
  const lines = summaryLines(summaryRows(summary, next, nowMs));
  const runbook = cause?.condition?.runbook;
  if (decision !== null) return runbook ? [...lines, ...fixStatements({ runbook })] : lines;
  if (summary.causeBy === 'model') return lines;
  const named = (line: Statement) => inOwnersNames(line, summary);
  const ofCause = cause ? describeCauseForPage(cause, monitor) : describeSharedFailureTraits(incident.entity, monitor);
  return withDetailsThatFit(lines, summary.moreEvidence.map(named), ofCause.map(named));
}

const stormLinesMax = 3;

/** A storm's request may have a danger for each of its parts, and a pager would cut off the rest. Its card shows them all. */
function withinPage(summary: FaultSummary, decision: Decision | null): FaultSummary {
  if (decision?.plan.parts === undefined || summary.repair === null) return summary;
  const some = (lines: readonly Statement[]) =>
    lines.length <= stormLinesMax
      ? lines
      : [
          ...lines.slice(0, stormLinesMax),
          templated(
            phrase('{0} more; read them with: {1}'),
            lines.length - stormLinesMax,
            `homeostat why ${decision.id}`,
          ),
        ];
  return {
    ...summary,
    dangers: some(summary.dangers),
    repair: { ...summary.repair, downtime: some(summary.repair.downtime) },
  };
}

/** A phone shows about 1,000 characters at once. The commands that end a page take the rest. */
const pageCharsMax = 900;

/** About how long a text is once it is rendered. The sentence of a code is not known here, and counts as a short one. */
function charsOf(text: unknown): number {
  if (Array.isArray(text)) return sum(text.map(charsOf));
  if (!isStatement(text)) return typeof text === 'object' ? 0 : String(text).length;
  const isLiteral = ['templated', 'quoted', 'about'].includes(text.code);
  return (isLiteral ? 2 : 20) + charsOf(Object.values(text.values));
}

/** Leaves out the lesser evidence first, and then the older of the quoted log lines. The summary itself is never cut. */
function withDetailsThatFit(summary: Statement[], evidence: Statement[], ofCause: Statement[]): Statement[] {
  const quotes = ofCause.filter(({ code }) => code === 'quoted');
  const expendable = [...evidence.toReversed(), ...quotes.slice(0, -1)];
  let details = [...evidence, ...ofCause];
  for (const line of expendable)
    if (charsOf([...summary, ...details]) > pageCharsMax) details = details.filter((other) => other !== line);
  return details.length === 0 ? summary : [...summary, templated(phrase('More evidence:')), ...details];
}

/** The details of a cause, with the instance's last log lines. Those go only to operators, never to an LLM. */
export function describeCauseForPage(
  { entity, condition }: Pick<RankedCause, 'entity' | 'condition'>,
  { logs, inventory }: LogsAndInventory,
): Statement[] {
  const logLines = instancesToQuote(entity, inventory?.instances ?? []).flatMap((instanceId) => {
    const lines = logs.lastLines({ kind: 'instance', id: instanceId });
    return lines.length === 0
      ? []
      : [statement('wrote-last', { instance: instanceId }), ...lines.map((line) => verbatimStatement(`> ${line}`))];
  });
  return [
    // The page names the entity already, so the object is news only if it is another one.
    ...(condition && condition.object.name !== entity.id ? [objectStatement(condition)] : []),
    ...(entity.kind === 'instance' ? [] : describeProtectedWork(entity, inventory)),
    ...describeSharedFailureTraits(entity, { logs, inventory }),
    ...logLines,
  ];
}

/** The first instance of a node or workload that the agent must not interrupt, and why. */
function describeProtectedWork({ kind, id }: EntityRef, inventory: Inventory | null): Statement[] {
  const within = new Set(
    inventory?.instances.filter((one) => id === (kind === 'node' ? one.nodeId : one.workloadId)).map((one) => one.id),
  );
  const found = inventory?.objections?.find(
    (one) =>
      within.has(one.instanceId) &&
      isWorkProtectionVeto(one.code) &&
      !one.exceptRollouts &&
      (kind === 'node' || !one.onlyAgainst),
  );
  if (found === undefined) return [];
  const { by: source, instanceId: instance, code: objection, of, values: numbers } = found;
  return [statement('objection', { source, instance, objection, of: entityKey(of), numbers })];
}

/** A diagnosis keeps a forecast after it was averted, as by a longer retention. Its deadline and fix would mislead. */
function withoutAvertedForecast(cause: RankedCause, parts: LogsAndInventory['parts']): RankedCause {
  if (cause.condition?.dueAtMs === undefined) return cause;
  const { fix, ...condition } = cause.condition;
  const current = parts?.values().find(({ source }) => source === condition.source)?.part.conditions;
  if (!current?.every(({ key }) => key !== condition.key)) return cause;
  const summary = templated(
    phrase('The forecast {0} for {1} is no longer reported'),
    condition.type,
    condition.object.name,
  );
  return { ...cause, condition: { ...condition, summary, evidence: [] } };
}

/**
 * What a workload's unhealthy instances have in common (node, version, exit code, log line), which hints at a cause
 * that a restart will not fix.
 */
export function describeSharedFailureTraits(
  { kind, id }: EntityRef,
  { logs, inventory }: LogsAndInventory,
): Statement[] {
  const all = inventory?.instances ?? [];
  const workloadId = kind === 'workload' ? id : all.find((one) => kind === 'instance' && one.id === id)?.workloadId;
  const members = all.filter((one) => one.workloadId === workloadId);
  const unhealthy = members.filter(({ state, ready }) => state !== 'running' || ready === false);
  if (unhealthy.length < 2) return [];
  const shared = <Value>(of: (one: Instance) => Value | null | undefined): Value | null =>
    new Set(unhealthy.map(of)).size === 1 ? (of(unhealthy[0]!) ?? null) : null;
  const found = {
    node: shared(({ nodeId }) => nodeId),
    version: shared(({ version }) => version),
    exitCode: shared(({ state, exits }) => (state === 'running' ? null : exits.at(-1)?.code)),
    // Mask digits, because timestamps and ids differ for the same fault. Redact first, because secrets are not
    // recognized once masked.
    line: shared((one) => {
      const line = logs.lastLines({ kind: 'instance', id: one.id }).at(-1);
      return line && redactText(line).replaceAll(/\d+/g, '#');
    }),
  };
  return Object.values(found).every((value) => value === null)
    ? []
    : [statement('have-in-common', { count: unhealthy.length, ...found })];
}

/**
 * Picks the instance whose log lines go into the page. For a workload, this is its first instance that is not running.
 */
function instancesToQuote({ kind, id }: EntityRef, instances: readonly Instance[]): string[] {
  if (kind === 'instance') return [id];
  const down = instances.find((one) => kind === 'workload' && one.workloadId === id && one.state !== 'running');
  return down === undefined ? [] : [down.id];
}
