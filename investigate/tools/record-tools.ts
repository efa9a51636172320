import { datedDiagnosis, datedSignal } from '../../agent/knowledge/dated-figures.ts';
import { listedIncidents, symptomAlertsOf } from '../../agent/knowledge/incident-queries.ts';
import { incidentStartMs } from '../../agent/knowledge/incident-start.ts';
import type { Decision } from '../../agent/knowledge/knowledge.ts';
import { isSameRelease } from '../../model/changes/versions.ts';
import type { Condition } from '../../model/conditions/condition.ts';
import { conditionLinesWithoutFix, diagnosisConditions } from '../../model/conditions/condition-lines.ts';
import { entityKey } from '../../model/entity.ts';
import type { Evidence, Incident } from '../../model/incident.ts';
import type { ToolFact } from '../../model/investigation/investigation.ts';
import { investigatorTexts as words } from '../../model/messages/en/answers.ts';
import { t, translated } from '../../model/messages/language.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import type { Signal } from '../../model/signal.ts';
import { formatTimeOfDay } from '../../model/text.ts';
import { whatBreaksNext } from '../../views/breaks-next/breaks-next.ts';
import { upcomingFailureFactId, upcomingFailureSentence } from '../../views/breaks-next/text.ts';
import { decisionState } from '../../views/decision.ts';
import { alertDetailLines, relatedAlertOf, relatedAlertText } from '../../views/incident-background.ts';
import { decisionStepsText, incidentCauseText, relatedIncidents } from '../../views/query/related-incidents.ts';
import { incidentDecisions } from '../../views/query/similar-incidents.ts';
import { filterNearQueriedEntity, proximityToQueriedEntity, type ToolScope } from '../../views/query/tool-scope.ts';

/* Investigation tools that read the agent's own records, such as incidents, decisions and forecasts. */

/**
 * Whether a tool result describes a problem that an engine or an alert reported. Such results may quote logs, so they
 * are treated as untrusted text when an LLM reply is checked.
 */
export const isEngineReportedProblemFact = ({ id }: ToolFact): boolean => /^((signal:)?condition|alert):/.test(id);

const evidenceMax = 3;
const alertsMax = 3;

/**
 * Problems that an engine reports for the entity, but that have not raised a signal yet. Problems of the entity itself
 * come before those that only affect it.
 */
export function engineProblemsWithoutSignal(scope: Pick<ToolScope, 'knowledge' | 'inventory' | 'entity'>): Condition[] {
  const near = proximityToQueriedEntity(scope);
  const raised = new Set([...scope.knowledge.signals.values()].map(({ condition }) => condition?.key));
  const isOwn = ({ entity }: Condition) => Number(near(entity) === 'here');
  return (scope.inventory?.conditions ?? [])
    .filter(
      ({ key, entity, explains }) => !raised.has(key) && [entity, ...explains].some((one) => near(one) === 'here'),
    )
    .toSorted((a, b) => isOwn(b) - isOwn(a) || b.confidence - a.confidence);
}

export function incidentsTool(scope: ToolScope): ToolFact[] {
  const { knowledge, incident } = scope;
  return (incident === null ? relatedIncidents(scope) : [incident]).flatMap((one, index) => [
    {
      id: one.id,
      text: words.incident(
        incidentCauseText(scope, one),
        one.severity,
        incidentStartMs(knowledge, one),
        one.resolvedAtMs,
      ),
    },
    ...(index === 0 ? [...evidenceOf(scope, one), ...alertFactsOf(scope, one)] : []),
  ]);
}

/** The newest come first, since an old alert seldom explains a new incident. */
function alertFactsOf({ knowledge }: ToolScope, { id }: Incident): ToolFact[] {
  return symptomAlertsOf(knowledge, id)
    .toReversed()
    .slice(0, alertsMax)
    .map(relatedAlertOf)
    .flatMap((alert) =>
      [
        relatedAlertText({ ...alert, runbookUrl: null }),
        ...alertDetailLines(alert),
        ...(alert.runbookUrl === null ? [] : [t`runbook ${alert.runbookUrl}`]),
      ].map((text) => ({ id: `alert:${id}`, text })),
    );
}

function evidenceOf({ knowledge, nowMs }: ToolScope, { id, resolvedAtMs }: Incident): ToolFact[] {
  const { causes = [], abstained = null } = datedDiagnosis({ knowledge, nowMs }, knowledge.diagnoses.get(id)) ?? {};
  const [cause, runnerUp] = causes;
  if (cause === undefined) return abstained === null ? [] : [{ id, text: renderStatement(abstained) }];
  const textOf = ({ signalId, text }: Evidence) => {
    // Use the current signal only while the incident is open. After that, the same signal id may belong to another
    // incident.
    const signal = resolvedAtMs === null ? knowledge.signals.get(signalId ?? '') : undefined;
    return signal === undefined ? renderStatement(text) : words.signal(datedSignal(signal, nowMs));
  };
  const [condition, ...others] = diagnosisConditions({ causes });
  if (condition !== undefined)
    return [...conditionLinesWithoutFix(condition), ...others.map((one) => conditionLinesWithoutFix(one)[0]!)].map(
      (text) => ({
        id: `condition:${id}`,
        text,
      }),
    );
  return [
    ...cause.evidenceFor.slice(0, evidenceMax).map((one) => ({ id: `${id}:${one.id}`, text: textOf(one) })),
    ...cause.evidenceAgainst.slice(0, 1).map((one) => ({ id: `${id}:${one.id}`, text: words.against(textOf(one)) })),
    ...(runnerUp === undefined
      ? []
      : [{ id, text: words.rival(words.cause(runnerUp.kind, runnerUp.entity.id), runnerUp.confidence) }]),
  ];
}

function idOf({ id, kind, entity }: Signal): string {
  // The full id is a long path, which redaction would mistake for a secret.
  if (kind === 'condition') return `condition:${entityKey(entity)}`;
  // The full id names the SLI, which may be a probe's path. Nobody has agreed to send that to a model.
  return kind === 'bad-work' ? `signal:${kind}:${entityKey(entity)}` : `signal:${id}`;
}

export function anomaliesTool(scope: ToolScope): ToolFact[] {
  const early = engineProblemsWithoutSignal(scope).flatMap((one, index) => {
    const lines = conditionLinesWithoutFix(one).slice(0, index === 0 && scope.entity !== null ? undefined : 2);
    return lines.map((text) => ({ id: `condition:${entityKey(one.entity)}`, text }));
  });
  const raised = filterNearQueriedEntity(scope, scope.knowledge.signals.values());
  return [...early, ...raised.map((one) => ({ id: idOf(one), text: words.signal(datedSignal(one, scope.nowMs)) }))];
}

/**
 * The policy rule that decided the verdict. Null if the agent's operating mode decided it, since the decision's state
 * already shows that.
 */
function ruleOf({ verdict }: Decision): string | null {
  return verdict === null || verdict.rule === 'mode' ? null : verdict.rule;
}

export function journalTool(scope: ToolScope): ToolFact[] {
  const { knowledge, incident } = scope;
  const about =
    incident === null ? filterNearQueriedEntity(scope, listedIncidents(knowledge).toReversed()) : [incident];
  return about
    .flatMap((one) => incidentDecisions(knowledge, one).toReversed())
    .map((one) => ({
      id: one.id,
      text: `${formatTimeOfDay(one.plan.atMs)} ${words.decision(decisionStepsText(one), words.term(decisionState(one)), ruleOf(one))}`,
    }));
}

export function forecastsTool(scope: ToolScope): ToolFact[] {
  return filterNearQueriedEntity(scope, whatBreaksNext(scope.knowledge, scope)).map((row) => ({
    id: upcomingFailureFactId(row),
    text: [upcomingFailureSentence(row), ...row.reasons].join('; '),
  }));
}

export function changesTool(scope: ToolScope): ToolFact[] {
  const { knowledge, incident, fromMs } = scope;
  const found =
    incident === null
      ? filterNearQueriedEntity(
          scope,
          [...knowledge.changesMade.values()].filter(({ atMs }) => atMs >= fromMs).toReversed(),
        )
      : (knowledge.contexts.get(incident.id)?.changes ?? [])
          .filter((one) => one.nearness !== 'elsewhere')
          .flatMap(({ id }) => knowledge.changesMade.get(id) ?? []);
  return found.map(({ atMs, entity, what, from, to, by, trust }) => {
    const more = [
      to && !isSameRelease(from, to) && `${from ?? '?'} -> ${to}`,
      trust && by,
      trust && words.unverified(),
    ].filter(Boolean);
    return {
      id: `change:${entityKey(entity)}:${formatTimeOfDay(atMs)}`,
      text: [`${formatTimeOfDay(atMs)} ${entity.id}: ${renderStatement(what)}`, ...more].join(', '),
    };
  });
}

export function playbooksTool({ playbooks: all, knowledge, incident }: ToolScope): ToolFact[] {
  const named = incident === null ? null : (knowledge.diagnoses.get(incident.id)?.causes ?? []);
  return all
    .filter(({ causes }) => named === null || named.some(({ kind }) => causes.includes(kind)))
    .map(({ name, summary, causes }) => ({
      id: `playbook:${name}`,
      text: `${name}: ${translated(summary)} (${causes.join(', ')})`,
    }));
}
