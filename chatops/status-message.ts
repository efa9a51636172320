import { t, term } from '../model/messages/language.ts';
import { escapeForDisplay } from '../model/text.ts';
import type { AgentApi } from '../views/agent-api.ts';
import { commandReplyText } from '../views/commands/reply.ts';
import { buildOverview } from '../views/overview.ts';
import { rolloutChatLines } from '../views/rollout-text.ts';
import { buildSituation } from '../views/situation/situation.ts';
import { situationSourcesOf } from '../views/situation/sources.ts';
import { someNames } from '../views/situation/titles.ts';
import type { NextStep } from '../views/situation/types.ts';
import {
  answerButtons,
  type CardOptions,
  chartAndLink,
  dotted,
  fact,
  impactDetail,
  levelIcons,
  stepTitle,
  typedOffers,
} from './card-parts.ts';
import type { ChatMessage } from './message.ts';

const shownMax = 2;

/** The situation: impact, causes, the step that helps most, and what blocks it. */
export function statusMessage(api: AgentApi, nowMs: number, options: CardOptions): ChatMessage {
  const sources = situationSourcesOf(api, nowMs);
  const { level, headline, severity, impacts, causes, steps, agentProblems } = buildSituation(sources);
  const { status, outstanding, rollout } = buildOverview(sources.knowledge, sources.status, nowMs);
  const needed = steps.filter(({ needsYou }) => needsYou);
  const shown = [...new Set([...steps.slice(0, 1), ...needed])].slice(0, shownMax);
  const holds = [...sources.knowledge.holds.values()].filter(({ untilMs }) => untilMs > nowMs);
  const lines = [
    ...agentProblems.slice(0, 4).map((one) => dotted(`⚠ ${commandReplyText(one.text, 'chat')}`, typedOffers(one))),
    ...(rollout === undefined ? [] : rolloutChatLines(rollout)),
    ...(status.policyWarnings ?? []).slice(0, shownMax).map((warning) => t`policy warning: ${warning}`),
    dotted(
      t`${status.clusterId}, mode ${term(status.mode)}`,
      needed.length > 0 && t`${needed.length} waiting for an operator`,
      holds.length > 0 && t`held: ${someNames(holds.map(({ entity }) => entity.id))}`,
      outstanding.length > 0 && t`left changed: ${someNames(outstanding.map(({ does }) => does))}`,
    ),
  ];
  return {
    title: dotted(`${levelIcons[level]} ${headline}`, severity !== null && `SEV${severity}`),
    facts: [
      ...impacts
        .slice(0, shownMax)
        .flatMap((one) => fact(t`Impact`, one.title !== headline && one.title, impactDetail(one))),
      ...fact(t`Cause`, someNames(causes.map(({ title, incidentId }) => `${title} (${incidentId})`))),
      ...shown.flatMap((step, index) => stepFact(index === 0 ? t`Next` : t`Also`, step)),
    ],
    ...chartAndLink(impacts.find(({ chart }) => chart)?.chart, options, '/'),
    lines: lines.map((line) => escapeForDisplay(line)),
    buttons: shown
      .filter(({ commands }) => commands.some(({ kind }) => kind === 'approve'))
      .flatMap(({ decisionId }) => answerButtons(sources.knowledge.decisions.get(decisionId!)!.plan, options, true)),
  };
}

export function stepFact(label: string, step: NextStep) {
  return fact(
    label,
    stepTitle(step),
    step.stateText,
    typedOffers(step) || `${step.decisionId ? 'why' : 'incident'} ${step.id}`,
  );
}
