import type { CustomActionDefinition, CustomValues } from '../actions/custom-action.ts';
import type { EntityRef, IncidentId } from '../entity.ts';
import type { DraftDiff } from '../investigation/findings.ts';
import type { Statement } from '../statement.ts';
import type { VerdictEffect } from '../verdict.ts';

/**
 * The kinds of entry on a menu. `step` is one more action of the catalogue, such as the drain of a node. `playbook` is any
 * other plan that the rules have drafted.
 */
export const menuActions = [
  'undo',
  'restart',
  'start',
  'scale',
  'cpu',
  'memory',
  'custom',
  'step',
  'playbook',
  'wait',
  'hand-over',
] as const;
export type MenuAction = (typeof menuActions)[number];

/** Identifies an entry by what it does, so it stays valid when the menu is built and numbered again. */
export interface MenuChoice {
  readonly action: MenuAction;
  /** Null for `wait` and `hand-over`. */
  readonly target: EntityRef | null;
  /** The new size, the id of the change to undo, or the name of the action or of the playbook. */
  readonly value: string | null;
  /** The values of an owner's action. They do not tell one entry from another. */
  readonly values?: CustomValues;
}

/** One thing that could be done about an incident. Its target and value come only from what the engines report. */
export interface MenuEntry extends MenuChoice {
  /** `M1`, `M2` and so on. */
  readonly id: string;
  /** What it does, in a few words, such as "scale worker from 2 to 4 replicas". */
  readonly does: Statement;
  /** What an owner's action is for, what it may delete, and its parameters. */
  readonly notes?: readonly Statement[];
  readonly params?: CustomActionDefinition['params'] | undefined;
  /** What would happen if it were chosen: it runs unattended, needs an approval, or is refused. */
  readonly verdict: VerdictEffect;
  readonly why: Statement;
}

/** The summary of one application that people and the language model read. */
export interface Brief {
  readonly text: string;
  /** The entries that the text shows. `target` is an entity key, such as `workload/api`. */
  readonly menu: readonly {
    readonly id: string;
    readonly action: MenuAction;
    readonly target: string | null;
    readonly value: string | null;
    readonly verdict: VerdictEffect;
    readonly why: string;
  }[];
}

/** What the planner keeps of the model's reply. The model's own words are stored apart, since they may quote logs. */
export interface ModelAdvice {
  /** Whether the model reads the brief as harm to the application's work. */
  readonly isHarmed: boolean;
  /** Up to three entries, the best first. */
  readonly choices: readonly MenuChoice[];
  /** The entries that would do harm. */
  readonly ruledOut: readonly MenuChoice[];
  /** The model has named a risk, so a person must decide. Without a chosen action, it is a risk of any repair. */
  readonly namesRisk?: true;
  /** The question was about an anomaly, which no count and no engine showed to be a fault. */
  readonly isAboutAnomaly?: true;
}

/** Whether a reply sees no harm and waits, as it does once a fault has passed. */
export const findsNothingToDo = ({ isHarmed, choices }: ModelAdvice): boolean =>
  !isHarmed && choices[0]?.action === 'wait';

/**
 * What the model may write beyond its choices: an entry as one step of several, a command, a reading command, a setting, any
 * other action of the catalogue, or a patch.
 */
export type StepKind = 'menu' | 'command' | 'read' | 'variable' | 'file' | 'action' | 'patch';

/** What a reply to a brief is checked against. */
export interface BriefQuestion {
  readonly incidentId: IncidentId;
  /** The entries that the brief shows, each with what it does if people will be shown the reply. */
  readonly menu: readonly (MenuChoice & Pick<MenuEntry, 'id' | 'params'> & { readonly does?: Statement })[];
  /** The workloads of the brief and their replicas, which the model may blame. */
  readonly subjects: readonly EntityRef[];
  /** A failure is forecast, so the model may choose an action although no work is harmed yet. */
  readonly isPredicted: boolean;
  /** Outsiders can cause an anomaly, so questions about one may use only half of the daily limit. */
  readonly isAboutAnomaly?: true;
  /** The brief quotes settings and inspections, which not every reader may see. */
  readonly inspects: boolean;
  /** The kinds of step that the reply may hold; absent if it may only choose. */
  readonly stepKinds?: readonly StepKind[];
  /** The names that a step of the kind `action` may have. */
  readonly actions?: readonly string[];
  /** Set if the model may use the read-only tools before it replies. Without a brief, the agent reads ahead with them. */
  readonly tools?: 'beside-brief' | 'without-brief';
  /** Why the steps of the previous reply were refused, if this request asks for a correction. */
  readonly refused?: { readonly why: Statement; readonly diff?: DraftDiff };
}
