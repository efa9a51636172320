import { displayable } from '../../agent/plan/model/words.ts';
import { citationOf, citedFacts } from '../../agent/plan/proposals/investigated-draft-reply.ts';
import {
  draftCauseCharsMax,
  draftListMax,
  type InvestigatedDraft,
  parseInvestigatedDraft,
} from '../../agent/plan/proposals/investigated-draft-schema.ts';
import type { InvestigationReport } from '../../model/investigation/investigated-draft.ts';
import type { ToolFact } from '../../model/investigation/investigation.ts';
import { parsePatchText } from '../../model/patches/parse-patch.ts';
import { patchFieldsMax } from '../../model/patches/resource-patch.ts';
import { sanitizeText } from '../../views/query/sanitize.ts';

/**
 * Reads a reply as a report. What it omits is kept from the earlier report, since a correction often has only the change.
 * @param isInspected whether a fact came from a tool that needs the right to inspect
 */
export function reportOf(
  reply: string,
  shown: readonly ToolFact[],
  isInspected: (fact: ToolFact) => boolean,
  earlier: InvestigationReport | null,
): InvestigationReport | null {
  const draft = parseInvestigatedDraft(reply) ?? (earlier === null ? salvaged(reply) : undefined);
  const cause = displayable(draft?.cause ?? '') || earlier?.cause;
  if (draft === undefined || !cause) return earlier;
  const cited = citedFacts(draft.evidence, shown);
  const listed = (name: 'ruledOut' | 'nextSteps') =>
    draft[name].length > 0 ? draft[name].slice(0, draftListMax).map(displayable) : (earlier?.[name] ?? []);
  return {
    cause,
    evidence: cited.length > 0 ? cited.map(citationOf) : (earlier?.evidence ?? []),
    ruledOut: listed('ruledOut'),
    nextSteps: listed('nextSteps'),
    change: changeOf(draft, earlier?.change ?? null),
    // Without citations, the text may rest on anything that was shown.
    inspects: (cited.length > 0 ? cited : shown).some(isInspected) || earlier?.inspects === true,
  };
}

/** The diagnosis in a reply of prose or broken JSON. It never yields a change. */
function salvaged(reply: string): InvestigatedDraft {
  const text = reply.slice(0, 8 * draftCauseCharsMax);
  const written = /"(?:cause|reason)"\s*:\s*"((?:[^"\\]|\\.)*)/.exec(text)?.[1]?.replaceAll('\\"', '"');
  const cause = written ?? (/^\s*[{[`<]/.test(text) ? '' : text);
  return {
    cause,
    evidence: text.match(/[\w:/.-]{1,200}#\d+/g) ?? [],
    ruledOut: [],
    nextSteps: [],
    steps: [],
    patch: null,
  };
}

function changeOf(
  { patch, steps }: InvestigatedDraft,
  earlier: InvestigationReport['change'],
): InvestigationReport['change'] {
  if (patch === null) return steps.length > 0 ? { target: displayable(steps.join(', ')), diff: [] } : earlier;
  const target = patch.object
    .replace(/^object:/, '')
    .split('/')
    .slice(-3)
    .join('/');
  const parsed = parsePatchText(target, patch.set.slice(0, patchFieldsMax));
  if (typeof parsed === 'string') return earlier;
  const diff = parsed.set.map(({ field, value }) => ({
    field: sanitizeText(field),
    before: null,
    after: sanitizeText(JSON.stringify(value)),
  }));
  // The dry run of the same patch also knew the old values.
  const valuesOf = (fields: readonly { readonly after: string | null }[]) => fields.map(({ after }) => after).join();
  return earlier?.target === target && valuesOf(earlier.diff) === valuesOf(diff)
    ? { target, diff: earlier.diff }
    : { target, diff };
}
