import type { Config } from '../../../config/config.ts';
import { parseDurationMs } from '../../../config/units.ts';
import type { AgentCommand } from '../../../model/command.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { t } from '../../../model/messages/language.ts';
import { shellQuote } from '../../../model/strings/shell-quote.ts';
import { fileKillSwitch } from '../../../stores/kill-switch-file.ts';
import { parseIncidentId } from '../../../views/commands/arguments.ts';
import { resumeTargets } from '../../../views/commands/resume-targets.ts';
import type { Overview } from '../../../views/overview.ts';
import { loadConfig } from '../../config-file.ts';
import { getFromDaemon, noDaemonError, postToDaemon, responseBodyOrThrow } from '../../daemon-client.ts';
import { parseIncidentIdArgument } from '../../ids.ts';
import {
  CliError,
  type CliIo,
  type CliOptions,
  exitCodes,
  notFoundError,
  printResult,
  requiredOption,
  textOption,
  usageError,
} from '../../io.ts';
import { namedEntity, requiredDurationOption, submit } from './control.ts';

export async function pauseCommand(io: CliIo, [name]: readonly string[], options: CliOptions): Promise<number> {
  const why = textOption(options, 'why') ?? name ?? 'paused from the command line';
  const stateDir = textOption(options, 'stateDir');
  if (options.now === true) {
    if (name !== undefined) io.log(t`warning: --now stops the whole agent, not only "${name}"`);
    return (await import('./emergency-stop.ts')).stopEverything(io, why, stateDir);
  }
  return saying(t`nothing was paused`, async () => {
    if (stateDir !== null) throw usageError('--state-dir', t`--now is missing`, t`add --now`);
    if (name === undefined && options.for !== undefined)
      throw usageError(
        '--for',
        t`a pause of the whole agent lasts until it is resumed`,
        t`name an entity, or drop --for`,
      );
    if (name === undefined) return submit(io, { type: 'pause', why, now: false });
    const config = loadConfig(io);
    const id = parseIncidentId(name);
    const hint = id && t`to stop the repairs of an incident: ${`homeostat mute ${id} --repairs --for 1h --why REASON`}`;
    const entity = await namedEntity(config, name, hint ?? wholeAgentHint('pause', name));
    return submit(io, { type: 'hold', entity, ...timed(options) }, config);
  });
}

export function muteCommand(io: CliIo, [id]: readonly string[], options: CliOptions): Promise<number> {
  const type = options.repairs === true ? 'silence' : 'mute';
  return submit(io, { type, incidentId: parseIncidentIdArgument(id!), ...timed(options) });
}

/** Without a daemon, `homeostat resume` can only remove the emergency stop file. */
export async function resumeCommand(io: CliIo, [name]: readonly string[], options: CliOptions): Promise<number> {
  const config = loadConfig(io);
  const why = textOption(options, 'why') ?? 'resumed from the command line';
  if (name !== undefined)
    return saying(t`nothing was resumed`, async () => submit(io, await resumeOf(config, name, why), config));
  const response = await postToDaemon(config, '/v1/resume', { why });
  if (response !== null) {
    const { message } = responseBodyOrThrow(response) as { readonly message: string };
    printResult(io, { message }, () => message);
    return exitCodes.done;
  }
  const killSwitch = fileKillSwitch(config.stateDir);
  // An emergency stop that is kept in the database needs the active agent process.
  if (config.store || killSwitch.engaged() === null) throw noDaemonError(config);
  killSwitch.release();
  const message = t`STOP is removed. No daemon is running; if the agent was also paused, run homeostat resume again once it has started`;
  printResult(io, { message }, () => message);
  return exitCodes.done;
}

async function resumeOf(config: Config, name: string, why: string): Promise<AgentCommand> {
  const [status, inventory] = await Promise.all(
    ['/v1/status', '/v1/inventory'].map((path) => getFromDaemon(config, path)),
  );
  if (!status) throw noDaemonError(config);
  const { holds, openIncidents } = responseBodyOrThrow(status) as Overview;
  const targets = resumeTargets(name, {
    heldKeys: holds.map(({ entity }) => entity),
    // A hold can be ended before the agent has read its inventory.
    inventory: inventory?.status === 200 ? (inventory.body as Inventory) : null,
    isOpen: (id) => openIncidents.some((one) => one.id === id),
  });
  const [target, other] = targets;
  if (target === undefined)
    throw notFoundError('<target>', t`"${name}" is neither an entity nor an incident`, wholeAgentHint('resume', name));
  if (other !== undefined)
    throw usageError('<target>', t`${name} is ambiguous: it matches ${targets.map(({ name }) => name).join(t` or `)}`);
  return { ...target.command, why };
}

const wholeAgentHint = (verb: string, name: string) =>
  t`homeostat map lists the inventory; for the whole agent: homeostat ${`${verb} --why ${shellQuote(name)}`}`;

function timed(options: CliOptions) {
  return { forMs: parseDurationMs(requiredDurationOption(options))!, why: requiredOption(options, 'why') };
}

/** Adds `outcome` to an error, unless the command may have had its effect all the same, as after a timeout. */
async function saying(outcome: string, run: () => Promise<number>): Promise<number> {
  try {
    return await run();
  } catch (error) {
    if (!(error instanceof CliError) || /^(DAEMON_NOT_REACHED|STORE_UNREACHABLE)$/.test(error.problems[0]!.code))
      throw error;
    throw new CliError(
      error.exitCode,
      error.problems.with(0, { ...error.problems[0]!, message: `${error.message}; ${outcome}` }),
    );
  }
}
