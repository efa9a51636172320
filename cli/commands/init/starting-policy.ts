import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { autonomousPreset, type PresetName, presetNames } from '../../../agent/policy/presets.ts';
import { packageRoot } from '../../../daemon/agent-files.ts';
import { t } from '../../../model/messages/language.ts';
import { type CliOptions, textOption, usageError } from '../../io.ts';

function presetChosenBy(choice: string): PresetName | undefined {
  const wanted = choice === 'watch' ? 'observe' : choice;
  return presetNames.findLast((known) => known === wanted || known.startsWith(`${wanted}@`));
}

/** Whether `--policy` names the preset that grants bounded trials. */
export const choosesTrials = (options: CliOptions): boolean =>
  presetChosenBy(textOption(options, 'policy') ?? '') === autonomousPreset;

/** The policy that `init --policy` names, for this cluster and time zone. */
export function startingPolicyText(choice: string, cluster: string, zone: string): string {
  const name = stringify({ name: cluster.toLowerCase().replace(/[._]/g, '-') }).trim();
  if (choice === 'stateless')
    return readFileSync(join(packageRoot(), 'examples', 'policies', 'stateless.yaml'), 'utf8')
      .replace(/^name: .*/m, name)
      .replace(/^timezone: .*/m, `timezone: ${zone}`);
  const preset = presetChosenBy(choice);
  if (preset === undefined) {
    const hint = t`choose observe (changes nothing), ask (every change needs an approval), guarded (runs what is reversible and has earned it), autonomous (repairs what it can prove, and tries what costs little) or stateless (restarts and scales what holds no data)`;
    throw usageError('--policy', t`"${choice}" is not a starting point`, hint);
  }
  return `# ${t`What the agent may do. \`homeostat policy expand\` prints all of it.`}
version: 1
${name}
extends: ${preset} # observe@2 < ask@2 < guarded@2 < ${autonomousPreset}
timezone: ${zone}
people:
  oncall: { users: ["token:local"], role: admin } # ${t`the token that the first start writes`}
approval: { ownRequest: true } # ${t`you may approve your own proposals; remove this once there is a second approver`}
`;
}
