import type { Config } from '../../../config/config.ts';
import { parseDurationMs } from '../../../config/units.ts';
import type { AgentCommand } from '../../../model/command.ts';
import { type EntityKind, type EntityRef, entityKinds } from '../../../model/entity.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { t } from '../../../model/messages/language.ts';
import { httpRequestOf } from '../../../views/commands/request.ts';
import { findEntities, formatEntityCandidates } from '../../../views/impact.ts';
import { loadConfig } from '../../config-file.ts';
import { getFromDaemon, noDaemonError, responseBodyOrThrow, sendDaemonCommand } from '../../daemon-client.ts';
import { parseIncidentIdArgument } from '../../ids.ts';
import {
  type CliIo,
  type CliOptions,
  exitCodes,
  notFoundError,
  printResult,
  requiredOption,
  usageError,
} from '../../io.ts';

export function restartWorkloadCommand(io: CliIo, args: readonly string[], options: CliOptions): Promise<number> {
  return sendCommandAndPrintReply(io, loadConfig(io), '/v1/restart', {
    workload: args[0],
    why: requiredOption(options, 'why'),
  });
}

export function outstandingChangeCommand(verb: 'adopt' | 'give-back') {
  return (io: CliIo, [change]: readonly string[], options: CliOptions): Promise<number> =>
    submit(io, {
      type: verb === 'adopt' ? 'adopt-change' : verb,
      change: change!,
      why: requiredOption(options, 'why'),
    });
}

export function acceptIncidentCommand(io: CliIo, [id]: readonly string[], options: CliOptions): Promise<number> {
  return submit(io, { type: 'accept', incidentId: parseIncidentIdArgument(id!), why: requiredOption(options, 'why') });
}

export function acknowledgeCommand(io: CliIo, [id]: readonly string[]): Promise<number> {
  return submit(io, { type: 'own', incidentId: parseIncidentIdArgument(id!) });
}

export function submit(io: CliIo, command: AgentCommand, config = loadConfig(io)): Promise<number> {
  const { path, body } = httpRequestOf(command)!;
  return sendCommandAndPrintReply(io, config, path, body!);
}

export async function resetCircuitBreakerCommand(
  io: CliIo,
  args: readonly string[],
  options: CliOptions,
): Promise<number> {
  const config = loadConfig(io);
  const why = requiredOption(options, 'why');
  return sendCommandAndPrintReply(io, config, '/v1/breakers/reset', {
    entity: await namedEntity(config, args[0]!),
    why,
  });
}

export function resetTrackRecordCommand(io: CliIo, args: readonly string[], options: CliOptions): Promise<number> {
  return sendCommandAndPrintReply(io, loadConfig(io), '/v1/records/reset', {
    rule: args[0]!,
    why: requiredOption(options, 'why'),
  });
}

export async function sendCommandAndPrintReply(io: CliIo, config: Config, path: string, body: object): Promise<number> {
  const { message } = await sendDaemonCommand(config, path, body);
  printResult(io, { message }, () => message);
  return exitCodes.done;
}

export function requiredDurationOption(options: CliOptions): string {
  const text = requiredOption(options, 'for');
  if (parseDurationMs(text) === null) throw usageError('--for', t`"${text}" is not a duration`, t`such as 30m or 2h`);
  return text;
}

/** Resolves `kind/id` as given, or a bare id that is unique in the inventory. */
export async function namedEntity(config: Config, name: string, hint = 'homeostat map'): Promise<EntityRef> {
  const kind = name.slice(0, Math.max(0, name.indexOf('/'))) as EntityKind;
  if (entityKinds.includes(kind)) return { kind, id: name.slice(kind.length + 1) };
  const answer = await getFromDaemon(config, '/v1/inventory');
  if (answer === null) throw noDaemonError(config);
  const found = findEntities(responseBodyOrThrow(answer) as Inventory, name);
  if (found.length > 1) {
    throw usageError(
      '<entity>',
      t`${name} is ambiguous: it matches ${formatEntityCandidates(found)}`,
      t`name it as kind/id`,
    );
  }
  const [entity] = found;
  if (entity !== undefined) return entity;
  throw notFoundError('<entity>', t`the inventory has no ${name}`, hint);
}
