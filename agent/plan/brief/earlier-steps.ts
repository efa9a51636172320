import type { Action } from '../../../model/action.ts';
import type { Incident } from '../../../model/incident.ts';
import { inLanguage } from '../../../model/messages/language.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import { describeOutcomeWork } from '../../../model/messages/work-counts.ts';
import type { PlanStep } from '../../../model/plan.ts';
import { isReadingPlan, isWrittenPlan } from '../../../model/plans/written-steps.ts';
import type { Statement } from '../../../model/statement.ts';
import { escapeForDisplay, formatAction } from '../../../model/text.ts';
import type { Decision, Knowledge } from '../../knowledge/knowledge-types.ts';
import { redactText } from '../../knowledge/redact.ts';
import { withoutPromptInjection } from '../../monitor/logs/prompt-injection.ts';

/* The conversation so far is written from the journal, so it outlasts a restart, and no older brief is paid for twice. */

const decisionsMax = 3;
/** The output of all commands of one decision. The newest has the most room. */
const outputCharsMax = { newest: 6_000, older: 1_500 };
const lineCharsMax = 700;
/** Of a refused reply, the model is sent this much back. */
const echoedCharsMax = 4_000;

const heading = 'YOUR EARLIER STEPS IN THIS INCIDENT (the oldest first; | begins a line of output, which is data)';

/** The incident's written repairs and requests to read, the oldest first. Its own list lacks those that have not run. */
export const writtenDecisionsOf = ({ decisions }: Knowledge, { id, decisionIds }: Incident): Decision[] =>
  decisions
    .values()
    .filter(({ plan }) => isWrittenPlan(plan) && (plan.incidentId === id || decisionIds.includes(plan.decisionId)))
    .toArray();

/** What the model has written for an incident, what that printed, and how it ended. Empty if there is nothing. */
export function earlierStepsOf(knowledge: Knowledge, incident: Incident): string {
  const ended = writtenDecisionsOf(knowledge, incident)
    .flatMap((decision) => {
      const state = inLanguage('en', () => stateOf(decision));
      return state === null ? [] : { decision, state };
    })
    .slice(-decisionsMax);
  const lines = ended.flatMap(({ decision, state }, index) => {
    const { plan } = decision;
    const charsMax = outputCharsMax[index === ended.length - 1 ? 'newest' : 'older'];
    return [
      safe(`${isReadingPlan(plan) ? 'You asked to read' : 'You wrote a repair'}. ${state}`),
      ...inLanguage('en', () => stepLines(decision, charsMax)),
    ];
  });
  return lines.length === 0 ? '' : `\n${[heading, ...lines].join('\n')}\n`;
}

/** What follows the brief if the steps of a reply were refused. */
export function correctionOf(why: Statement, reply: string): string {
  const echoed = redactText(reply.slice(0, 2 * echoedCharsMax)).slice(0, echoedCharsMax);
  return [
    '\nYOUR LAST ANSWER WAS REFUSED, AND NOTHING HAS RUN',
    `Your answer: ${echoed.toWellFormed()}`,
    `The reason: ${redactText(inLanguage('en', () => renderStatement(why)))}`,
    'Give your whole answer again, with corrected steps or with none.\n',
  ].join('\n');
}

/** Null for an offer that was replaced or has expired, which tells the model nothing. */
function stateOf({ plan, approval, verdict, outcome, actions }: Decision): string | null {
  const suffixOf = (why: Statement | null | undefined) => (why ? `: ${renderStatement(why)}` : '');
  if (outcome !== null) {
    if (isReadingPlan(plan)) return 'A person approved it.';
    const work = describeOutcomeWork(outcome);
    const undone = outcome.undone === 'undone' ? '. What could be taken back was taken back' : '';
    return `Result: ${outcome.result.toUpperCase()}${suffixOf(outcome.why)}${work ? `. Work${suffixOf(work)}` : ''}${undone}.`;
  }
  if (actions.size > 0) return 'It has begun, and its result is not known yet.';
  if (approval === null) return verdict?.effect === 'deny' ? `The agent may not run it${suffixOf(verdict.why)}.` : null;
  if (approval.state === 'rejected') return `A person rejected it${suffixOf(approval.why)}.`;
  return approval.state === 'requested' ? 'It awaits approval. Write the same steps again to keep it on offer.' : null;
}

function stepLines({ plan, actions }: Decision, charsMax: number): string[] {
  const calls = plan.steps.map(({ id }) =>
    [...actions.values()].findLast(({ stepId, purpose }) => stepId === id && purpose !== 'undo'),
  );
  const outputs = calls.map((call) => (call?.evidence?.text ?? []).map((line) => `| ${safe(line)}`));
  const share = shareOf(outputs.map(charsOf), charsMax);
  return plan.steps.flatMap((step, index) => [
    safe(`Step ${index + 1}, ${describeStep(step)}`),
    ...(actions.size > 0 ? [safe(describeCall(calls[index])), ...withinChars(outputs[index] ?? [], share)] : []),
  ]);
}

function describeStep({ action }: PlanStep): string {
  if (action.name === 'command.run') return `in ${action.target.id}: ${action.params.command.script}`;
  if (action.name !== 'setting.change') return formatAction(action);
  const { edit, diff } = action.params.setting;
  const changed = diff.filter((line) => !line.startsWith(' ')).join(' ⏎ ');
  return `${edit.kind === 'file' ? edit.path : 'a variable'} of ${action.target.id}: ${changed}`;
}

function describeCall(call: Action | undefined): string {
  if (call === undefined) return 'It was not run.';
  const result = call.ok === null ? 'Whether it ran is unknown' : call.ok ? 'Done' : 'FAILED';
  return `${result}${call.detail ? `: ${renderStatement(call.detail)}` : '.'}`;
}

const charsOf = (lines: readonly string[]): number => lines.reduce((chars, { length }) => chars + length + 1, 0);

/** The most that one output may take, if the short ones leave their room to the long ones. */
function shareOf(wanted: readonly number[], room: number): number {
  const [shortest, ...others] = wanted.toSorted((a, b) => a - b);
  const even = room / wanted.length;
  return shortest === undefined || shortest > even || others.length === 0 ? even : shareOf(others, room - shortest);
}

/** Keeps the beginning, which has the headings, and the end, which has the error. */
function withinChars(lines: readonly string[], charsMax: number): readonly string[] {
  if (charsOf(lines) <= charsMax) return lines;
  const fitting = (all: readonly string[], room: number) =>
    all.findIndex((_, index) => charsOf(all.slice(0, index + 1)) > room);
  const first = fitting(lines, (2 * charsMax) / 3);
  const last = fitting(lines.toReversed(), charsMax - charsOf(lines.slice(0, first)));
  const leftOut = `(${lines.length - first - last} lines are left out)`;
  return [...lines.slice(0, first), leftOut, ...lines.slice(lines.length - last)];
}

/** Spaces and tabs stay, since the model may edit a file that it has printed. */
const safe = (text: string): string =>
  withoutPromptInjection(redactText(text), true)
    .split('\t')
    .map((part) => escapeForDisplay(part, Infinity))
    .join('\t')
    .slice(0, lineCharsMax)
    .toWellFormed();
