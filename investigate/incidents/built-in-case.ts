import type { ToolCall } from '../../views/answers/tool-call.ts';
import type { LlmInvestigator } from '../llm-investigator.ts';
import { ToolReading } from './tool-reading.ts';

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
  const reading = new ToolReading(consultant, async (call) => ({
    by: 'model',
    tool: call.tool,
    about: '',
    facts: factsFor(call),
    leftOut: 0,
    problem: null,
  }));
  reading.tell(finding);
  const result = await reading.explain(consultant.investigationBudget, new AbortController().signal);
  return {
    ...result,
    hasLooked: reading.looks.some(({ by }) => by === 'model'),
    isSolved: JSON.stringify(result.report).includes(movedPort),
  };
}
