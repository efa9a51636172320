import type { CustomParameter } from '../../model/actions/custom-action.ts';
import { fitsMenu, isCommandStep, type RepairStep } from '../../model/actions/repair-steps.ts';
import { phrase } from '../../model/messages/language.ts';
import { type Statement, templated } from '../../model/statement.ts';
import { actionNamesOf } from './steps.ts';

/** Why no policy can let a repair run as a trial; null if one can. Each value must be listed, or printed by an inspection. */
export function whyRepairAlwaysAsks({
  params = {},
  steps = [],
}: {
  readonly steps?: readonly RepairStep[] | undefined;
  readonly params?: Readonly<Record<string, CustomParameter>> | undefined;
}): Statement | null {
  if (!steps.every(isCommandStep) || !fitsMenu(steps))
    return templated(phrase('one of its steps is a restart, a setting, or a command in a stopped container'));
  const [name] = Object.entries(params).find(([, values]) => !('oneOf' in values || 'printedBy' in values)) ?? [];
  return name === undefined
    ? null
    : templated(phrase('its parameter {0} is neither one of a list nor an id that an inspection prints'), name);
}

/** The ids of the rules that `rulesOfRepair` may return. */
export const ruleIdsOfRepair = (name: string): [asking: string, alone: string] => [
  `command-${name}`,
  `command-${name}-alone`,
];

/**
 * The policy's rules for an accepted repair. The strictest matching rule wins, so the one that asks must leave out trials.
 * @param runsAlone only for a policy that grants trials (`grantsTrials`), since the rule could never match in another
 */
export function rulesOfRepair(name: string, runsAlone: boolean, steps?: readonly RepairStep[]): object[] {
  const actions = actionNamesOf({ name, steps }).map((one) => `custom.${one}`);
  const [asking, alone] = ruleIdsOfRepair(name);
  const asks = { id: asking, effect: 'ask', actions, why: 'An operator approves this accepted repair.' };
  if (!runsAlone) return [asks];
  const why = 'Work is harmed, and the owner lets this repair run as a trial.';
  return [
    { ...asks, when: 'plan.evidence == "none"' },
    { id: alone, effect: 'auto', evidence: 'proven', actions, when: 'plan.evidence == "trial"', why },
  ];
}
