import { isCustomActionName } from '../../../model/actions/custom-action.ts';
import { actionEntryOf } from '../../../model/actions.ts';
import { phrase } from '../../../model/messages/language.ts';
import type { BriefQuestion, StepKind } from '../../../model/plans/brief.ts';
import { type Statement, templated } from '../../../model/statement.ts';
import { effectiveMode } from '../../guard/guard.ts';
import type { ProposalContext } from '../proposals/context.ts';
import type { LlmOptions } from './options.ts';

/** What the configuration and the policy let the model write beyond its choices. */
export interface OfferedSteps extends Pick<BriefQuestion, 'stepKinds' | 'actions'> {
  /** Why a patch would only be shown as a diff; null if it may be proposed. */
  readonly whyNoPatch: Statement | null;
}

const writtenKinds: readonly StepKind[] = ['command', 'read', 'variable', 'file'];

/** @param mayDraft whether `llm.draft` allows a repair that is not on the menu in this request */
export function offeredStepsOf(context: ProposalContext, options: LlmOptions, mayDraft: boolean): OfferedSteps {
  const { guard } = context.agent;
  const { investigate, writesRepairs, plans } = options;
  const mayPropose = mayDraft && !context.explainsOnly;
  const whyNoPatch = whyNoPatchIn(context, mayDraft);
  const mayNameActions = investigate && mayPropose && guard.policy.modelMoves && effectiveMode(guard) !== 'observe';
  const actions = mayNameActions ? actionsForModel(context) : [];
  // A patch that may not be applied is still the clearest way to show a fix.
  const showsPatch = investigate === 'always' && canPatch(context);
  const kinds: StepKind[] = [
    ...(plans && writesRepairs && mayPropose ? writtenKinds : []),
    ...(actions.length > 0 ? (['action'] as const) : []),
    ...(showsPatch || (investigate && whyNoPatch === null) ? (['patch'] as const) : []),
  ];
  if (!investigate && kinds.length === 0) return { whyNoPatch };
  return { stepKinds: mayPropose ? ['menu', ...kinds] : kinds, ...(actions.length > 0 && { actions }), whyNoPatch };
}

const canPatch = ({ agent }: ProposalContext): boolean =>
  agent.monitor.integrations.some(({ actions }) => actions.includes('resource.patch'));

function whyNoPatchIn(context: ProposalContext, mayDraft: boolean): Statement | null {
  const {
    agent: { guard },
    incident,
    explainsOnly,
  } = context;
  if (explainsOnly) return templated(phrase('no engine reports anything to act on'));
  if (!mayDraft) return templated(phrase('llm.draft is not auto'));
  if (effectiveMode(guard) === 'observe') return templated(phrase('mode observe permits no change'));
  if (!canPatch(context)) return templated(phrase('No integration can patch {0}'), incident.entity.id);
  const isGranted = guard.policy.rules.some(({ effect, grants }) => effect !== 'deny' && grants.has('resource.patch'));
  return isGranted ? null : templated(phrase('no rule of the policy grants resource.patch'));
}

/** The actions that a rule grants and an integration has. Containment and severe actions are left to people. */
function actionsForModel({ agent: { guard, monitor } }: ProposalContext): string[] {
  const granted = new Set(guard.policy.rules.flatMap(({ effect, grants }) => (effect === 'deny' ? [] : [...grants])));
  return [...granted].sort().filter((name) => {
    if (isCustomActionName(name)) return true;
    const { risk, namedOnly } = actionEntryOf(name);
    const isSupported = monitor.integrations.some(({ actions }) => actions.includes(name));
    return isSupported && risk !== 'severe' && !namedOnly && name !== 'person.page';
  });
}
