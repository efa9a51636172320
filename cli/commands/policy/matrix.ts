import { t } from '../../../model/messages/language.ts';
import type { PolicyMatrixView } from '../../../views/policy-matrix.ts';
import { filterPolicyMatrix, policySheet } from '../../../views/policy-matrix-sheet.ts';
import { policySheetLines, policySheetMarkdown } from '../../../views/policy-matrix-text.ts';
import { loadConfig, loadConfigIfPresent } from '../../config-file.ts';
import { getFromDaemon, postToDaemon, responseBodyOrThrow } from '../../daemon-client.ts';
import { type CliIo, type CliOptions, exitCodes, notFoundError, printResult, textOption } from '../../io.ts';
import { loadPolicyLazily } from './lazy-policy.ts';

/** `homeostat policy matrix`. Exits with 0 whatever the policy permits or changes. */
export async function policyMatrixCommand(
  io: CliIo,
  [name = '']: readonly string[],
  options: CliOptions,
): Promise<number> {
  const view = filterPolicyMatrix(
    await readMatrix(io, textOption(options, 'policy'), textOption(options, 'base')),
    name,
  );
  if (name !== '' && view.cells.length === 0)
    throw notFoundError(name, t`No target with an available action matches.`, 'homeostat policy matrix');
  const columns = Math.max(60, Number(io.env.COLUMNS) || 80);
  printResult(io, view, () =>
    options.output === 'markdown'
      ? policySheetMarkdown(policySheet(view))
      : policySheetLines(policySheet(view), columns).join('\n'),
  );
  return exitCodes.done;
}

async function readMatrix(io: CliIo, file: string | null, baseFile: string | null): Promise<PolicyMatrixView> {
  const candidate = file === null && baseFile === null ? null : await loadPolicyLazily(io, file);
  const config = baseFile === null ? (candidate === null ? loadConfig : loadConfigIfPresent)(io) : null;
  if (config !== null) {
    const answer = await (candidate === null
      ? getFromDaemon(config, '/v1/policy/matrix')
      : postToDaemon(config, '/v1/policy/compare', { policy: candidate.text }));
    if (answer !== null) return responseBodyOrThrow(answer) as PolicyMatrixView;
  }
  // The guard is loaded only if no daemon has answered.
  const { policyMatrixView } = await import('../../../views/policy-matrix.ts');
  const base = baseFile ?? config?.policy;
  const policy = base === undefined ? candidate! : await loadPolicyLazily(io, base);
  return policyMatrixView({ policy, mode: policy.mode, platformLimits: '', cluster: null }, candidate, io.nowMs());
}
