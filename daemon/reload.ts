import { redactText } from '../agent/knowledge/redact.ts';
import type { Config } from '../config/config.ts';
import { phrase, t } from '../model/messages/language.ts';
import type { Problem } from '../model/problem.ts';
import { loadConfiguredPlaybooks, withRepairPlaybooks } from './agent-files.ts';
import type { DaemonOptions } from './daemon-options.ts';
import type { RereadConfig } from './reviewed/reviewed-files.ts';
import type { AgentFaultTracker } from './self-fault.ts';

/** The key in the file of each setting that has another name once parsed. */
const writtenKeys: Readonly<Record<string, string>> = { slack: 'chatops', discord: 'chatops', names: 'chatops' };

function textOf(value: unknown): string {
  return JSON.stringify(value, (_key, one) => {
    if (one instanceof Map || one instanceof Set) return [...one];
    return one instanceof RegExp || typeof one === 'bigint' ? String(one) : one;
  });
}

/**
 * Logs the result of a reload, and shows in `status` what only a restart applies.
 * @param usable whether each kind of file that was read again is now in force
 */
export function reportReload(
  running: DaemonOptions,
  trouble: AgentFaultTracker,
  usable: Readonly<Record<string, boolean>>,
  found: RereadConfig,
): void {
  const { needsRestart = [], problems = [] } = compare(running, found);
  const [first] = problems;
  const names = (ok: boolean) => Object.keys(usable).filter((name) => usable[name] === ok);
  const rejected = [...names(false), ...(first ? ['configuration'] : [])];
  running.logger.info({ reloaded: names(true), rejected, needsRestart }, 'reloaded on SIGHUP');
  if (first !== undefined)
    void trouble.report('configuration', {
      code: 'CONFIG_REJECTED',
      localizedMessage: () => t`the next start would fail: ${first.where}: ${redactText(first.message)}`,
      wayOut: phrase('fix the file, and send SIGHUP again'),
    });
  else if (needsRestart.length > 0)
    void trouble.report('configuration', {
      code: 'RESTART_NEEDED',
      localizedMessage: () => t`the changes to ${needsRestart.join(', ')} are not in force`,
      wayOut: phrase('restart the agent'),
    });
  else trouble.clear('configuration');
}

function compare(
  running: DaemonOptions,
  found: RereadConfig,
): { needsRestart?: string[]; problems?: readonly Problem[] } {
  if ('problems' in found) return found;
  const loaded = loadConfiguredPlaybooks(found, running.integrations);
  if (!loaded.ok) return loaded;
  const keys = Object.keys({ ...running.config, ...found }) as (keyof Config)[];
  const changed = keys.filter((key) => textOf(running.config[key]) !== textOf(found[key]));
  if (textOf(loaded.playbooks) !== textOf(withRepairPlaybooks(running.playbooks, found, []))) changed.push('playbooks');
  return { needsRestart: [...new Set(changed.map((key) => writtenKeys[key] ?? key))] };
}
