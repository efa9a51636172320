import { phrase } from '../model/messages/language.ts';
import { createControlRecord } from '../model/record.ts';
import { templated } from '../model/statement.ts';
import type { AgentOptions, AgentState } from './agent-state.ts';
import type { AcceptedText } from './core.ts';
import { applyReviewedOptions } from './monitor/monitor.ts';
import type { StepLog } from './step-log.ts';

/** The options that `homeostat review` can change while the agent runs. */
export type ReviewedOptions = Pick<
  AgentOptions,
  | 'integrations'
  | 'playbooks'
  | 'roles'
  | 'guessedRoles'
  | 'unreviewedProbes'
  | 'draftedFor'
  | 'sliSettings'
  | 'profiles'
  | 'waitingCommands'
>;

/** Replaces those options of a running agent. Call it between two steps. */
export function applyReview(agent: AgentState, options: ReviewedOptions): void {
  agent.options = { ...agent.options, ...options };
  applyReviewedOptions(agent.monitor, agent.options);
}

/** Journals each acceptance of a command, a role, a path or a profile, and its end, once. */
export function journalAcceptances(
  { knowledge }: AgentState,
  log: StepLog,
  nowMs: number,
  accepted: readonly AcceptedText[],
): void {
  const known = new Map(knowledge.acceptedCommands);
  for (const text of accepted) if (known.get(text.name) !== text.hash) log.note(acceptanceOf(text, nowMs));
  for (const [name, hash] of known) {
    if (accepted.some((text) => text.name === name)) continue;
    // The name of a command has no colon.
    const record = name.includes(':')
      ? createControlRecord('setting-withdrawn', nowMs, templated(phrase('{0} is no longer as it was accepted'), name))
      : createControlRecord(
          'command-withdrawn',
          nowMs,
          templated(phrase('the command {0} is no longer accepted'), name),
        );
    log.note({ ...record, command: { name, hash } });
  }
}

function acceptanceOf({ name, hash, by, at, workload, text, kept }: AcceptedText, nowMs: number) {
  const why = workload
    ? templated(phrase('{0} accepted the command {1} for {2} at {3}: {4}'), by, name, workload, at, text)
    : templated(phrase('{0} accepted {1} at {2}: {3}'), by, name, at, text);
  return {
    ...createControlRecord(workload ? 'command-accepted' : 'setting-accepted', nowMs, why),
    command: { name, hash, ...(kept && { kept }) },
  };
}
