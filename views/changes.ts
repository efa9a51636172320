import type { Knowledge } from '../agent/knowledge/knowledge.ts';
import { settingsOf } from '../model/actions.ts';
import type { ChangeRecord } from '../model/changes/change.ts';
import type { ChangeCheck } from '../model/changes/change-check.ts';
import { changeHeading, protectionWarning, shownFieldsOf, undoCommandOf } from '../model/changes/change-lines.ts';
import { partLeftOut, partsOfDeploy, wholeRollbackHint } from '../model/changes/deploys.ts';
import {
  type ChangeVerb,
  cancelsWithinMs,
  type Deploy,
  type DescribedChange,
  type RecordedChange,
} from '../model/changes/recorded-change.ts';
import { type UndoLimits, whyNotPermitted } from '../model/changes/undo-bounds.ts';
import { formatEngineObjectRef } from '../model/conditions/condition.ts';
import type { Inventory } from '../model/inventory.ts';
import { t, term } from '../model/messages/language.ts';
import { renderForDisplay } from '../model/messages/render.ts';
import { diffLines } from '../model/patches/patch-lines.ts';
import type { Plan } from '../model/plan.ts';
import { entityDisplayName, isoTime } from '../model/text.ts';
import { dayMs } from '../model/time.ts';

interface ChangedObjectView {
  /** The id with which this object's change alone is undone. */
  readonly id: string;
  readonly object: string;
  readonly verb: ChangeVerb;
  /** Lines that start with `@@` and a field, `-` and its earlier value, or `+` and its later one. */
  readonly diff: string;
  readonly whyNot: string | null;
  /** What an undo would remove. */
  readonly protection?: string;
  /** How its workloads compare with their past. Absent if the agent did not see it take effect. */
  readonly check?: { readonly result: ChangeCheck['result']; readonly findings: readonly string[] };
}

/** What one author changed within a short time. */
export interface ChangeSetView {
  readonly id: string;
  readonly atMs: number;
  readonly by: string | null;
  /** Set for one run of a deployment tool. `leftOut` says which of its parts an undo cannot write. */
  readonly deploy?: Deploy & { readonly leftOut: readonly string[] };
  readonly objects: readonly ChangedObjectView[];
  /** Whether any part of it can be undone, under the policy in force. */
  readonly undoable: boolean;
  readonly whyNot: string | null;
}

interface ChangeReader extends UndoLimits {
  readonly nowMs: number;
  /** A diff quotes a spec, which takes the scope `logs`. */
  readonly seesValues: boolean;
  readonly checks?: ReadonlyMap<string, ChangeCheck> | undefined;
}

const diffOfChange = (change: DescribedChange): string[] =>
  diffLines(shownFieldsOf(change).map(({ path, before, after }) => ({ field: path, before, after })));

/** Newest first. */
export function changeSetsView(
  { changesMade }: Pick<Knowledge, 'changesMade'>,
  inventory: Inventory | null,
  reader: ChangeReader,
): ChangeSetView[] {
  const { recordedChanges = [] } = inventory ?? {};
  const whyNotOf = (change: RecordedChange) => whyNotPermitted(change, reader);
  const deployOf = (changes: readonly RecordedChange[]) => {
    const first = changes.find(({ deploy }) => deploy);
    if (first?.deploy === undefined) return {};
    const leftOut = partsOfDeploy(first, changes).flatMap((part) => {
      const whyNot = part.ended ? null : whyNotOf(part);
      return whyNot ? partLeftOut(part, whyNot) : [];
    });
    return { deploy: renderForDisplay({ ...first.deploy, leftOut }) };
  };
  const objectOf = (change: RecordedChange): ChangedObjectView => {
    const fields = change.fields.map((field) => (reader.seesValues ? field : { ...field, before: null, after: null }));
    const view = renderForDisplay({
      id: change.id,
      object: formatEngineObjectRef(change.object),
      verb: change.verb,
      whyNot: whyNotOf(change),
      ...(change.protection && { protection: protectionWarning(change.protection) }),
    });
    const check = reader.checks?.get(change.id);
    return {
      ...view,
      ...(check && { check: checkView(check, reader) }),
      diff: diffOfChange({ ...change, fields }).join('\n'),
    };
  };
  const listed = withoutCancelled(recordedChanges).toSorted((a, b) => b.atMs - a.atMs);
  const recorded = [...Map.groupBy(listed, ({ setId }) => setId)].map(([id, changes]) => {
    const objects = changes.map(objectOf);
    const undoable = objects.some(({ whyNot }) => whyNot === null);
    const by = changes.findLast((change) => change.by !== null)?.by ?? null;
    const atMs = Math.max(...changes.map((change) => change.atMs));
    return {
      id,
      atMs,
      by,
      ...deployOf(changes),
      objects,
      undoable,
      whyNot: undoable ? null : (objects[0]?.whyNot ?? null),
    };
  });
  const reported = [...changesMade.values()].filter(
    ({ trust, atMs }) => trust !== undefined && reader.nowMs - atMs <= dayMs,
  );
  return [...recorded, ...reported.map((change) => reportedSetOf(change, reader))].sort((a, b) => b.atMs - a.atMs);
}

function checkView({ result, isFinal, findings, newLogLines }: ChangeCheck, { seesValues }: ChangeReader) {
  const lines = newLogLines.map((line) => (seesValues ? t`new log template: ${line}` : t`a new log template`));
  return {
    result: isFinal && result === 'checking' ? 'unmeasured' : result,
    findings: [...renderForDisplay(findings), ...new Set(lines)],
  };
}

const checkResults: Readonly<Record<ChangeCheck['result'], () => string>> = {
  checking: () => t`in progress`,
  same: () => t`no difference`,
  better: () => t`the work is better`,
  differs: () => t`it behaves differently; no harm was found`,
  harmful: () => t`the work is worse`,
  unmeasured: () => t`too little work was counted to tell`,
};

/** A change that a pipeline or a person has posted. */
function reportedSetOf(
  { id, atMs, by, entity, what, from, to }: ChangeRecord,
  { seesValues }: ChangeReader,
): ChangeSetView {
  const whyNot = t`it was reported from outside, and no engine has its earlier values`;
  const [before, after] = seesValues ? [from, to] : [null, null];
  const diff = diffLines([{ field: renderForDisplay(what), before, after }]).join('\n');
  const objects = [{ id, object: entityDisplayName(entity), verb: 'updated', diff, whyNot } as const];
  return { id, atMs, by, objects, undoable: false, whyNot };
}

/** A change that was soon taken back is not listed, and neither is its reversal. */
function withoutCancelled(changes: readonly RecordedChange[]): RecordedChange[] {
  const cancelled = changes.flatMap((change) => {
    const { ended, atMs, triedAtMs, object } = change;
    if (ended?.how !== 'taken-back' || triedAtMs !== undefined || ended.atMs - atMs > cancelsWithinMs) return [];
    const reversal = changes.findLast(
      (other) =>
        other.atMs > atMs &&
        other.setId === change.setId &&
        other.traits.includes('takes-back') &&
        formatEngineObjectRef(other.object) === formatEngineObjectRef(object),
    );
    return reversal ? [change, reversal] : [];
  });
  return changes.filter((change) => !cancelled.includes(change));
}

/** A change set as every front end prints it. */
export function changeSetLines({ id, atMs, by, deploy, objects, undoable, whyNot }: ChangeSetView): string[] {
  const { leftOut = [], rollbackCommand } = deploy ?? {};
  const advice = leftOut.length > 0 && rollbackCommand ? [renderForDisplay(wholeRollbackHint(rollbackCommand))] : [];
  const objectLines = objects.flatMap((part) => [
    `  ${part.object} ${term(part.verb)}${objects.length > 1 ? ` (${part.id})` : ''}`,
    ...(part.diff === '' ? [] : part.diff.split('\n').map((line) => `    ${line}`)),
    ...(part.check
      ? [t`    check: ${checkResults[part.check.result]()}`, ...part.check.findings.map((line) => `      ${line}`)]
      : []),
    ...(part.whyNot !== null && part.whyNot !== whyNot ? [t`    no undo: ${part.whyNot}`] : []),
    ...(part.whyNot === null && part.protection ? [`    ${part.protection}`] : []),
  ]);
  return [
    `${id}  ${isoTime(atMs)}  ${by ?? t`author not recorded`}${deploy ? `  ${deploy.name}` : ''}`,
    ...[...(undoable ? leftOut : []), ...advice].map((line) => `  ${line}`),
    ...objectLines,
    undoable ? t`  undo: ${undoCommandOf(id)}` : t`  no undo: ${whyNot}`,
  ];
}

/** What an approver reads about the undo of some changes: each with its author, its time and its diff. */
export const undoneChangeLines = (changes: readonly DescribedChange[]): string[] =>
  changes.flatMap((change) => {
    const back = change.fields.map((field) => ({ ...field, before: field.after, after: field.before }));
    return [t`undoes: ${renderForDisplay(changeHeading(change))}`, ...diffOfChange({ ...change, fields: back })];
  });

/** The fields that the rollbacks of a plan would write. */
export const rollbackDiffLines = ({ steps }: Plan, inventory: Inventory | null): string[] =>
  steps.flatMap(({ action }) => {
    const workload = inventory?.workloads.find(({ id }) => id === action.target.id);
    const { fields = [] } =
      workload?.rollbacks?.find(({ toVersion }) => toVersion === settingsOf(action).version) ?? {};
    return diffLines(fields.map(({ path, before, after }) => ({ field: path, before: after, after: before })));
  });
