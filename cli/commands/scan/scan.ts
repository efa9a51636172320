import { loadProfiles } from '../../../config/profile-files.ts';
import { discoverStack } from '../../../daemon/discovery/discover-stack.ts';
import { joinScans } from '../../../daemon/discovery/join-scans.ts';
import { stackFaults } from '../../../daemon/discovery/stack-faults.ts';
import { type Condition, formatEngineObjectRef } from '../../../model/conditions/condition.ts';
import { conditionLines } from '../../../model/conditions/condition-lines.ts';
import { t } from '../../../model/messages/language.ts';
import { renderStatement } from '../../../model/messages/render-statement.ts';
import { sum } from '../../../model/statistics.ts';
import { shellQuote } from '../../../model/strings/shell-quote.ts';
import { escapeForDisplay } from '../../../model/text.ts';
import { isWithinNotice, whatBreaksNextIn } from '../../../views/breaks-next/breaks-next.ts';
import { type InvestigationView, investigationLines } from '../../../views/investigation.ts';
import { CliError, type CliIo, type CliOptions, exitCodes, printResult, textLayoutOf } from '../../io.ts';
import { canBeNamed, initLineOf } from '../../local-stacks.ts';
import { requireOneCluster } from '../../select-cluster.ts';
import { stackJson, stackSections } from '../../stack-text.ts';
import { explain, explainConfigOf } from './explain.ts';
import { resourceFinding, resourceScanText } from './resource-findings.ts';
import { runScan } from './run-scan.ts';
import { nothingToScanError, selectOrFindScans } from './select-scans.ts';
import { summaryText } from './summary.ts';

/** `homeostat scan`. Exit code 8 with findings, 1 if a cluster cannot be read. It needs no daemon, and changes nothing. */
export async function scanCommand(io: CliIo, args: readonly string[], options: CliOptions): Promise<number> {
  const { selected, skipped, config, local } = await selectOrFindScans(io, args, options);
  const loaded = loadProfiles(config?.profiles);
  if (!loaded.ok) throw new CliError(exitCodes.usage, loaded.problems);
  const explaining = explainConfigOf(io, options, selected, config);
  await requireOneCluster(selected);
  const nowMs = io.nowMs();
  const outcomes = await Promise.all(selected.map((scan) => runScan(io, scan, nowMs)));
  const scans = outcomes.filter((outcome) => outcome !== null);
  if (scans.length === 0) throw nothingToScanError(io, 'integrations');
  const failures = scans.flatMap(({ failure }) => failure ?? []);
  if (failures.length === scans.length) throw new CliError(exitCodes.failed, failures);
  const joined = joinScans(
    scans.flatMap(({ source }) => source ?? []),
    nowMs,
    { dependencies: config?.dependencies, profiles: loaded.profiles },
  );
  const stack = discoverStack(joined, loaded.profiles);
  const conditions = stackFaults(joined, stack);
  const notes = scans.flatMap((scan) => scan.notes);
  const unscanned = [...skipped, ...selected.filter((_, index) => outcomes[index] === null).map(({ name }) => name)];
  if (unscanned.length > 0) notes.push(t`Not checked, because they have no scan: ${unscanned.join(', ')}.`);
  const histories = scans.flatMap(({ resources }) => resources ?? []);
  const breaksNext = whatBreaksNextIn(
    histories.flatMap(({ forecasts }) => forecasts),
    nowMs,
  );
  const resourcesChecked = sum(histories.map(({ watched }) => watched));
  const horizonMs = Math.min(...histories.flatMap((history) => history.horizonMs || []));
  const explained = explaining && (await explain(io, explaining, conditions));
  const faults = conditions.map((condition, index) => ({ condition, investigation: explained?.investigations[index] }));
  const findings = [
    ...faults.map(({ condition, investigation }) => ({
      ...toFinding(condition),
      ...(investigation && { investigation }),
    })),
    ...breaksNext.filter(isWithinNotice).map(resourceFinding),
  ];
  findings.sort((a, b) => a.severity - b.severity);
  const unread = selected.flatMap(({ name }, index) => (outcomes[index]?.failure ? name : []));
  const criticalAlerts = scans.flatMap(({ source }) => source?.result.criticalAlerts ?? []);
  const details = {
    ...(histories.length > 0 && { resourcesChecked, breaksNext }),
    ...(stack.services.length > 0 && stackJson(stack)),
    ...(explained && { tokens: explained.tokens }),
  };
  printResult(io, { findings, notes, ...details }, () => {
    const { width } = textLayoutOf(io);
    const sections = [
      summaryText(findings, stack, unread, width, criticalAlerts),
      ...faults.map(({ condition, investigation }) => conditionText(condition, investigation)),
      histories.length > 0 ? resourceScanText(breaksNext, resourcesChecked, width, horizonMs) : '',
      ...stackSections(stack, width),
      notes.map((note) => escapeForDisplay(note, 1_000)).join('\n'),
      explained && t`Tokens used: ${explained.tokens}.`,
      local && canBeNamed(local) && t`To be offered repairs: ${escapeForDisplay(initLineOf(local), 1_000)}`,
    ];
    return sections.filter(Boolean).join('\n\n');
  });
  if (failures.length > 0) return exitCodes.failed;
  return findings.length === 0 ? exitCodes.done : exitCodes.findings;
}

function conditionText(condition: Condition, investigation?: InvestigationView | null): string {
  const head = `SEV${condition.severity ?? 3}  ${escapeForDisplay(formatEngineObjectRef(condition.object))}`;
  return [head, ...conditionLines(condition), ...(investigation ? investigationLines(investigation) : [])].join('\n  ');
}

function toFinding({
  object,
  type,
  reason,
  summary,
  field,
  evidence,
  change,
  fix,
  severity = 3,
  confidence,
  suspected,
}: Condition) {
  const command = fix?.command ? shellQuote(fix.command) : null;
  const changed = change?.fields.map(
    ({ path, before, after }) =>
      t`${formatEngineObjectRef(change.object)} changed ${path}: ${before ?? t`(unset)`} -> ${after ?? t`(unset)`}`,
  );
  return {
    object: [object.kind, object.namespace, object.name].filter(Boolean).join('/'),
    cause: `${reason === null ? '' : `${reason}: `}${renderStatement(summary)}`,
    evidence: [
      ...(field ? [`${field.path}: ${field.value}`] : []),
      ...evidence.map((one) => renderStatement(one)),
      ...(changed ?? []),
    ],
    fix: fix ? [renderStatement(fix.text), command].filter(Boolean).join(': ') : '',
    command,
    type,
    severity,
    confidence,
    suspected: suspected ?? false,
  };
}
