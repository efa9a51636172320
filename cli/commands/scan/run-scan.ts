import { scanIntegration, scanIntegrationHistory } from '../../../daemon/scan-integrations.ts';
import type { ScannedResources } from '../../../daemon/scan-resources.ts';
import type { Condition } from '../../../model/condition.ts';
import { t } from '../../../model/messages/language.ts';
import type { Problem } from '../../../model/problem.ts';
import type { CliIo } from '../../io.ts';
import type { Scan } from './select-scans.ts';

export interface ScanOutcome {
  readonly conditions: readonly Condition[];
  readonly notes: readonly string[];
  readonly resources?: ScannedResources;
  readonly failure?: Problem;
}

/** Diagnoses an engine, or predicts from a source's history. Null if the settings allow neither. */
export async function runScan(io: CliIo, scan: Scan, nowMs: number): Promise<ScanOutcome | null> {
  const { name, integration, settings, context } = scan;
  const failed = (message: string, hint: string): ScanOutcome => ({
    conditions: [],
    notes: [t`${name} was not checked: ${message}`],
    failure: { code: 'SCAN_FAILED', message, where: integration.kind, hint },
  });
  try {
    if (integration.scan) return await scanIntegration(integration, settings, context);
    const answer = await withProgress(io, name, scanIntegrationHistory(integration, settings, context, nowMs));
    if (answer === null) return null;
    return answer.ok
      ? { conditions: [], notes: answer.found.notes, resources: answer.found }
      : failed(answer.why, answer.fix);
  } catch (error) {
    const page = `docs/${integration.scan ? 'engines' : 'integrations'}/${integration.kind}.md`;
    const hint = integration.alone
      ? t`check the connection and the permissions, or name another file with --${integration.alone}`
      : t`${page} lists what it needs`;
    return failed((error as Error).message, hint);
  }
}

/** Shows the seconds spent on one line of a terminal, and erases it at the end. */
async function withProgress<Result>(
  { streams: { stderr } }: CliIo,
  name: string,
  work: Promise<Result>,
): Promise<Result> {
  if (!stderr.isTTY) return work;
  const eraseLine = '\r\u001b[K';
  let seconds = 0;
  const show = () => stderr.write(eraseLine + t`Reading 4 weeks of history from ${name}: ${seconds++} s`);
  show();
  const timer = setInterval(show, 1_000);
  try {
    return await work;
  } finally {
    clearInterval(timer);
    stderr.write(eraseLine);
  }
}
