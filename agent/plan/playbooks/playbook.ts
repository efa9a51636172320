import { z } from 'zod';
import { documentProblems, parseDocumentWithSchema } from '../../../config/document.ts';
import { describeDroppedNegation } from '../../../config/dropped-negations.ts';
import { type CustomActionDefinition, isCustomActionName } from '../../../model/actions/custom-action.ts';
import {
  type ActionName,
  actionEntryOf,
  actionRefOf,
  nameableActionNames,
  type RiskClass,
} from '../../../model/actions.ts';
import { memoizeWeak } from '../../../model/collections/memoize.ts';
import type { Remedy } from '../../../model/conditions/condition.ts';
import type { EntityKind } from '../../../model/entity.ts';
import { type CauseKind, pagedCauses } from '../../../model/incident.ts';
import type { WorkloadRole } from '../../../model/inventory.ts';
import type { Problem } from '../../../model/problem.ts';
import type { SignalKind } from '../../../model/signal.ts';
import { locateFindings } from '../../policy/lint/finding.ts';
import type { TargetSelector } from '../../policy/selector.ts';
import { resolveMetricAlias } from '../conditions/metric-aliases.ts';
import { playbookFindings } from './playbook-findings.ts';
import type { PlaybookFile, PlaybookSelector } from './playbook-schema.ts';
import { playbookSchemaWith } from './playbook-schema.ts';
import { validatePlaybook } from './playbook-validation.ts';

export type PlaybookParam =
  | {
      readonly type: 'entities';
      readonly kind: EntityKind;
      readonly from: PlaybookSelector;
      readonly maxItems: number;
      readonly name?: string;
    }
  | { readonly type: 'number'; readonly value: string; readonly min: number; readonly max: number };

export interface PlaybookStep {
  readonly id: string;
  /** Name of the entity parameter; the step runs for each of its entities in turn. */
  readonly each: string;
  readonly action: ActionName;
  /** Set for one of the owner's actions. */
  readonly definition?: CustomActionDefinition | undefined;
  /** The action's parameters: literal values, or `$name` to refer to a number parameter of the playbook. */
  readonly params: Readonly<Record<string, unknown>>;
  readonly timeoutMs: number;
  readonly when?: readonly string[] | undefined;
  readonly until?: readonly string[] | undefined;
  readonly reducible: boolean;
  /** Why the step cannot be undone; null if its inverse action undoes it. */
  readonly noUndoReason: string | null;
  readonly predict: {
    readonly metric: string;
    readonly of: 'target' | 'queue';
    readonly becomes: 'below' | 'above';
    readonly value: number | string;
    readonly withinMs: number;
    readonly probability: number;
  } | null;
}

export interface PlaybookTest {
  readonly name: string;
  readonly fixture: string;
  readonly given?: PlaybookFile['tests'][number]['given'];
  /** Null if no plan is expected. */
  readonly expect: readonly { readonly action: ActionName; readonly target: string }[] | null;
}

/** A validated and compiled playbook, with durations in ms and defaults filled in. */
export interface Playbook {
  readonly name: string;
  readonly file: string;
  readonly summary: string;
  /** The owner added it to the others, so it goes first for an equally likely cause. */
  readonly isPreferred?: true;
  readonly params: ReadonlyMap<string, PlaybookParam>;
  readonly trigger: {
    readonly causes: readonly CauseKind[];
    /**
     * The playbook also applies to an incident in which all these signals are raised. A null metric matches any metric.
     */
    readonly signals?: readonly { readonly kind: SignalKind; readonly metric: string | null }[];
    /** Names of the entities or workloads that the playbook applies to; absent for all. */
    readonly names?: readonly string[];
    /**
     * Marks the catch-all paging playbook, which also applies to custom causes from integrations and the configuration.
     */
    readonly fallback?: true;
    /** If set, the playbook also applies to any cause that is backed by a fault which an engine reports. */
    readonly anyCondition?: true;
    readonly remedy?: Remedy;
    /** The workload roles that the playbook applies to; null for all. */
    readonly roles: readonly WorkloadRole[] | null;
    readonly match?: TargetSelector;
    /** The kind of integration that must execute the steps; null for any. */
    readonly engine: string | null;
    readonly minConfidence: number;
    readonly cooldownMs: number;
    readonly backOffMs?: number;
  };
  readonly diagnose: { readonly require: number; readonly of: readonly string[] };
  readonly checks: readonly string[];
  /** A plan waits until these hold for the entity of its cause. */
  readonly due?: readonly string[];
  readonly steps: readonly PlaybookStep[];
  readonly verify: {
    readonly afterMs: number;
    readonly withinMs: number;
    readonly expect: readonly string[];
    readonly inconclusive: 'page' | 'hold';
    readonly afterwards: 'keep' | 'undo';
  };
  readonly drill: { readonly scenario: string } | null;
  readonly tests: readonly PlaybookTest[];
  /** The highest risk class among the playbook's actions. */
  readonly risk: RiskClass;
  /** Conditions that cannot hold, and other mistakes in the playbook's file. */
  readonly warnings?: readonly Problem[];
}

export type ParsedPlaybook =
  { readonly ok: true; readonly playbook: Playbook } | { readonly ok: false; readonly problems: readonly Problem[] };

const risks: readonly RiskClass[] = ['safe', 'low', 'high', 'severe'];

const noCauses: readonly string[] = [];
const plainSchemaFor = memoizeWeak(playbookSchemaWith);

/** Admits every `custom.NAME` in the text, so that validation can say which of them is not declared. */
function schemaFor(declared: readonly string[], text: string) {
  const custom = text.match(/custom\.[a-z0-9-]+/g)?.filter(isCustomActionName);
  return custom ? playbookSchemaWith(declared, z.enum([...nameableActionNames, ...custom])) : plainSchemaFor(declared);
}

/**
 * Parses one `playbook.yaml`. All errors are reported together, each with its line.
 * @param declared the causes that integrations and the configuration declare
 */
export function parsePlaybook(
  text: string,
  fileName: string,
  declared: readonly string[] = noCauses,
  customSeries: readonly string[] = [],
  customActions: readonly CustomActionDefinition[] = [],
): ParsedPlaybook {
  const read = parseDocumentWithSchema(text, fileName, { schema: schemaFor(declared, text), prefix: 'PLAYBOOK' });
  const problems = documentProblems(read, (parsed) => validatePlaybook(parsed, customSeries, customActions));
  if (!read.ok || problems.length > 0) return { ok: false, problems };
  const warnings = [
    ...read.droppedNegations.map((path) => ({
      code: 'PLAYBOOK_INVALID_VALUE',
      where: read.where(path),
      ...describeDroppedNegation(),
    })),
    ...locateFindings(playbookFindings(read.value), text, read.where),
  ];
  return { ok: true, playbook: { ...compile(read.value, fileName, customActions), warnings } };
}

function compile(text: PlaybookFile, file: string, customActions: readonly CustomActionDefinition[]): Playbook {
  const steps = text.steps.map((step) =>
    compileStep(step, text.undo, actionRefOf(step.action, customActions)?.definition),
  );
  const params = Object.entries(text.params).map(([name, param]): [string, PlaybookParam] => [
    name,
    param.type === 'number'
      ? param
      : {
          type: 'entities',
          kind: param.type,
          from: param.from,
          maxItems: param.maxItems,
          ...(param.name && { name: param.name }),
        },
  ]);
  for (const { each, definition } of steps)
    if (each === definition?.name)
      params.push([
        each,
        { type: 'entities', kind: 'workload', from: 'named', maxItems: 1, name: definition.workload },
      ]);
  return {
    name: text.playbook,
    file,
    summary: text.summary,
    params: new Map(params),
    trigger: compileTrigger(text),
    diagnose: text.diagnose,
    checks: text.checks,
    ...(text.due && { due: text.due }),
    steps,
    verify: {
      afterMs: text.verify.after,
      withinMs: text.verify.within,
      expect: text.verify.expect,
      inconclusive: text.verify.inconclusive,
      afterwards: text.verify.afterwards,
    },
    drill: text.drill === undefined ? null : { scenario: text.drill.scenario },
    tests: text.tests.map((test) => ({ ...test, expect: test.expect === 'abstain' ? null : test.expect.plan })),
    risk: risks[
      Math.max(...steps.map(({ action: name, definition }) => risks.indexOf(actionEntryOf({ name, definition }).risk)))
    ]!,
  };
}

function compileTrigger({ trigger }: PlaybookFile): Playbook['trigger'] {
  return {
    causes: [...new Set([...(trigger.causes ?? []), ...(trigger.fallback ? pagedCauses : [])])],
    ...(trigger.fallback && { fallback: true }),
    ...(trigger.remedy && { remedy: trigger.remedy }),
    ...(trigger.anyCondition && { anyCondition: true }),
    ...(trigger.signals && { signals: trigger.signals.map(compileSignal) }),
    ...(trigger.names && { names: trigger.names }),
    ...(trigger.match && { match: trigger.match }),
    roles: trigger.roles ?? null,
    engine: trigger.engine ?? null,
    minConfidence: trigger.minConfidence,
    cooldownMs: trigger.cooldown,
    ...(trigger.backOff !== undefined && { backOffMs: trigger.backOff }),
  };
}

function compileSignal(signal: SignalKind | { readonly kind: SignalKind; readonly metric: string }) {
  if (typeof signal === 'string') return { kind: signal, metric: null };
  return { kind: signal.kind, metric: resolveMetricAlias(signal.metric) ?? signal.metric };
}

function compileStep(
  step: PlaybookFile['steps'][number],
  undo: PlaybookFile['undo'],
  definition: CustomActionDefinition | undefined,
): PlaybookStep {
  const { predict } = step;
  const isUndone = 'action' in undo && actionEntryOf({ name: step.action, definition }).inverse !== null;
  return {
    id: step.id,
    each: step.each ?? step.action,
    action: step.action,
    ...(definition && { definition }),
    params: step.params,
    timeoutMs: step.timeout,
    when: step.when,
    until: step.until,
    reducible: step.reducible,
    noUndoReason: isUndone ? null : (undo.reason ?? null),
    predict:
      predict === undefined
        ? null
        : { ...predict, metric: resolveMetricAlias(predict.metric) ?? predict.metric, withinMs: predict.within },
  };
}
