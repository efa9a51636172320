import { type ActionSpec, isCustomAction } from '../actions.ts';
import { isPageOnlyPlan, type Plan } from '../plan.ts';
import type { GuardCheck } from '../verdict.ts';

/** Only an integration's preview can build these actions, so no playbook or proposer may name them. */
export const isWrittenAction = (name: string | null): boolean => name === 'command.run' || name === 'setting.change';

type Named<Name> = Extract<ActionSpec, { readonly name: Name }>;

/** Whether an action is a command that the model wrote. It is sent once, and nothing can read back or undo what it did. */
export const isWrittenCommand = (action: ActionSpec | undefined): action is Named<'command.run'> =>
  action?.name === 'command.run';

/** Whether an action is a change of a variable or a file that the model wrote. */
export const isWrittenSetting = (action: ActionSpec | undefined): action is Named<'setting.change'> =>
  action?.name === 'setting.change';

/** Whether the model wrote a plan, be it a repair or a request to read. */
export const isWrittenPlan = ({ steps }: Pick<Plan, 'steps'>): boolean =>
  steps.some(({ action }) => isWrittenAction(action.name));

/** The parameters may be malformed, since the guard asks this before it denies them. */
export const isReadingCommand = ({ name, params }: ActionSpec): boolean =>
  name === 'command.run' && params?.command?.isReading === true;

/** Whether a plan only runs commands that the model wants the output of. It is no attempt at a repair. */
export const isReadingPlan = ({ steps, proposal }: Pick<Plan, 'steps' | 'proposal'>): boolean =>
  proposal?.written?.kind === 'reading' && steps.every(({ action }) => isReadingCommand(action));

/** Whether a plan tries to change something. A page, a request to read and the request of a storm do not. */
export const isAttempt = (plan: Pick<Plan, 'steps' | 'proposal' | 'parts'>): boolean =>
  plan.parts === undefined && !isPageOnlyPlan(plan) && !isReadingPlan(plan);

/** Whether an action is a command of the owner's or the model's. Nothing can tell afterwards whether an unanswered one ran. */
export const runsCommand = (action: ActionSpec): boolean => isCustomAction(action) || isWrittenCommand(action);

/** Whether an action restarts nothing, although its kind may. */
export const onlyEditsFile = ({ name, params }: ActionSpec): boolean =>
  name === 'setting.change' && params.setting.applies === 'nothing';

const ofPolicyOrEngine: readonly GuardCheck['code'][] = [
  'GUARD_NO_RULE',
  'GUARD_RULE_DENY',
  'GUARD_RULE_DEFECT',
  'GUARD_MODE',
  'GUARD_WINDOW',
  'GUARD_PLATFORM',
  'GUARD_DOMAIN',
  'GUARD_NOBODY_TO_ASK',
  'GUARD_UNSUPPORTED_ACTION',
  'GUARD_PREFLIGHT',
];

/** No correction lifts such a denial, and it binds only the agent. So the page shows the commands for a person to run. */
export const isDeniedByPolicyOrEngine = ({ code }: Pick<GuardCheck, 'code'>): boolean =>
  ofPolicyOrEngine.includes(code);
