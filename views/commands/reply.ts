import { canRunCommand } from '../../agent/policy/authorization.ts';
import type { OperatorRole } from '../../agent/policy/policy-schema.ts';
import type { AgentCommand, CommandResult } from '../../model/command.ts';
import { t, term } from '../../model/messages/language.ts';
import { renderStatement } from '../../model/messages/render-statement.ts';
import type { Operator } from '../../model/plans/approval.ts';
import { statement } from '../../model/statement.ts';
import { escapeForDisplay } from '../../model/text.ts';
import type { Decision, Knowledge } from '../agent-api.ts';
import { planTitle } from '../situation/titles.ts';
import { commandsOf, type FrontEnd, isOrder } from './table.ts';

/** The agent's replies name CLI commands, such as the one that ends a hold. This gives them their names in a front end. */
export function commandReplyText(message: string, frontEnd: FrontEnd): string {
  // `homeostat run` and `homeostat restart` are not the orders of the same names.
  const entries = commandsOf(frontEnd).filter((entry) => !isOrder(entry) || entry.cli !== null);
  const prefix = frontEnd === 'tui' ? ':' : '';
  return message.replace(/\bhomeostat ([a-z-]+)( [a-z][\w-]*)?/g, (all, first: string, second = '') => {
    const long = entries.findLast(({ cli }) => second !== '' && cli === first + second);
    if (long) return prefix + long.name;
    // A word such as `policy` is also a group of the CLI, with subcommands that exist only there.
    const short = entries.find(
      ({ name, aliases, cli }) => [name, ...aliases].includes(first) && !cli?.startsWith(`${first} `),
    );
    return short && first !== 'feedback' ? prefix + short.name + second : all;
  });
}

/** What a command changed, and how to end it. The agent's own message covers both for a pause or a mute. */
export function acceptedReplyLines(
  knowledge: Knowledge,
  command: AgentCommand,
  { message, brakes = [] }: CommandResult & { ok: true },
  frontEnd: FrontEnd,
): string[] {
  const limits = brakes.map(({ state, rule, why }) => `${term(state)}  ${rule}: ${why}`);
  const marked = message.replace(/\bhomeostat (pause|resume( [!-~]+)?)/, '`$&`');
  return [marked, ...limits, ...sequelOf(knowledge, command)].map((line) =>
    escapeForDisplay(commandReplyText(line, frontEnd)),
  );
}

function sequelOf({ decisions }: Knowledge, command: AgentCommand): string[] {
  if (command.type === 'own') return [t`It is yours until someone else sends "ack ${command.incidentId}".`];
  const plan = command.type === 'answer' ? decisions.get(command.decisionId)?.plan : undefined;
  if (plan === undefined || command.type !== 'answer') return [];
  return command.answer === 'approve'
    ? [
        t`${planTitle(plan)}: the guard checks it again before it runs. "why ${plan.decisionId}" follows it, and "stop ${plan.decisionId}" stops it.`,
      ]
    : [t`${planTitle(plan)}: it will not run.`];
}

/** Lets a front end refuse before it asks for confirmation. An approval has its own list of who may answer. */
export function roleRefusalText(person: Operator, role: OperatorRole, { type }: AgentCommand): string | null {
  if (type === 'answer' || canRunCommand(role, type)) return null;
  const refusal = renderStatement(statement('may-not-command', { person: person.id, role, command: type }));
  return `${refusal}. ${t`Nothing has changed.`}`;
}

/** What to do about a denied order. The limit on targets also counts running plans, so waiting may be enough. */
export function deniedOrderHints({ decisions }: Knowledge, decision: Decision): string[] {
  const { plan, approval, verdict } = decision;
  if (!plan.proposal || approval !== null) return [];
  const running = verdict?.checks.some(({ code }) => code === 'GUARD_TARGETS_AT_ONCE')
    ? [...decisions.values()].flatMap(({ id, actions, outcome }) => (actions.size > 0 && outcome === null ? id : []))
    : [];
  if (running.length === 0) return deniedRestartHint(decision);
  return [t`Running plans count toward the limit. Ask again after ${running.join(', ')}.`];
}

/** The ways left to restart a workload whose instances the guard does not take in one plan. */
function deniedRestartHint({ plan: { steps, blastRadius }, verdict }: Decision): string[] {
  const isTooWide = verdict?.checks.some(
    ({ name, effect }) => effect === 'deny' && /keepQuorum|keepHealthy|AtOnce/.test(name),
  );
  const isRestart = steps.length > 1 && steps.every(({ action }) => action.name === 'instance.restart');
  if (!isTooWide || !isRestart) return [];
  const [single, all] = [
    `restart ${steps[0]?.action.target.id}`,
    `homeostat restart ${blastRadius.workloads[0]} --why maintenance`,
  ];
  return [
    escapeForDisplay(t`For one instance, send "${single}". In a shell, an approver's "${all}" makes a plan for each.`),
  ];
}
