import type { AgentCommand } from '../../model/command.ts';
import type { DecisionId, IncidentId } from '../../model/entity.ts';
import type { InvestigationAnswer, InvestigationProgress } from '../../model/investigation/investigation.ts';
import type { CandidateAction, ProposalResult } from '../../model/plans/proposal.ts';
import type { AbnormalSeries } from '../../views/abnormal-series.ts';
import type { ApprovalCard } from '../../views/approval-card/types.ts';
import type { Briefing } from '../../views/briefing.ts';
import {
  type EntityListKind,
  type EntityListView,
  type EntityView,
  entityListKinds,
} from '../../views/entities/types.ts';
import type { InvestigationView } from '../../views/investigation.ts';
import type { LogsView } from '../../views/logs.ts';
import type { TrafficView } from '../../views/map/traffic.ts';
import type { NewLogLine } from '../../views/new-log-lines.ts';
import type { PolicyMatrixView } from '../../views/policy-matrix.ts';

import type { DemoStage } from './ui-snapshot.ts';

export const numberedScreens = [
  'overview',
  'incident',
  'forecast',
  'map',
  'audit',
  'help',
  'logs',
  'fleet',
  'policy',
] as const;
/** `ask` shows the answer to a question, `moves` the actions for a proposal, and `plan` an approval card. */
export type ScreenName =
  (typeof numberedScreens)[number] | EntityListKind | 'ask' | 'brief' | 'moves' | 'plan' | 'entity' | 'incidents';

export const isListScreen = (screen: string): screen is EntityListKind =>
  entityListKinds.some((kind) => kind === screen);

/** An incident's candidate actions, and the plan that the user is assembling from them. */
export interface CandidateActionPicker {
  readonly incidentId: IncidentId;
  /**
   * The candidate actions, fetched once when the screen opens so that rows do not change under the cursor; null while
   * loading.
   */
  readonly candidates: readonly CandidateAction[] | null;
  /** Ids of the picked candidate actions, in step order. */
  readonly picked: readonly string[];
  /** Chosen values by candidate id; absent for the default value. */
  readonly values: Readonly<Record<string, string>>;
}

/** The latest `:ask` question and its progress so far. */
export interface AskScreenState {
  /** The question's number in this session, starting at 1. Every question after the first is treated as a follow-up. */
  readonly number: number;
  readonly question: string;
  readonly toolCalls: readonly (InvestigationProgress & { readonly type: 'look' })[];
  readonly answer: InvestigationAnswer | null;
  readonly isOver: boolean;
}

/** The log lines of one entity, collected since its log was opened. */
export interface FollowedLog {
  readonly entity: string;
  /** The last response, used to find the new lines in the next. */
  readonly last: LogsView;
  /** The log lines, oldest first. A null `text` marks a gap where lines may have been missed between two polls. */
  readonly lines: readonly {
    readonly number: number;
    readonly of: string;
    readonly time: string;
    readonly text: string | null;
  }[];
}

export interface LiveView {
  readonly list?: EntityListView;
  readonly entity?: EntityView;
  readonly traffic?: TrafficView | null;
  readonly card?: ApprovalCard;
  readonly briefing?: Briefing;
  /** The text of an incident's brief. */
  readonly brief?: string;
  readonly investigation?: InvestigationView | null;
  readonly newLogLines?: readonly NewLogLine[];
  readonly abnormalSeries?: readonly AbnormalSeries[];
  /** Why the last read failed. The other fields are then those of an earlier read. */
  readonly problem?: string;
}

/** A screen and the id of what it shows, such as an incident. */
export interface UiRoute {
  readonly screen: ScreenName;
  readonly id: string | null;
}

export type DialogKind =
  'answer' | 'pause' | 'resume' | 'own' | 'override' | 'feedback' | 'mute' | 'propose' | 'draft' | 'choice';

/** A confirmation dialog. It opens on the button that changes nothing. */
export interface ConfirmDialog {
  readonly kind: DialogKind;
  /** The plan that was shown when the dialog opened; the approval is bound to it. */
  readonly question: { readonly decisionId: DecisionId; readonly planHash: string } | null;
  readonly incidentId: IncidentId | null;
  /** The dry run that the dialog shows. */
  readonly rehearsed?: ProposalResult;
  /** The text of a `choice`, and the command of each button. An empty `why` is asked for. */
  readonly choice?: { readonly prompt: string; readonly commands: Readonly<Record<string, AgentCommand>> };
  /** How far the text of a written plan has been read, in one layout of its rows. */
  readonly reading?: { readonly layout: string; readonly top: number; readonly hasSeenEnd: boolean };
  /** A reason that was typed with the command. */
  readonly reason?: string;
  /** Button labels in English; translated when rendered. */
  readonly buttons: readonly string[];
  /** Index of the focused button; 0 is "Not now". */
  readonly focus: number;
  /** The input that the chosen button requires, and the text typed so far. */
  readonly typing: { readonly wants: 'number' | 'reason'; readonly text: string } | null;
  readonly isSending: boolean;
  readonly error: string | null;
}

/** The terminal UI's interaction state (navigation, selection, filters, dialogs). It holds no cluster state. */
export interface UiState {
  readonly history: readonly UiRoute[];
  readonly historyIndex: number;
  /** Focused panel per `routeKey`. */
  readonly panel: Readonly<Record<string, number>>;
  /** Selected row id per panel key. The key `decision` holds the decision shown on the incident screen. */
  readonly selected: Readonly<Record<string, string>>;
  /** Scroll offset of a text screen that is longer than the terminal. */
  readonly scroll: number;
  readonly filter: Readonly<Record<string, string>>;
  readonly isFiltering: boolean;
  /** A command that is being typed after `:`. */
  readonly typed: string | null;
  /** The text typed before Tab started cycling through its completions. */
  readonly stem: string | null;
  /** Earlier commands, the newest first. */
  readonly commands: readonly string[];
  readonly log: FollowedLog | null;
  /** The policy matrix, or why it could not be read. Absent until its screen was opened. */
  readonly policy?: PolicyMatrixView | string;
  readonly sort: Readonly<Record<string, { readonly column: number; readonly isFlipped: boolean }>>;
  readonly views: Readonly<Record<string, LiveView>>;
  /** The namespace that lists are limited to; empty for all. */
  readonly namespace: string;
  readonly isUnfolded: boolean;
  readonly showsChecks: boolean;
  readonly demoStage: DemoStage | null;
  readonly isFrozen: boolean;
  readonly dialog: ConfirmDialog | null;
  readonly inquiry: AskScreenState | null;
  readonly picker: CandidateActionPicker | null;
  readonly notice: string | null;
}

export function initialUiState(): UiState {
  return {
    history: [{ screen: 'overview', id: null }],
    historyIndex: 0,
    panel: {},
    selected: {},
    scroll: 0,
    filter: {},
    isFiltering: false,
    typed: null,
    stem: null,
    commands: [],
    log: null,
    sort: {},
    views: {},
    namespace: '',
    isUnfolded: false,
    showsChecks: false,
    demoStage: null,
    isFrozen: false,
    dialog: null,
    inquiry: null,
    picker: null,
    notice: null,
  };
}

export function currentRoute(ui: UiState): UiRoute {
  return ui.history[ui.historyIndex]!;
}

export function navigateToRoute(ui: UiState, route: UiRoute): UiState {
  const now = currentRoute(ui);
  if (now.screen === route.screen && now.id === route.id) return ui;
  const history = [...ui.history.slice(0, ui.historyIndex + 1), route];
  return { ...ui, history, historyIndex: history.length - 1, scroll: 0, notice: null, showsChecks: false };
}

/** The key of the current filter and focus. Each entity has its own, so that Esc finds them as they were. */
export function routeKey(ui: UiState): string {
  const { screen, id } = currentRoute(ui);
  return screen === 'entity' ? id! : screen;
}
