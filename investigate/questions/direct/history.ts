import { explainDecisionBlocks, explainIncidentBlocks } from '../../../agent/knowledge/blocked-by.ts';
import type { Decision } from '../../../agent/knowledge/knowledge.ts';
import { owningTeamOf } from '../../../agent/monitor/domains.ts';
import { isSameRelease } from '../../../model/changes/versions.ts';
import { type EntityRef, entityKey } from '../../../model/entity.ts';
import type { Incident } from '../../../model/incident.ts';
import { formatOperatorId } from '../../../model/messages/en/format.ts';
import { t, term } from '../../../model/messages/language.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import { isPageOnlyPlan } from '../../../model/plan.ts';
import { formatTimeOfDay } from '../../../model/text.ts';
import { dayMs } from '../../../model/time.ts';
import { decisionState } from '../../../views/decision.ts';
import { outstandingView } from '../../../views/outstanding.ts';
import { decisionStepsText, incidentCauseText, relatedIncidents } from '../../../views/query/related-incidents.ts';
import { proximityToQueriedEntity } from '../../../views/query/tool-scope.ts';
import { incidentPages } from '../../../views/sent-pages.ts';
import { causeText } from '../../../views/short-descriptions.ts';
import { roughDuration } from '../../../views/situation/chart.ts';
import { planTitle } from '../../../views/situation/titles.ts';
import { findIncidentByReference } from '../../tools/run-tool.ts';
import { type DirectAnswer, isInScope, listText, type RecordQuery, subjectText, unknownAnswer } from './query.ts';

/* Answers from the journal: what the agent did, why it did not, and what people did. */

function concerns(query: RecordQuery): (other: EntityRef) => boolean {
  const tests = query.entities.map((entity) => {
    const near = proximityToQueriedEntity({ inventory: query.inventory, entity });
    // Nothing is done to a queue itself, but to its consumers and brokers.
    return (other: EntityRef) => near(other) === 'here' || (entity.kind === 'queue' && near(other) === 'near');
  });
  return (other) => isInScope(query, other) && (tests.length === 0 || tests.some((test) => test(other)));
}

/** Newest first. */
export function askedDecisions(query: RecordQuery): Decision[] {
  const { knowledge, reference, actions, nowMs, backMs } = query;
  const all = [...knowledge.decisions.values()].toReversed();
  if (reference?.startsWith('D-')) return all.filter(({ id }) => id === reference);
  const [isAsked, incident] = [concerns(query), reference && findIncidentByReference(query, reference)];
  return all.filter(
    ({ plan }) =>
      !isPageOnlyPlan(plan) &&
      (incident ? plan.incidentId === incident.id : nowMs - plan.atMs <= (backMs ?? dayMs)) &&
      plan.steps.some(({ action }) => (actions?.includes(action.name) ?? true) && isAsked(action.target)),
  );
}

export const decisionName = (one: Decision) => `"${planTitle(one.plan)}" (${one.id})`;
/** Drops a reason's code and technical detail, which `homeostat why` shows. */
const plainReason = (text: string) => text.replace(/^[A-Z][A-Z_]+: (.*?) \(.*\)$/s, '$1');
const periodText = ({ backMs }: RecordQuery) => roughDuration(backMs ?? dayMs);

function withDecisions(answer: string, decisions: readonly Decision[]): DirectAnswer {
  return {
    answer,
    details: decisions.map((one) => ({
      from: 'journal',
      id: one.id,
      text: `${formatTimeOfDay(one.plan.atMs)} ${planTitle(one.plan)}: ${term(decisionState(one))}`,
    })),
    nextSteps: decisions.slice(0, 1).map(({ id }) => ({ text: t`See the decision`, command: `homeostat why ${id}` })),
  };
}

function answerLines(decision: Decision, wanted: 'approve' | 'deny'): string[] {
  return (decision.approval?.answers ?? [])
    .filter(({ answer }) => answer === wanted)
    .map(({ person, atMs, reason }) => {
      const [what, when] = [decisionName(decision), formatTimeOfDay(atMs)];
      const line =
        wanted === 'deny'
          ? t`${formatOperatorId(person.id)} rejected ${what} at ${when}`
          : t`${formatOperatorId(person.id)} approved ${what} at ${when}`;
      return reason ? `${line}: "${reason}"` : line;
    });
}

/** What became of a plan, and why. */
function fateText(decision: Decision, nowMs: number): string {
  const { plan, outcome, approval, verdict } = decision;
  const [name, state] = [decisionName(decision), decisionState(decision)];
  if (decision.actions.size > 0) {
    const result =
      term(state) + (outcome && state !== 'succeeded' ? `, ${plainReason(renderStatement(outcome.why))}` : '');
    const atMs = Math.min(nowMs, ...decision.intendedAtMs.values());
    return t`The agent ran ${name} at ${formatTimeOfDay(atMs)} because ${causeText(plan.cause)}: ${result}`;
  }
  if (state === 'waiting-approval')
    return t`${name} waits for approval from ${approval!.need.from.join(', ')}: ${renderStatement(verdict!.why)}`;
  const why = approval?.why ?? explainDecisionBlocks(decision, nowMs)[0]?.why ?? verdict?.why;
  return (
    answerLines(decision, 'deny')[0] ?? t`${name} has not run (${term(state)})${why ? `: ${renderStatement(why)}` : ''}`
  );
}

function onePerChange(decisions: readonly Decision[]): Decision[] {
  return [...Map.groupBy(decisions, decisionStepsText).values()].map(([newest]) => newest!);
}

export function answerWhyNot(query: RecordQuery): DirectAnswer {
  const { knowledge, nowMs, entities, actions } = query;
  const all = onePerChange(askedDecisions(query));
  const unrun = all.filter((one) => one.actions.size === 0);
  const refused = /\b(denied|rejected|refused)\b/.test(query.text)
    ? unrun.filter((one) => decisionState(one) !== 'waiting-approval')
    : [];
  const shown = [refused, unrun].find(({ length }) => length > 0) ?? all;
  if (shown.length > 0)
    return withDecisions(
      `${listText(
        shown.map((one) => fateText(one, nowMs)),
        '; ',
        2,
      )}.`,
      shown,
    );
  const open = relatedIncidents({ ...query, entity: entities[0] ?? null }).filter(
    ({ resolvedAtMs }) => resolvedAtMs === null,
  );
  const reasons = open.map((incident) => {
    const chosen = knowledge.decisions.get(incident.decisionIds.at(-1) ?? 'D-0');
    const why = explainIncidentBlocks(knowledge, incident, nowMs)[0]?.why;
    const cause = incidentCauseText(query, incident);
    return chosen && actions && !isPageOnlyPlan(chosen.plan)
      ? t`for "${cause}" it chose ${decisionName(chosen)}`
      : `${cause} (${why ? renderStatement(why) : term(incident.state)})`;
  });
  const because = listText(reasons, '; ', 2) || t`no incident is open on ${subjectText(query)}`;
  return { answer: t`The agent has not planned that: ${because}.` };
}

export function answerWhatWasDone(query: RecordQuery): DirectAnswer {
  const all = askedDecisions(query);
  const ran = all.filter(({ actions }) => actions.size > 0);
  if (/\bactions (have )?fail|\bfailed actions|실패한/.test(query.text)) {
    const failed = ran.filter(({ outcome }) => outcome !== null && outcome.result !== 'succeeded');
    const lines = listText(
      failed.map((one) => fateText(one, query.nowMs)),
      '; ',
      3,
    );
    return withDecisions(`${lines || t`No such action failed in the last ${periodText(query)}`}.`, failed);
  }
  const fates = listText(
    (ran.length > 0 ? ran : onePerChange(all)).map((one) => fateText(one, query.nowMs)),
    '; ',
    2,
  );
  if (ran.length > 0) return withDecisions(`${fates}.`, all);
  const none =
    query.actions === null
      ? t`The agent took no action on ${subjectText(query)} in the last ${periodText(query)}`
      : t`The agent did not do that in the last ${periodText(query)}`;
  return withDecisions(query.reference?.startsWith('D-') ? `${fates}.` : `${none}${fates && `; ${fates}`}.`, all);
}

export function answerWhoAnswered(query: RecordQuery): DirectAnswer {
  const wanted = /approv|승인/.test(query.text) ? 'approve' : 'deny';
  const all = askedDecisions(query);
  const lines = all.flatMap((one) => answerLines(one, wanted));
  if (lines.length > 0) return withDecisions(`${listText(lines, '; ', 2)}.`, all);
  const instead = all[0] ? fateText(all[0], query.nowMs) : t`there was no such plan in the last ${periodText(query)}`;
  return withDecisions(t`Nobody: ${instead}.`, all);
}

/** The incident that a question such as "what changed before INC-0001?" looks back from. */
function incidentLookedBackFrom(query: RecordQuery): Incident | undefined {
  const { text, reference, entities } = query;
  if (!/\b(before|prior to|ahead of|(led|leading) (up )?to|preced\w+)\b|전에|이전|직전/.test(text)) return undefined;
  if (reference !== null) return findIncidentByReference(query, reference) ?? undefined;
  return /\b(incident|outage|fault|failure|crash)\b|장애|인시던트/.test(text)
    ? relatedIncidents({ ...query, entity: entities[0] ?? null })[0]
    : undefined;
}

export function answerChanges(query: RecordQuery): DirectAnswer {
  const { knowledge, nowMs, text, actions } = query;
  const [isAsked, isDeploy] = [concerns(query), /\b(deploy(s|ed)?|releas\w*|ship\w*|push\w*)\b|배포/.test(text)];
  const incident = incidentLookedBackFrom(query);
  const [endMs, backMs] = [incident?.openedAtMs ?? nowMs, query.backMs ?? dayMs];
  const isInPeriod = (atMs: number) => endMs - atMs <= backMs && (incident === undefined || atMs <= endMs);
  const byOthers = [...knowledge.changesMade.values()]
    .filter(({ atMs, entity, kind }) => isInPeriod(atMs) && isAsked(entity) && (!isDeploy || kind === 'deploy'))
    .map(({ atMs, entity, what, from, to, by, trust }) => {
      // A reported change is free text, which may name either already. So is any change in an old journal.
      const isFreeText = typeof what === 'string' || what.code === 'quoted';
      const names = (name: string) => (isFreeText ? renderStatement(what) : Object.values(what.values)).includes(name);
      const author = by ? !names(by) && t`by ${by}` : /\bwho|누[가구]/.test(text) && t`author not recorded`;
      const more = [to && !isSameRelease(from, to) && `${from ?? '?'} -> ${to}`, author, trust && t`unverified`].filter(
        Boolean,
      );
      return {
        atMs,
        id: `change:${entityKey(entity)}`,
        text: [names(entity.id) ? renderStatement(what) : `${entity.id}: ${renderStatement(what)}`, ...more].join(', '),
      };
    });
  // What ran before an incident was planned for another one.
  const own = askedDecisions(incident ? { ...query, reference: null, backMs: Infinity } : query)
    .filter((one) => !isDeploy && one.actions.size > 0)
    .map((one) => ({
      atMs: Math.min(nowMs, ...one.intendedAtMs.values()),
      id: one.id,
      text: t`the agent ran ${decisionName(one)}`,
    }))
    .filter(({ atMs }) => incident === undefined || isInPeriod(atMs));
  const details = [...(actions !== null && own.length > 0 ? [] : byOthers), ...own]
    .toSorted((a, b) => b.atMs - a.atMs)
    .map(({ atMs, id, text: what }) => ({
      from: 'changes' as const,
      id,
      text: incident
        ? t`${what} (${roughDuration(endMs - atMs)} before ${incident.id})`
        : t`${what} (${roughDuration(nowMs - atMs)} ago)`,
    }));
  if (details.length === 0 && incident)
    return {
      answer: t`No such change to ${subjectText(query)} is recorded in the ${periodText(query)} before ${incident.id}.`,
    };
  if (details.length === 0)
    return { answer: t`No such change to ${subjectText(query)} is recorded in the last ${periodText(query)}.` };
  return {
    answer: `${listText(
      details.map((one) => one.text),
      '; ',
      3,
    )}.`,
    details,
  };
}

export function answerHolds({ knowledge, nowMs }: RecordQuery): DirectAnswer {
  const holds = [...knowledge.holds.values()]
    .filter(({ untilMs }) => untilMs > nowMs)
    .map(
      ({ entity, personId, untilMs, why }) =>
        t`${entity.id} by ${formatOperatorId(personId)}, ${roughDuration(untilMs - nowMs)} left (${renderStatement(why)})`,
    );
  return { answer: t`On hold: ${listText(holds, '; ') || t`nothing`}.` };
}

export function answerOutstanding({ knowledge, nowMs }: RecordQuery): DirectAnswer {
  const changes = outstandingView(knowledge, nowMs).map(({ does }) => does);
  return { answer: t`Changes of the agent still in force: ${listText(changes) || t`none`}.` };
}

export function answerOwner(query: RecordQuery): DirectAnswer {
  const [entity] = query.entities;
  const team = entity && query.inventory && owningTeamOf(entity, query.inventory)?.team;
  if (!team) return unknownAnswer(t`No owner of ${subjectText(query)} is declared.`);
  return { answer: t`Team ${team} owns ${entity!.id}.` };
}

export function answerWhoWasPaged(query: RecordQuery): DirectAnswer {
  const { knowledge, reference, entities } = query;
  const named = reference && findIncidentByReference(query, reference);
  const incidents = named ? [named] : relatedIncidents({ ...query, entity: entities[0] ?? null });
  const lines = incidents.flatMap(({ id }) => [
    ...knowledge.controls
      .filter(({ event, incidentId }) => event === 'owned' && incidentId === id)
      .map(({ person }) => t`${formatOperatorId(person?.id ?? '')} took ${id}`),
    ...incidentPages(knowledge, id).map(({ person, sent, acknowledgedBy: by }) => {
      const state = by
        ? t`acknowledged by ${formatOperatorId(by)}`
        : sent === false
          ? t`it reached nobody`
          : t`not acknowledged`;
      return t`${person} was paged for ${id} (${state})`;
    }),
  ]);
  const known = listText(lines, '; ', 3) || t`Nobody has been paged or has taken an incident`;
  if (!/\bon.?call|당직|온콜/.test(query.text)) return { answer: `${known}.` };
  return unknownAnswer(t`I cannot tell who is on call: your pager has the schedule. ${known}.`);
}
