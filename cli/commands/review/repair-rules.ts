import { setTimeout as sleep } from 'node:timers/promises';
import { parsePolicy } from '../../../agent/guard/parse-policy.ts';
import { grantsTrials } from '../../../agent/policy/grants-trials.ts';
import type { Policy } from '../../../agent/policy/policy.ts';
import { autonomousPreset } from '../../../agent/policy/presets.ts';
import type { CommandOf } from '../../../config/commands/schema.ts';
import { ruleIdsOfRepair, rulesOfRepair, whyRepairAlwaysAsks } from '../../../config/commands/unattended.ts';
import type { Config } from '../../../config/config.ts';
import { appendInYaml, deleteInYaml, yamlValueOf } from '../../../config/edit-yaml.ts';
import { t, term } from '../../../model/messages/language.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import type { Overview } from '../../../views/overview.ts';
import { getFromDaemon } from '../../daemon-client.ts';
import { CliError, exitCodes } from '../../io.ts';
import { readUserFile } from '../../user-file.ts';
import { replaceFile } from './replace-file.ts';

/* The rules of the policy that `review` writes for an accepted repair. */

export type Repair = CommandOf<'repairs'>;

/** A running agent reads its policy again within a few seconds. */
const reloadWait = { tries: 60, everyMs: 250 };

function validated(text: string, file: string): Policy {
  const parsed = parsePolicy(text, file);
  if (!parsed.ok) throw new CliError(exitCodes.usage, parsed.problems);
  return parsed.policy;
}

export const loadPolicy = ({ policy }: Config): Policy => validated(readUserFile(policy), policy);

/** A rule of the owner's may have the same id, and is told by its actions. */
function withoutRules(text: string, name: string): string {
  const rules: { id: string; actions: string[] }[] = yamlValueOf(text).rules ?? [];
  const isOwn = ({ id, actions }: (typeof rules)[number]) =>
    ruleIdsOfRepair(name).includes(id) &&
    actions.every((action) => action.replace(/-step-\d$/, '') === `custom.${name}` || action === `custom.${name}`);
  return rules.reduceRight((rest, rule, index) => (isOwn(rule) ? deleteInYaml(rest, ['rules', index]) : rest), text);
}

/** @throws CliError, and writes nothing, if the policy does not load before or after the change */
export function writeRules(
  config: Config,
  { name, steps }: Pick<Repair, 'name' | 'steps'>,
  grant: 'none' | 'ask' | 'alone',
): void {
  const text = readUserFile(config.policy);
  validated(text, config.policy);
  const rules = grant === 'none' ? [] : rulesOfRepair(name, grant === 'alone', steps);
  const edited = rules.reduce<string>((rest, rule) => appendInYaml(rest, ['rules'], rule), withoutRules(text, name));
  validated(edited, config.policy);
  if (edited !== text) replaceFile(config.policy, edited);
}

const rulesNaming = (policy: Policy, name: string) => policy.rulesByAction.get(`custom.${name}`) ?? [];

export const hasAutoRule = (policy: Policy, name: string): boolean =>
  rulesNaming(policy, name).some(({ effect }) => effect === 'auto');

/** Whether no agent runs, or the one that does has read the policy as it is now. It waits a little for that. */
export async function isPolicyInForce(config: Config): Promise<boolean> {
  const { hash } = loadPolicy(config);
  for (let tries = 0; tries < reloadWait.tries; tries++) {
    const answer = await getFromDaemon(config, '/v1/status');
    if (answer === null || (answer.body as Partial<Overview>).status?.policyHash === hash) return true;
    await sleep(reloadWait.everyMs);
  }
  return false;
}

export const mayDelete = ({ deletes, effects }: Repair): boolean =>
  deletes !== undefined || effects?.includes('destroys-state') === true;

/** Why no rule is written that would let this repair run alone; null if the owner may choose that. */
export function whyRepairAsks(policy: Policy, repair: Repair): string | null {
  const why = whyRepairAlwaysAsks(repair);
  if (why) return t`It always asks first, because ${renderStatement(why)}.`;
  return grantsTrials(policy)
    ? null
    : t`It asks first, because this policy runs no trials. For that, set \`extends: ${autonomousPreset}\`, and accept the repair again.`;
}

export const onceAloneNote = ({ undo }: Repair): string[] =>
  undo === undefined ? [t`It has no undo, so it runs alone at most once in an incident.`] : [];

/** Where the rest of the policy decides otherwise than the owner has just chosen. */
export function policyNotesOn(policy: Policy, { name }: Repair, runsAlone: boolean): string[] {
  const others = rulesNaming(policy, name).filter(({ id }) => !ruleIdsOfRepair(name).includes(id));
  const idsOf = (...effects: string[]) => others.flatMap(({ id, effect }) => (effects.includes(effect) ? id : []));
  const [granting, restricting] = [idsOf('auto'), runsAlone ? idsOf('ask', 'deny') : idsOf('deny')];
  return [
    policy.mode === 'observe' ? t`The policy only observes, so it runs no repair.` : [],
    runsAlone && !['observe', 'autonomous'].includes(policy.mode)
      ? t`The policy's mode is ${term(policy.mode)}, so it may ask all the same.`
      : [],
    restricting.length > 0 ? t`These rules of the policy restrict it where they match: ${restricting.join(', ')}.` : [],
    !runsAlone && granting.length > 0 ? t`It now asks in spite of these rules: ${granting.join(', ')}.` : [],
  ].flat();
}
