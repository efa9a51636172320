import type { ToolName } from '../../model/investigation/investigation-tools.ts';
import { investigatorTexts as words } from '../../model/messages/en/answers.ts';
import { t } from '../../model/messages/language.ts';
import { minuteMs } from '../../model/time.ts';
import { isNamespace } from '../../views/query/names.ts';
import type { PrefetchedText, ToolScope } from '../../views/query/tool-scope.ts';

/**
 * Why a result is empty or incomplete, so that its reader can tell "there is none" from "it was not collected".
 * @param counts the facts before the search, after it, and within the limit
 */
export function resultNote(
  tool: ToolName,
  scope: ToolScope,
  fetched: PrefetchedText,
  counts: { readonly all: number; readonly matched: number; readonly shown: number },
): string | null {
  const gaps = new Set([
    ...(fetched.inspected?.gaps ?? []),
    ...(fetched.objects ?? []).flatMap((one) => (one.isWithheld ? [words.withheld(), ...one.gaps] : one.gaps)),
    ...fetched.engineResults.flatMap(({ answers }) =>
      answers.flatMap(({ question, problem }) => (question === tool && problem) || []),
    ),
  ]);
  if (gaps.size > 0) return t`Not read: ${[...gaps].join('; ')}`;
  if (counts.shown < counts.matched) return t`More was found than is shown; narrow the call.`;
  if (counts.matched > 0) return null;
  if (counts.all > 0) return t`None of ${counts.all} results matches; call again without search.`;
  if (scope.inventory === null) return t`The agent has no inventory of the cluster yet.`;
  if (scope.namespace !== null && !fetched.objects && !isNamespace(scope.inventory, scope.namespace))
    return t`The agent sees nothing in namespace ${scope.namespace}; the tool inventory lists what it sees.`;
  return whyEmpty(tool, scope, fetched);
}

function whyEmpty(tool: ToolName, { nowMs, fromMs, reader, entity }: ToolScope, fetched: PrefetchedText): string {
  const minutes = Math.round((nowMs - fromMs) / minuteMs);
  switch (tool) {
    case 'object':
    case 'objects':
      return fetched.objects?.length
        ? t`No such object exists; the tool objects lists those of a namespace.`
        : t`No configured integration has objects; use the tools inventory and engine.`;
    case 'events':
    case 'changes':
      return [
        t`None was seen in ${minutes} min. The agent records only while it runs.`,
        ...(reader.mayRead(entity) ? [] : [words.withheld()]),
      ].join(' ');
    case 'series':
      return t`No metric of this entity was collected in ${minutes} min; try its members from the tool inventory.`;
    case 'logs':
      return fetched.engineResults.some(({ answers }) => answers.some(({ question }) => question === 'logs'))
        ? t`It has not started, or has written no log line; try the tool events.`
        : t`No logs are collected for this entity; try its members from the tool inventory.`;
    case 'engine':
      return fetched.engineResults.some(({ answers }) => answers.length > 0)
        ? t`Its engine answered, and has nothing to report.`
        : t`No integration answers queries about this entity.`;
    case 'file':
      return t`No such ConfigMap has a file; the tool objects lists those of a namespace.`;
    case 'log_search':
    case 'metrics':
    case 'promql':
      return t`Nothing matches in the last ${minutes} min.`;
    case 'dependencies':
      return t`No dependency is declared, traced or named in its settings; it may still have some.`;
    case 'growth':
      return t`Its volumes and data folders hold no files.`;
    case 'log_store':
      return t`The log store returned no text.`;
    case 'traces':
      return t`No traces of such calls were received.`;
    case 'runbooks':
      return fetched.runbooks.length === 0 ? t`No runbooks are configured.` : t`No runbook has these words.`;
    default:
      return t`The agent tracks these, and has none on record for this call.`;
  }
}
