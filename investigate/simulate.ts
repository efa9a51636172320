import { aborted } from 'node:util';
import type { DirectReply } from '../model/investigation/investigation.ts';
import { type DisplayLanguage, inLanguage, t } from '../model/messages/language.ts';
import type { WhatIf, WhatIfQuestion, WhatIfResult } from '../model/simulation/risk.ts';
import { inTimeZone, timeZone } from '../model/text.ts';
import type { ToolCall } from '../views/answers/tool-call.ts';
import type { QueryContext } from '../views/query/query-context.ts';
import type { PrefetchedText, ToolScope } from '../views/query/tool-scope.ts';
import { whatIfTexts } from '../views/risks/sentences.ts';
import { directReply } from './questions/direct/direct-answer.ts';
import type { LiveQueries } from './questions/direct/query.ts';
import type { QuestionSlots } from './questions/slots.ts';

/** Direct answers are synchronous. A first pass starts the simulations that they need, and a second reads the results. */
export async function simulatedDirectReply(
  slots: QuestionSlots,
  context: QueryContext,
  agent: { readonly live?: () => LiveQueries },
  language: DisplayLanguage,
  signal: AbortSignal,
): Promise<DirectReply | null> {
  const live = agent.live?.() ?? null;
  const whatIf = live?.whatIf;
  if (!live || !whatIf) return inLanguage(language, () => directReply(slots, context, live));
  const results = new Map<string, WhatIfResult>();
  const running: Promise<unknown>[] = [];
  const simulated = (question: WhatIfQuestion): WhatIfResult => {
    const key = JSON.stringify(question);
    if (!results.has(key) && !signal.aborted) running.push(whatIf(question).then((result) => results.set(key, result)));
    return results.get(key) ?? { ok: false, why: t`the simulation did not finish; run homeostat chaos risks` };
  };
  const zone = timeZone();
  const reply = () =>
    inLanguage(language, () => inTimeZone(zone, () => directReply(slots, context, { ...live, simulated })));
  const first = reply();
  if (running.length === 0) return first;
  await Promise.race([Promise.all(running), aborted(signal, running)]);
  return reply();
}

/** The tool `what_if`. A string is a problem. */
export async function fetchWhatIf(
  whatIf: WhatIf | undefined,
  { load }: ToolCall,
  { entity }: ToolScope,
): Promise<PrefetchedText | string> {
  if (!whatIf) return t`I cannot tell: that needs a running agent that sees the cluster.`;
  const entities = entity ? [entity] : [];
  const loss: WhatIfQuestion = entity ? { type: 'loss', entities } : { type: 'each', kind: 'node' };
  const { answer, details } = whatIfTexts(await whatIf(load ? { type: 'load', factor: load, entities } : loss));
  const found = [answer, ...details].map((text, index) => ({
    id: `what-if:${entity?.id ?? 'cluster'}:${load ?? 'loss'}:${index}`,
    text,
  }));
  return { engineResults: [], runbooks: [], inspected: { found, gaps: [] } };
}
