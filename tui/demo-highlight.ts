import { t } from '../model/messages/language.ts';
import { renderStatement } from '../model/messages/render-statement.ts';
import type { AgentRecord } from '../model/record.ts';
import type { Knowledge } from '../views/agent-api.ts';
import { causeText } from '../views/short-descriptions.ts';
import type { DemoStage } from './view-model/ui-snapshot.ts';

export interface DemoHighlight extends DemoStage {
  readonly caption: string;
}

/** The screen at which the demo stops for a record: a page, a refused proposal, or a plan against a predicted failure. */
export function demoHighlightOf(record: AgentRecord, knowledge: Knowledge): DemoHighlight | null {
  if (record.type === 'call') {
    const cause = knowledge.diagnoses.get(record.incidentId)?.causes[0];
    if (cause?.kind !== 'slow-service') return null;
    const caption = t`${causeText(cause)}. More workers would not help, so the agent pages.`;
    return { name: 'evidence', incidentId: record.incidentId, decisionId: null, caption };
  }
  if (record.type !== 'verdict') return null;
  const plan = knowledge.decisions.get(record.decisionId)?.plan;
  if (plan === undefined) return null;
  const { incidentId, decisionId } = plan;
  if (plan.proposal?.source === 'mcp' && record.effect === 'deny')
    return {
      name: 'approval',
      incidentId,
      decisionId,
      caption: t`Dangerous plan refused: ${renderStatement(record.why)}`,
    };
  if (plan.cause.kind !== 'memory-leak') return null;
  return {
    name: 'evidence',
    incidentId,
    decisionId,
    caption: t`Nothing has failed yet. The agent sees it coming, and has a plan ready.`,
  };
}
