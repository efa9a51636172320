import type { ToolCall } from '../../views/answers/tool-call.ts';
import type { LlmInvestigator } from '../llm-investigator.ts';
import { DraftSession, explainOnly } from './draft-session.ts';

/* A made-up fault for `doctor`. Its cause shows only to a model that reads on, about the service `ledger`. */

const finding = [
  'The workload checkout returns errors.',
  'checkout logs: cannot connect to the workload ledger on port 7400: connection refused',
];
const movedPort = '7455';

function factsFor(call: ToolCall) {
  return JSON.stringify(call).includes('ledger')
    ? [{ id: 'log:workload/ledger', text: `LISTEN_PORT changed; listening on port ${movedPort}` }]
    : [{ id: 'workload/checkout', text: 'checkout is unchanged, and calls ledger, which restarted 5 min ago' }];
}

/** Runs the real prompts, tool loop and budget on the case. It sends nothing about the cluster. */
export async function investigateBuiltInCase(consultant: LlmInvestigator) {
  const session = new DraftSession(consultant, async (call) => ({
    by: 'model',
    tool: call.tool,
    about: '',
    facts: factsFor(call),
    leftOut: 0,
    problem: null,
  }));
  session.tell(finding);
  const result = await session.run(explainOnly, consultant.investigationBudget, new AbortController().signal);
  return {
    ...result,
    hasLooked: session.looks.some(({ by }) => by === 'model'),
    isSolved: JSON.stringify(session.report).includes(movedPort),
  };
}
