import { datedSignal } from '../../../agent/knowledge/dated-figures.ts';
import { listedIncidents, openListedIncidents } from '../../../agent/knowledge/incident-queries.ts';
import { incidentStartMs } from '../../../agent/knowledge/incident-start.ts';
import { isInInventory } from '../../../agent/monitor/inventory-index.ts';
import { type EntityRef, entityKey } from '../../../model/entity.ts';
import { investigatorTexts as words } from '../../../model/messages/en/answers.ts';
import { formatOperatorId } from '../../../model/messages/en/format.ts';
import { formatMetricValue } from '../../../model/messages/en/numbers.ts';
import { t, term } from '../../../model/messages/language.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import { wellKnownMetric } from '../../../model/telemetry/metrics.ts';
import { formatTimeOfDay, percentText } from '../../../model/text.ts';
import { seriesLabel } from '../../../views/metric-label.ts';
import { incidentCauseText, relatedIncidents } from '../../../views/query/related-incidents.ts';
import { proximityToQueriedEntity } from '../../../views/query/tool-scope.ts';
import { roughDuration } from '../../../views/situation/chart.ts';
import { isRefused } from '../../../views/situation/offers.ts';
import { shownStartMs } from '../../../views/situation/text.ts';
import type { NextStep, SituationCause, SituationImpact } from '../../../views/situation/types.ts';
import { sliCountsText, unmeasuredIdsOf, unmeasuredText } from '../../../views/work/text.ts';
import { engineProblemsWithoutSignal } from '../../tools/record-tools.ts';
import { findIncidentByReference } from '../../tools/run-tool.ts';
import { healthyWords, unhealthyWords } from '../vocabulary.ts';
import { groupsOf, instanceDetails, stateProblemOf } from './cluster-facts.ts';
import { answerWhyNot, askedDecisions } from './history.ts';
import {
  askedInstances,
  type DirectAnswer,
  instanceStateText,
  isInScope,
  type LiveQuery,
  listText,
  membersOf,
  subjectText,
  unknownAnswer,
} from './query.ts';

/* Answers from the situation that every front end shows. */

const impactText = ({ title, detail }: SituationImpact) => (detail === '' ? title : `${title}: ${detail}`);
const isMoreThanItsCause = ({ kind }: SituationImpact) => kind !== 'degraded';
const stepText = ({ title, helps, stateText }: NextStep) =>
  `${title} (${[helps, stateText].filter(Boolean).join('; ')})`;
export const causeDetails = (causes: readonly SituationCause[]): NonNullable<DirectAnswer['details']> =>
  causes.map(({ incidentId, title, detail }) => ({
    from: 'incidents',
    id: incidentId,
    text: detail ? `${title}: ${detail}` : title,
  }));

function isOwnOf(query: LiveQuery): (one: { entity: EntityRef }) => boolean {
  const { inventory, entities } = query;
  const tests = entities.map((entity) => proximityToQueriedEntity({ inventory, entity }));
  return ({ entity }) =>
    isInScope(query, entity) && (tests.length === 0 || tests.some((near) => near(entity) === 'here'));
}

export function answerSlos(query: LiveQuery): DirectAnswer {
  const { slos } = query.status();
  if (slos.length === 0) return unknownAnswer(t`I cannot tell: no SLO is defined.`);
  const rows = slos.map(({ sloId, value, good, budgetRatio, budgetUnknown, objective: slo }) => {
    const amount = (one: number) => formatMetricValue(one, wellKnownMetric(slo!.metric)?.unit ?? '{}');
    const state = good === null ? t`${sloId} is not measured` : good ? t`${sloId} is met` : t`${sloId} is missed`;
    const figures = [
      ...(slo && value !== null
        ? [t`${seriesLabel(query.inventory, slo.entity, slo.metric)} ${amount(value)}, limit ${amount(slo.bound)}`]
        : []),
      budgetUnknown ? t`budget unknown` : t`${percentText(Math.max(0, budgetRatio))} of the error budget left`,
    ];
    const isNamed = query.entities.some(({ id }) => `/${id}`.endsWith(`/${slo?.entity.id}`));
    return {
      from: 'series' as const,
      id: `slo:${sloId}`,
      text: `${state} (${figures.join('; ')})`,
      rank: [false, null, true].indexOf(good),
      isNamed,
    };
  });
  const named = rows.filter(({ isNamed }) => isNamed);
  const details = (named.length > 0 ? named : rows).toSorted((a, b) => a.rank - b.rank);
  const asksIfMet = /^(are|is|do|does)\b(?!.*\bnot\b).*\b(meet\w*|met|ok|okay|within|fine|good|track)\b/.test(
    query.text,
  );
  const lead =
    asksIfMet && (named.length > 0 || query.entities.length === 0) ? [t`No: `, '', t`Yes: `][details[0]!.rank] : '';
  const threats = query.situation().impacts.filter(({ kind }) => kind === 'forecast' || kind === 'writes-rejected');
  const warning =
    threats.length === 0
      ? ''
      : `${details[0]!.rank === 2 ? t`, but ` : '; '}${listText(
          threats.map(({ title }) => title),
          '; ',
          2,
        )}`;
  return {
    answer: `${lead}${listText(
      details.map(({ text }) => text),
      '; ',
      2,
    )}${warning}.`,
    details,
  };
}

export function answerImpact(query: LiveQuery): DirectAnswer {
  const { impacts, causes, level, headline } = query.situation();
  const [details, { slos }] = [causeDetails(causes), query.status()];
  const felt = impacts.filter(({ kind }) => kind !== 'forecast' && kind !== 'degraded');
  if (felt.length > 0) return { answer: t`Service is affected: ${listText(felt.map(impactText), '; ', 2)}.`, details };
  if (level === 'unknown' || slos.length === 0 || slos.some(({ good }) => good === null))
    return { ...unknownAnswer(t`I cannot tell without measured SLOs; what is known: ${headline}.`), details };
  const threats = listText(
    [...impacts.filter(isMoreThanItsCause), ...causes].map(({ title }) => title),
    '; ',
    3,
  );
  return { answer: t`All SLOs are met${threats && t`, but ` + threats}.`, details };
}

function askedSteps(query: LiveQuery): readonly NextStep[] {
  const { steps } = query.situation();
  const [entity] = query.entities;
  const named = query.reference && findIncidentByReference(query, query.reference);
  if (named) return steps.filter(({ incidentId }) => incidentId === named.id);
  if (entity === undefined) return steps;
  const [planned, related] = [askedDecisions(query), relatedIncidents({ ...query, entity })];
  const own = steps.filter(({ id }) => planned.some((one) => one.id === id));
  return own.length > 0 ? own : steps.filter(({ incidentId }) => related.some(({ id }) => id === incidentId));
}

function withSteps(answer: string, steps: readonly NextStep[]): DirectAnswer {
  return {
    answer,
    details: steps.flatMap((one) =>
      [stepText(one), ...one.blocks.slice(0, 1).map(({ why, freedBy }) => t`${why}; to unblock: ${freedBy}`)].map(
        (text) => ({ from: 'journal' as const, id: one.id, text }),
      ),
    ),
    nextSteps: steps
      .slice(0, 3)
      .flatMap(({ title, commands }) =>
        commands.slice(0, 1).map(({ label, cli }) => ({ text: `${label}: ${title}`, command: cli })),
      ),
  };
}

export function answerNextStep(query: LiveQuery): DirectAnswer {
  const steps = askedSteps(query);
  const needed = steps.filter(({ needsYou }) => needsYou);
  const { open = [], rejected = [] } = Object.groupBy(needed, ({ decisionId }) => {
    const decision = decisionId && query.knowledge.decisions.get(decisionId);
    return decision && isRefused(decision) ? 'rejected' : 'open';
  });
  if (open.length > 0)
    return withSteps(`${open.slice(0, 2).map(stepText).join(t`, then `)}.`, [...new Set([...open, ...steps])]);
  if (rejected[0]) {
    const { incidentId, title } = rejected[0];
    const answer = t`Repair ${incidentId} yourself, or propose a repair: the agent's plan "${title}" was rejected and will not run.`;
    return withSteps(answer, steps);
  }
  const { headline, agentProblems } = query.situation();
  const problem = agentProblems.find(({ kind }) => kind !== 'window');
  if (problem !== undefined) return withSteps(t`See to the agent itself: ${problem.text}.`, steps);
  return withSteps(
    t`No step for ${subjectText(query)} waits for you: ${steps[0] ? stepText(steps[0]) : headline}.`,
    steps,
  );
}

export function answerApprovals(query: LiveQuery): DirectAnswer {
  const steps = askedSteps(query).filter(({ state }) => state === 'approval');
  const lines = steps.map(({ title, id, decisionId }) => {
    const from = query.knowledge.decisions.get(decisionId!)?.approval?.need.from.join(', ');
    return t`${title} (${id}) waits for ${from}`;
  });
  return withSteps(`${listText(lines, '; ') || t`No approval is pending for ${subjectText(query)}`}.`, steps);
}

export function answerApprovalEffect(query: LiveQuery): DirectAnswer {
  const steps = askedSteps(query).filter(({ state }) => state === 'approval');
  return steps.length === 0 ? answerApprovals(query) : withSteps(`${listText(steps.map(stepText), '; ', 3)}.`, steps);
}

/** Whether an action would help, which only a rehearsed plan can say. */
export function answerBenefit(query: LiveQuery): DirectAnswer {
  const planned = askedDecisions(query);
  const steps = query.situation().steps.filter(({ id }) => planned.some((one) => one.id === id));
  if (steps.length === 0) return answerWhyNot(query);
  return withSteps(t`The agent proposes it: ${listText(steps.map(stepText), '; ', 2)}.`, steps);
}

export function answerRecoveryTime(query: LiveQuery): DirectAnswer {
  const steps = askedSteps(query);
  const known = steps[0] ? stepText(steps[0]) : query.situation().headline;
  return { ...withSteps(t`I cannot give a time; what is known: ${known}.`, steps), isUnknown: true };
}

export function answerSince(query: LiveQuery): DirectAnswer {
  if (/\bsl[oa]s?\b/.test(query.text) && query.status().slos.every(({ good }) => good !== false))
    return answerSlos(query);
  const { impacts, causes } = query.situation();
  const named = query.reference && findIncidentByReference(query, query.reference);
  const found: readonly Pick<SituationImpact, 'title' | 'sinceMs' | 'incidentStartMs'>[] = named
    ? [{ title: named.id, sinceMs: incidentStartMs(query.knowledge, named) }]
    : [...impacts.filter(isMoreThanItsCause), ...causes].filter(isOwnOf(query));
  const lines = [...Map.groupBy(found, shownStartMs)].flatMap(([startMs, same]) => {
    const titles = listText([...new Set(same.map(({ title }) => title))], '; ', 4);
    return startMs === null
      ? []
      : t`since ${formatTimeOfDay(startMs)} (${roughDuration(query.nowMs - startMs)}): ${titles}`;
  });
  return lines.length === 0 ? answerHealth(query) : { answer: `${listText(lines, '; ', 3)}.` };
}

export function answerIncidents(query: LiveQuery): DirectAnswer {
  const { knowledge, nowMs, backMs } = query;
  const all =
    backMs === null
      ? openListedIncidents(knowledge)
      : listedIncidents(knowledge).filter(({ resolvedAtMs }) => (resolvedAtMs ?? nowMs) >= nowMs - backMs);
  const details = all
    .filter(isOwnOf(query))
    .toSorted((a, b) => a.severity - b.severity)
    .map((one) => ({
      from: 'incidents' as const,
      id: one.id,
      text: `${one.id} SEV${one.severity} ${incidentCauseText(query, one)}`,
    }));
  const which =
    backMs === null
      ? t`Open incidents of ${subjectText(query)}`
      : t`Incidents of ${subjectText(query)} in the last ${roughDuration(backMs)}`;
  return {
    answer: `${which}: ${listText([`${details.length}`, ...details.map(({ text }) => text)], '; ', 4)}.`,
    details,
  };
}

export function answerAgentState({ status, knowledge, situation }: LiveQuery): DirectAnswer {
  const { mode, paused, stop } = status();
  const by = knowledge.controls.findLast(({ event }) => event === 'paused' || event === 'stop-engaged')?.person?.id;
  if ((stop ?? paused) !== null)
    return { answer: t`The agent is paused by ${formatOperatorId(by ?? t`unknown`)}: ${stop ?? paused}.` };
  const problems = situation().agentProblems.map(({ text }) => `; ${text}`);
  return { answer: t`The agent is in mode ${term(mode)}, and not paused${problems.join('')}.` };
}

/** Everything that is known to be wrong with the asked entities, a diagnosis before its symptoms. */
function faultsOf(query: LiveQuery): string[] {
  const { entities, knowledge } = query;
  const [{ impacts, causes }, isOwn] = [query.situation(), isOwnOf(query)];
  const diagnosed = [...impacts.filter(isMoreThanItsCause).filter(isOwn).slice(0, 1), ...causes.filter(isOwn)].map(
    ({ title }) => title,
  );
  if (diagnosed.length > 0) return diagnosed;
  const parts = [
    ...entities,
    ...entities.flatMap((one) => membersOf(query, one)).map(({ id }): EntityRef => ({ kind: 'instance', id })),
  ];
  const replicas = entities[0]?.kind === 'queue' ? groupsOf(query).flatMap(({ members }) => members) : [];
  const signals = [...knowledge.signals.values()].filter(
    ({ severity, clearedAtMs }) => severity !== 'info' && clearedAtMs === null,
  );
  return [
    ...parts.flatMap((one) => stateProblemOf(query, one)?.replace(/^/, () => `${one.id}: `) ?? []),
    ...replicas.filter((one) => !one.online || !one.inSync).map(({ instanceId }) => t`${instanceId} is out of sync`),
    ...entities
      .flatMap((entity) => engineProblemsWithoutSignal({ ...query, entity }))
      .map(({ summary }) => renderStatement(summary)),
    ...signals
      .filter((one) => [one.entity, ...(one.condition?.explains ?? [])].some((entity) => isOwn({ entity })))
      .map((signal) => words.signal(datedSignal(signal, query.nowMs))),
  ];
}

export function answerHealth(query: LiveQuery): DirectAnswer {
  const { text, entities, inventory } = query;
  const [subject, faults, { level, headline, causes }] = [subjectText(query), faultsOf(query), query.situation()];
  const details = [
    ...causeDetails(causes.filter(isOwnOf(query))),
    ...(entities.length > 0 ? instanceDetails(askedInstances(query)) : []),
  ];
  // Only "healthy" has a plain yes or no: what is slow is still "up", and not "down".
  const asksIfWell =
    /^(is|are)\b(?!.*\b(not|up|running|alive|online|ready)\b)/.test(text) &&
    healthyWords.test(text) &&
    !unhealthyWords.test(text);
  const isOnlyHost =
    entities.length === 1 && entities[0]!.kind === 'node' && !faults.some((one) => one.includes(subject));
  if (faults.length > 0 && isOnlyHost && stateProblemOf(query, entities[0]!) === null)
    return { answer: t`${subject} is ready, but there: ${listText(faults, '; ', 3)}.`, details };
  // A fault of the workload does not say whether this instance is up.
  if (
    faults.length > 0 &&
    !asksIfWell &&
    entities.length === 1 &&
    entities[0]!.kind === 'instance' &&
    !faults.some((one) => one.includes(subject))
  ) {
    const states = askedInstances(query).map((one) => `${one.id}: ${instanceStateText(one)}`);
    return { answer: `${listText([...states, ...faults], '; ', 4)}.`, details };
  }
  if (faults.length > 0) return { answer: `${asksIfWell ? t`No: ` : ''}${listText(faults, '; ', 3)}.`, details };
  const gone = entities.find((one) => !isInInventory(one, inventory) && !query.stagesNamed?.(one.id).length);
  if (gone !== undefined) return { answer: t`${entityKey(gone)} no longer exists.` };
  if (level === 'unknown') return unknownAnswer(t`I cannot tell: ${headline}.`);
  const elsewhere = level === 'ok' ? '' : t`; elsewhere, ${headline}`;
  const unmeasured = unmeasuredIdsOf(query.status().applications);
  const isUnmeasured = ({ kind, id }: EntityRef) =>
    unmeasured.includes(
      kind === 'instance' ? (askedInstances(query).find((one) => one.id === id)?.workloadId ?? '') : id,
    );
  if (entities.some(isUnmeasured))
    return { answer: t`${subject} is running; its work is not measured${elsewhere}.`, details };
  const own = query
    .status()
    .applications?.flatMap(({ slis }) => slis.filter(({ workloadId }) => workloadId === subject));
  if (own?.[0] !== undefined && own[0].state !== 'good')
    return { answer: t`${subject} is running; ${sliCountsText(own[0])}${elsewhere}.`, details };
  const unseen = entities.length === 0 && query.namespace === null ? unmeasuredText(query.status()) : null;
  const answer = t`${asksIfWell && unseen === null ? t`Yes: ` : ''}${subject} shows no fault${elsewhere}.`;
  return { answer: unseen === null ? answer : `${answer} ${unseen}`, details };
}
