import type { Stack } from '../../../daemon/discovery/stack.ts';
import { t } from '../../../model/messages/language.ts';
import { escapeForDisplay } from '../../../model/text.ts';
import { hanging } from '../../../views/plain-text.ts';
import { shortList, stackCounts } from '../../stack-text.ts';

interface Finding {
  readonly object: string;
  readonly cause: string;
  readonly severity: number;
}

const headlinesMax = 10;

/** The first lines of a scan: the counts, what could not be read, and a line for each of the worst findings. */
export function summaryText(
  findings: readonly Finding[],
  stack: Stack,
  unread: readonly string[],
  width: number,
  criticalAlerts: readonly string[],
): string {
  const severities = [...Map.groupBy(findings, ({ severity }) => severity)].map(
    ([level, own]) => `${own.length} SEV${level}`,
  );
  const nothing = criticalAlerts.length > 0 ? t`The scan found no cause.` : t`No findings.`;
  const counts = [
    unread.length > 0 ? t`Incomplete: ${shortList(unread)} could not be read.` : [],
    criticalAlerts.length > 0
      ? t`Critical alerts are firing: ${escapeForDisplay(criticalAlerts.join(', '), 300)}.`
      : [],
    findings.length === 0 ? nothing : `${t`Findings: ${findings.length}`} (${severities.join(', ')}).`,
    stack.services.length > 0 ? stackCounts(stack) : [],
    // A worker that has stopped taking jobs looks the same as an idle one until it is watched for a while.
    findings.length === 0 && stack.services.length > 0 ? t`They are running; a scan does not measure their work.` : [],
  ];
  const headlines = (findings.length > 1 ? findings.slice(0, headlinesMax) : []).map(({ object, cause }) =>
    escapeForDisplay(`- ${object}: ${cause}`, Math.min(width, 160) - 3),
  );
  return [...hanging('', counts.flat().join(' '), width), ...headlines].join('\n');
}
