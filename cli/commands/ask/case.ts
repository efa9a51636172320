import { resolve } from 'node:path';
import { writeInvestigationCase } from '../../../investigate/case-file.ts';
import { causeKinds } from '../../../model/incident.ts';
import { t } from '../../../model/messages/language.ts';
import type { RecordedQueryContext } from '../../../views/query/recording.ts';
import { loadConfig } from '../../config-file.ts';
import { getFromDaemon, noDaemonError, responseBodyOrThrow } from '../../daemon-client.ts';
import {
  type CliIo,
  type CliOptions,
  exitCodes,
  printResult,
  requiredOption,
  textOption,
  usageError,
} from '../../io.ts';

export async function recordInvestigationCase(
  io: CliIo,
  [file = '']: readonly string[],
  options: CliOptions,
): Promise<number> {
  const truth = { kind: requiredOption(options, 'cause'), entity: requiredOption(options, 'entity') };
  if (!causeKinds.some((kind) => kind === truth.kind))
    throw usageError('--cause', t`"${truth.kind}" is not a kind of cause`, t`one of ${causeKinds.join(', ')}`);
  const config = loadConfig(io);
  const answer = await getFromDaemon(config, '/v1/recording');
  if (answer === null) throw noDaemonError(config);
  const question = textOption(options, 'question') ?? 'What is wrong?';
  writeInvestigationCase(resolve(io.workDir, file), {
    question,
    truth,
    recording: responseBodyOrThrow(answer) as RecordedQueryContext,
  });
  printResult(io, { file }, () => t`written to ${file}`);
  return exitCodes.done;
}
