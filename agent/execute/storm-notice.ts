import { phrase } from '../../model/messages/language.ts';
import { outcomeLabelOf } from '../../model/messages/outcome-label.ts';
import { doneTitleOf } from '../../model/plans/plan-title.ts';
import { statement, templated } from '../../model/statement.ts';
import { minuteMs, secondMs } from '../../model/time.ts';
import type { AgentNotification } from '../core.ts';
import { changesMadeBy, isUnattendedChange } from '../knowledge/attempts.ts';
import { affectedLines } from '../knowledge/briefing/affected.ts';
import type { Decision, Knowledge } from '../knowledge/knowledge-types.ts';
import { decisionsOfStorm, runsInWaves, type StormIncident } from '../knowledge/storms.ts';
import { pageTitleOf } from './page-impact.ts';

/** A repair has ended, or stopped, if no plan of it has run for this long. */
const restMs = 30 * secondMs;
/** A repair that takes longer than this reports how far it has come. */
const reportEveryMs = 30 * minuteMs;
const examplesMax = 3;

const keyOf = ({ id, openedAtMs }: StormIncident): string => `${id}-${openedAtMs}-repairs`;

/**
 * The one notice about the changes that the agent has made unattended in a storm; null if none is due. It wakes nobody.
 * @param toldAtMs when this process last raised one, which the journal may not hold yet
 */
export function stormRepairNotice(
  knowledge: Knowledge,
  storm: StormIncident,
  toldAtMs: number,
  nowMs: number,
): AgentNotification | null {
  const last = knowledge.notifications.get(storm.id)?.findLast(({ note }) => note.key?.startsWith(keyOf(storm)));
  const afterMs = Math.max(toldAtMs, last?.raisedAtMs ?? 0);
  const begun = decisionsOfStorm(knowledge, storm.id).filter(({ actions }) => actions.size > 0);
  const untold = begun.filter(
    (one) => (one.outcome?.atMs ?? 0) > afterMs && runsInWaves(knowledge, one.plan) && isUnattendedChange(one),
  );
  if (untold.length === 0) return null;
  const endsMs = untold.map(({ outcome }) => outcome!.atMs);
  const hasRested = storm.resolvedAtMs !== null || nowMs - Math.max(...endsMs) >= restMs;
  const hasEnded = hasRested && begun.every(({ outcome }) => outcome !== null);
  if (!hasEnded && nowMs - Math.min(...endsMs) < reportEveryMs) return null;
  const { helped = [], others = [] } = Object.groupBy(untold, ({ outcome }) =>
    outcome?.result === 'succeeded' ? 'helped' : 'others',
  );
  const shown = [...others, ...helped].slice(0, examplesMax);
  return {
    kind: 'notice',
    severity: 4,
    title: templated(
      phrase('{0} of {1} repairs have succeeded in {2}'),
      helped.length,
      untold.length,
      pageTitleOf({ knowledge }, storm),
    ),
    text: [
      ...affectedLines(storm),
      templated(phrase('The agent did this unattended, as your policy allows.')),
      ...shown.map(describeRepair),
      ...(untold.length > shown.length ? [statement('lines-left-out', { count: untold.length - shown.length })] : []),
      templated(phrase('Details: {0}'), `homeostat incident show ${storm.id}`),
    ],
    incidentId: storm.id,
    decisionId: null,
    reason: null,
    key: `${keyOf(storm)}-${nowMs}`,
  };
}

function describeRepair(decision: Decision) {
  const done = doneTitleOf(
    decision.plan,
    changesMadeBy(decision).map(({ spec }) => spec),
  );
  return templated('{0} ({1}; {2})', done, templated(outcomeLabelOf(decision.outcome)), `homeostat why ${decision.id}`);
}
