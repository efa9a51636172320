import { t, term } from '../model/messages/language.ts';
import { renderStatement } from '../model/messages/render-statement.ts';
import { entityDisplayName, escapeForDisplay } from '../model/text.ts';
import type { AgentApi } from '../views/agent-api.ts';
import { restOfSituation } from '../views/briefing.ts';
import { commandReplyText } from '../views/commands/reply.ts';
import { overviewOf } from '../views/overview.ts';
import { rolloutChatLines } from '../views/rollout-text.ts';
import { roughDuration } from '../views/situation/chart.ts';
import { situationSourcesOf } from '../views/situation/sources.ts';
import { impactText } from '../views/situation/text.ts';
import { someNames } from '../views/situation/titles.ts';
import type { NextStep } from '../views/situation/types.ts';
import { sliText } from '../views/work/text.ts';
import {
  answerButtons,
  briefingFacts,
  type CardOptions,
  chartAndLink,
  dotted,
  fact,
  levelIcons,
  stepTitle,
  typedOffers,
  valueCharsMax,
} from './card-parts.ts';
import type { ChatMessage } from './message.ts';
import { fitsInChat, writtenForChat } from './written-message.ts';

const shownMax = 2;
const holdsMax = 10;

/** The situation: the leading incident's briefing, then the other causes. */
export function statusMessage(api: AgentApi, nowMs: number, options: CardOptions): ChatMessage {
  const sources = situationSourcesOf(api, nowMs);
  const { status, situation, briefing, outstanding, rollout, slis } = overviewOf(api, nowMs);
  const { level, headline, severity, steps, agentProblems } = situation;
  const { impacts, causes } = restOfSituation(situation, briefing);
  const needed = steps.filter(({ needsYou }) => needsYou);
  const shown = [...new Set([...steps.slice(0, 1), ...needed])].slice(0, shownMax);
  const holds = [...sources.knowledge.holds.values()].filter(({ untilMs }) => untilMs > nowMs);
  const held = holds.slice(0, holdsMax).map(({ entity, untilMs, personId, why }) => {
    const row = dotted(
      entityDisplayName(entity),
      t`${roughDuration(untilMs - nowMs)} left`,
      personId,
      renderStatement(why),
    );
    return escapeForDisplay(row, valueCharsMax);
  });
  const more = holds.length > held.length ? [t`${holds.length - held.length} more are not shown.`] : [];
  const lines = [
    ...agentProblems.slice(0, 4).map((one) => dotted(`⚠ ${commandReplyText(one.text, 'chat')}`, typedOffers(one))),
    ...(rollout === undefined ? [] : rolloutChatLines(rollout)),
    ...(status.policyWarnings ?? []).slice(0, shownMax).map((warning) => t`policy warning: ${warning}`),
    dotted(
      t`${status.clusterId}, mode ${term(status.mode)}`,
      needed.length > 0 && t`${needed.length} waiting for an operator`,
      outstanding.length > 0 && t`left changed: ${someNames(outstanding.map(({ does }) => does))}`,
    ),
  ];
  return {
    title: dotted(`${levelIcons[level]} ${headline}`, severity !== null && `SEV${severity}`, briefing?.incidentId),
    ...writtenOfStep(shown[0]),
    facts: [
      ...(briefing
        ? briefingFacts(briefing)
        : impacts.slice(0, shownMax).flatMap((impact) => fact(t`Impact`, impactText(impact)))),
      ...shown.flatMap((step, index) => stepFact(index === 0 ? t`To do` : t`Also`, step)),
      ...(briefing ? [] : fact(t`Work`, ...slis.slice(0, shownMax).map(sliText))),
      ...fact(t`Other causes`, someNames(causes.map(({ title, incidentId }) => `${title} (${incidentId})`))),
    ],
    ...(holds.length > 0 && { lists: [{ heading: t`On hold`, items: [...held, ...more] }] }),
    ...chartAndLink(briefing?.chart ?? impacts.find(({ chart }) => chart)?.chart, options, '/'),
    lines: lines.map((line) => escapeForDisplay(line)),
    buttons: shown
      .filter(({ commands }) => commands.some(({ kind }) => kind === 'approve'))
      .flatMap((step) =>
        answerButtons(
          sources.knowledge.decisions.get(step.decisionId!)!.plan,
          options,
          true,
          step === shown[0] && fitsInChat(step.written ?? []),
        ),
      ),
  };
}

export const writtenOfStep = (step: NextStep | undefined): Pick<ChatMessage, 'written'> =>
  step?.written ? { written: writtenForChat(step.written, `homeostat why ${step.id}`) } : {};

export function stepFact(label: string, step: NextStep) {
  return fact(
    label,
    stepTitle(step),
    step.stateText,
    typedOffers(step) || `${step.decisionId ? 'why' : 'incident'} ${step.id}`,
  );
}
