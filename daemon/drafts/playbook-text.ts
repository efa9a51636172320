import { Document, isCollection, isNode, type Node, visit } from 'yaml';
import type { PlaybookSelector } from '../../agent/plan/playbooks/playbook-schema.ts';
import { isCustomActionName } from '../../model/actions/custom-action.ts';
import { type ActionName, actionEntryOf } from '../../model/actions.ts';
import type { EntityKind } from '../../model/entity.ts';
import { t } from '../../model/messages/language.ts';
import { escapeForDisplay } from '../../model/text.ts';
import { stepDefaultsOf, targetNotOnHoldCondition } from './step-defaults.ts';

/**
 * A numeric action parameter, such as a replica count, that is computed from an expression at planning time and kept
 * within bounds.
 */
export interface AmountFormula {
  readonly value: string;
  readonly min: number;
  readonly max: number;
}

export interface StepTargets {
  /** Default: the kind that the action takes. */
  readonly type?: EntityKind;
  readonly from: PlaybookSelector;
  readonly name?: string;
  readonly maxItems?: number;
}

export interface DraftStep {
  readonly action: ActionName;
  /**
   * How the step selects its targets. If absent, the action's default applies, such as the failing instances for a
   * restart.
   */
  readonly targets?: StepTargets | undefined;
  readonly params: Readonly<Record<string, number | string | null | AmountFormula>>;
  /**
   * If true, the next step waits until this step's success condition holds. Otherwise it waits only until the action
   * has been applied.
   */
  readonly waits?: boolean;
  readonly comments: readonly string[];
}

export interface DraftPlaybook {
  readonly name: string;
  readonly summary: string;
  readonly trigger: object;
  readonly triggerComment: string;
  readonly diagnose?: object | undefined;
  readonly steps: readonly DraftStep[];
  /** Extra preconditions that must hold before the playbook runs. */
  readonly checks?: readonly string[];
  readonly expect?: readonly string[];
  readonly tests?: readonly object[];
  readonly header: readonly string[];
  readonly footer: readonly string[];
}

export const playbookStepsMax = 6;

const defaultSelectors: Readonly<Partial<Record<EntityKind, PlaybookSelector>>> = {
  instance: 'failing',
  workload: 'workload',
  node: 'node',
  queue: 'queue',
  'replica-group': 'groups-led',
  cluster: 'cluster',
};

/**
 * Renders a draft as `playbook.yaml`. Text from outside, such as runbook lines, appears only in values and escaped
 * comments, so it cannot inject YAML.
 */
export function playbookYaml(draft: DraftPlaybook): string {
  const params = new Params();
  const steps = draft.steps.map((step, index) => stepOf(step, index, index === draft.steps.length - 1, params));
  const { name: playbook, summary, tests } = draft;
  const trigger = { ...draft.trigger, cooldown: '15m' };
  const [checks, verify, undo] = [checksOf(draft), verifyOf(draft), undoOf(draft)];
  const document = new Document(
    {
      version: 1,
      playbook,
      summary,
      ...(Object.keys(params.all).length > 0 && { params: params.all }),
      trigger,
      diagnose: draft.diagnose,
      checks,
      steps,
      verify,
      undo,
      tests,
    },
    { aliasDuplicateObjects: false },
  );
  visit(document, (_key, node, path) => {
    // Write short nested collections, such as a parameter or a list of causes, on one line, as the built-in playbooks
    // do.
    if (
      isCollection(node) &&
      path.length > 3 &&
      String(node).length < 110 &&
      !('has' in node && node.has('action') && node.has('id'))
    )
      node.flow = !String(node).includes('(');
  });
  const comment = (path: readonly unknown[], lines: readonly string[]) => {
    const node = document.getIn(path, true) as Node;
    if (isNode(node)) node.commentBefore = commentOf(lines);
  };
  for (const [index, { action, comments }] of draft.steps.entries()) {
    const staysShed = action === 'traffic.shed' && index < steps.length - 1;
    comment(
      ['steps', index],
      [...comments, ...(staysShed ? [t`load shedding continues until an operator ends it`] : [])],
    );
  }
  comment(['trigger'], [draft.triggerComment]);
  document.commentBefore = commentOf(draft.header);
  document.comment = commentOf(draft.footer);
  return document.toString({ lineWidth: 0 });
}

function commentOf(lines: readonly string[]): string | null {
  return lines.map((line) => ` ${escapeForDisplay(line, 400)}`).join('\n') || null;
}

/** Collects a playbook's parameters; identical ones share a name. */
class Params {
  readonly all: Record<string, object> = {};

  add(stem: string, param: object): string {
    for (let number = 1; ; number += 1) {
      const name = number === 1 ? stem : `${stem}${number}`;
      this.all[name] ??= param;
      if (JSON.stringify(this.all[name]) === JSON.stringify(param)) return name;
    }
  }
}

function stepOf(
  { action, targets, params, waits }: DraftStep,
  index: number,
  isLast: boolean,
  declared: Params,
): object {
  const defaults = stepDefaultsOf(action);
  const type = targets?.type ?? actionEntryOf(action).targetKind;
  const found = targets ?? { from: defaults.from ?? defaultSelectors[type] ?? 'cause' };
  // The owner's action knows its workload.
  const each =
    isCustomActionName(action) && targets === undefined
      ? undefined
      : declared.add(type === 'replica-group' ? 'group' : type, { type, ...found });
  const values = Object.entries({ ...defaults.params, ...params }).map(([key, value]) => [
    key,
    typeof value === 'object' && value !== null ? `$${declared.add(key, { type: 'number', ...value })}` : value,
  ]);
  const until = (waits ? undefined : defaults.until) ?? defaults.expect[0] ?? targetNotOnHoldCondition;
  return {
    id: `${action.split('.')[1]}-${index + 1}`,
    each,
    action,
    ...(values.length > 0 && { params: Object.fromEntries(values) }),
    timeout: defaults.timeout ?? '2m',
    // Every step but the last gets its own success condition (`until`). The last is covered by the playbook's `verify`
    // section.
    ...(!isLast && { until: [until] }),
  };
}

/**
 * Returns the playbook's preconditions. Only a one-step playbook gets its action's default ones, because those of a
 * later step might not hold before the first step has run.
 */
function checksOf({ steps, checks = [] }: DraftPlaybook): string[] {
  const own = steps.length === 1 ? (stepDefaultsOf(steps[0]!.action).checks ?? []) : [];
  return [...new Set([...checks, ...own, targetNotOnHoldCondition])];
}

function verifyOf({ steps, expect = [] }: DraftPlaybook): object {
  const { action } = steps.at(-1)!;
  if (action === 'person.page') return { after: '1s', within: '2s', expect: [] };
  const all = [...new Set([...stepDefaultsOf(action).expect, ...expect])];
  // Load shedding is temporary, so it is undone afterwards.
  if (action === 'traffic.shed') return { after: '60s', within: '30m', expect: all, afterwards: 'undo' };
  return { after: '30s', within: '10m', expect: all };
}

function undoOf({ steps }: DraftPlaybook): object {
  const entries = steps.map(({ action }) => actionEntryOf(action));
  const reasons = new Set(entries.flatMap(({ inverse, inverseReason }) => (inverse === null ? [inverseReason] : [])));
  return {
    // A declaration may gain an undo later.
    ...((entries.some(({ inverse }) => inverse !== null) || steps.some(({ action }) => isCustomActionName(action))) && {
      action: 'inverse',
    }),
    ...(reasons.size > 0 && { reason: [...reasons].join('; ') }),
  };
}
