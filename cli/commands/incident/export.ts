import { resolve } from 'node:path';
import { writePrivateFile } from '../../../config/private-file.ts';
import { t } from '../../../model/messages/language.ts';
import type { IncidentRecording } from '../../../views/incident-recording.ts';
import { loadConfig } from '../../config-file.ts';
import { getFromDaemon, noDaemonError, responseBodyOrThrow } from '../../daemon-client.ts';
import { parseIncidentIdArgument } from '../../ids.ts';
import { type CliIo, type CliOptions, exitCodes, printResult, requiredOption, usageError } from '../../io.ts';

const timeoutMs = 120_000;

export async function exportIncidentCommand(
  io: CliIo,
  [given = '']: readonly string[],
  options: CliOptions,
): Promise<number> {
  const [id, file] = [parseIncidentIdArgument(given), requiredOption(options, 'out')];
  const config = loadConfig(io);
  const answer = await getFromDaemon(config, `/v1/incidents/${id}/recording`, timeoutMs);
  if (answer === null) throw noDaemonError(config);
  const { content, ...about } = responseBodyOrThrow(answer) as IncidentRecording;
  try {
    writePrivateFile(resolve(io.workDir, file), Buffer.from(content, 'base64'));
  } catch (error) {
    throw usageError('--out', (error as Error).message, t`check the path and its permissions`);
  }
  if (about.omitted > 0) io.log(t`${about.omitted} observations came too fast to be recorded.`);
  printResult(io, { file, ...about }, () => t`written to ${file}`);
  return exitCodes.done;
}
