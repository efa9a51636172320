import { phrase } from '../model/messages/language.ts';
import { createControlRecord } from '../model/record.ts';
import { templated } from '../model/statement.ts';
import type { AgentState } from './agent-state.ts';
import { applyReviewedOptions } from './monitor/monitor.ts';
import type { AcceptedText, ReviewReload } from './review-reload.ts';
import type { StepLog } from './step-log.ts';

/** Applies what the owner has reviewed to a running agent, and journals each acceptance and its end once. */
export function applyReview(agent: AgentState, log: StepLog, nowMs: number, { options, accepted }: ReviewReload): void {
  agent.options = { ...agent.options, ...options };
  applyReviewedOptions(agent.monitor, agent.options);
  const known = new Map(agent.knowledge.acceptedCommands);
  for (const text of accepted) if (known.get(text.name) !== text.hash) log.note(acceptanceOf(text, nowMs));
  for (const [name, hash] of known) {
    if (accepted.some((text) => text.name === name)) continue;
    const why = templated(phrase('the command {0} is no longer accepted'), name);
    log.note({ ...createControlRecord('command-withdrawn', nowMs, why), command: { name, hash } });
  }
}

function acceptanceOf({ name, hash, by, at, workload, text }: AcceptedText, nowMs: number) {
  const why = templated(phrase('{0} accepted the command {1} for {2} at {3}: {4}'), by, name, workload, at, text);
  return { ...createControlRecord('command-accepted', nowMs, why), command: { name, hash } };
}
