import { t, term, translated } from '../../model/messages/language.ts';
import { renderForDisplay } from '../../model/messages/render.ts';
import { escapeForDisplay, formatTimeOfDay, percentText } from '../../model/text.ts';
import type { AgentStatus } from '../../views/agent-api.ts';
import { dataAgeText, shortDuration } from './format.ts';
import type { TuiDisplayOptions } from './glyphs.ts';
import { staleDataAfterMs } from './health.ts';
import { availableKeyBindings, type KeyAction, navigationKeysText, primaryKeyLabel, screenNames } from './keymap.ts';
import { shownView } from './live-views.ts';
import {
  clipLine,
  lineWidth,
  type ScreenLine,
  screenLine,
  styledSpan,
  suffixThatFits,
  type TextSpan,
  wrapText,
} from './text.ts';
import type { UiSnapshot } from './ui-snapshot.ts';
import { currentRoute, routeKey, type UiState } from './ui-state.ts';

/**
 * The top row. Cluster, mode and data age are always shown; other items are dropped from the right if space is short.
 */
export function tuiHeaderLine(snapshot: UiSnapshot, ui: UiState, view: TuiDisplayOptions): ScreenLine {
  const { status, link } = snapshot;
  const separator = view.isPlain ? ', ' : ` ${view.glyphs.verticalRule} `;
  const required = [styledSpan('homeostat', 'title'), ...linkSpans(snapshot, ui)];
  const optional: TextSpan[] = [];
  if (status !== null) {
    const { clusterId, mode, policyName } = renderForDisplay(status);
    required.splice(
      1,
      0,
      styledSpan(clusterId, 'strong'),
      styledSpan(term(mode).toUpperCase(), mode === 'autonomous' ? 'good' : 'accent'),
    );
    required.push(dataSpan(snapshot));
    optional.push(...daySpans(snapshot, view), ...budgetSpans(snapshot), styledSpan(t`policy ${policyName}`));
    if (view.isReadOnly) required.push(styledSpan(t`READ ONLY`, 'accent'));
  } else {
    required.push(styledSpan(t`connecting to ${link.where}`, 'dim'));
  }
  optional.push(styledSpan(`${formatTimeOfDay(snapshot.nowMs)} UTC`, 'dim'));
  // Put the production marker before the cluster's name, so that a long name cannot push the marker off the screen.
  if (view.isProduction) required.splice(1, 0, styledSpan(t`[PROD]`, 'production'));
  return joined(required, optional, separator, view.isPlain ? Number.POSITIVE_INFINITY : view.columns);
}

function joined(
  required: readonly TextSpan[],
  optional: readonly TextSpan[],
  separator: string,
  width: number,
): ScreenLine {
  const row: TextSpan[] = [styledSpan(' ')];
  for (const [index, part] of [...required, ...optional].entries()) {
    const next = [...row, ...(index === 0 ? [] : [styledSpan(separator, 'dim')]), part];
    if (index >= required.length && lineWidth(next) > width) continue;
    row.splice(0, row.length, ...next);
  }
  return clipLine(row, width);
}

function linkSpans({ link, nowMs, status }: UiSnapshot, { isFrozen }: UiState): TextSpan[] {
  const spans: TextSpan[] = [];
  if (link.state === 'lost') {
    spans.push(styledSpan(t`LOST ${shortDuration(nowMs - link.sinceMs)} ago, reconnecting`, 'bad'));
  }
  if (isFrozen) spans.push(styledSpan(t`FROZEN`, 'accent'));
  if (status !== null && status.stop !== null) spans.push(styledSpan('STOP', 'bad'));
  else if (status !== null && status.paused !== null) spans.push(styledSpan(t`PAUSED`, 'warn'));
  if (status !== null && !status.holdsLease) spans.push(styledSpan(t`STANDBY`, 'warn'));
  return spans;
}

function dataSpan({ status }: UiSnapshot): TextSpan {
  const ages = Object.values(status?.dataAgeMs ?? {}).filter((age) => age !== null);
  const oldest = ages.length === 0 ? null : Math.max(...ages);
  return styledSpan(dataAgeText(oldest), oldest === null || oldest > staleDataAfterMs ? 'warn' : 'plain');
}

function budgetSpans({ status }: UiSnapshot): TextSpan[] {
  // The SLOs may not cover the work that fails, and a full budget would then read as all is well.
  if (status?.applications?.some(({ state }) => state === 'bad') && status.slos.every(({ good }) => good !== false))
    return [styledSpan(t`work is bad`, 'bad')];
  const budgets = (status?.slos ?? []).map((slo) => slo.budgetRatio);
  if (budgets.length === 0) return [];
  const least = Math.min(...budgets);
  if (least > 0 && status?.slos.some((slo) => slo.budgetUnknown)) return [styledSpan(t`budget unknown`, 'warn')];
  return [
    styledSpan(t`budget ${percentText(Math.max(0, least))}`, least <= 0 ? 'bad' : least < 0.25 ? 'warn' : 'plain'),
  ];
}

function daySpans({ day }: UiSnapshot, { keymap }: TuiDisplayOptions): TextSpan[] {
  if (day === null) return [];
  const at = t`night ${percentText(day.ratio)}`;
  if (day.isOver) return [styledSpan(t`night over, ${primaryKeyLabel('quit', keymap)} for the summary`, 'good')];
  return [
    styledSpan(
      day.isHeld
        ? t`${at} HELD, ${primaryKeyLabel('hold-time', keymap).replace('Space', 'space')}`
        : `${at} x${day.speed}`,
      'accent',
    ),
  ];
}

/** The second row: the current screen, the filter or prompt, and the last notice. */
export function breadcrumbLines(ui: UiState, snapshot: UiSnapshot, view: TuiDisplayOptions): ScreenLine[] {
  const { screen, id } = currentRoute(ui);
  const name = translated(screenNames[screen]);
  const path = screen === 'overview' ? name : `${t`overview`} > ${name}${id === null ? '' : ` ${id}`}`;
  const filter = ui.filter[routeKey(ui)] ?? '';
  const parts: TextSpan[] = [styledSpan(` ${path}`, 'strong')];
  if (ui.namespace) parts.push(styledSpan(`  [${t`namespace ${ui.namespace}`}]`, 'accent'));
  const { problem } = shownView(ui);
  const prompt = (text: string, hint: string) => {
    const shown = view.isPlain ? text : suffixThatFits(text, view.columns - lineWidth(parts) - 3);
    parts.push(styledSpan(`   ${shown}`, 'accent'), styledSpan(`  ${hint}`, 'dim'));
  };
  if (ui.typed !== null) prompt(`:${ui.typed}_`, t`Tab completes, Enter runs, Esc cancels`);
  else if (ui.isFiltering) prompt(t`filter: ${`/${filter}_`}`, t`Enter keeps, Esc clears`);
  else if (filter !== '' && ui.notice === null)
    prompt(t`filter: ${filter}`, t`${primaryKeyLabel('clear', view.keymap)} clears`);
  if (ui.notice !== null) parts.push(styledSpan(`   ${ui.notice}`, 'warn'));
  else if (snapshot.link.why !== null) parts.push(styledSpan(`   ${snapshot.link.why}`, 'warn'));
  else if (problem !== undefined) parts.push(styledSpan(`   ${t`not read: ${problem}`}`, 'warn'));
  else if (snapshot.status?.policyProblem != null) parts.push(styledSpan(`   ${refusalText(snapshot.status)}`, 'bad'));
  else if (snapshot.status?.policyWarnings)
    parts.push(styledSpan(`   ${t`policy warning: ${snapshot.status.policyWarnings[0]}`}`, 'warn'));
  if (ui.notice === null || lineWidth(parts) <= view.columns) return [parts];
  // The end of a reply says how to undo the change, so it must not be cut off.
  return [
    parts.slice(0, -1),
    ...wrapText(ui.notice, view.columns - 2)
      .slice(0, view.rows / 3)
      .map((text) => screenLine(' ', styledSpan(text, 'warn'))),
  ];
}

/**
 * The notice that the policy file was rejected and the agent's autonomy was reduced. The file's directory is omitted to
 * save space.
 */
function refusalText({ policyProblem }: Pick<AgentStatus, 'policyProblem'>): string {
  return escapeForDisplay(t`policy rejected, mode lowered: ${policyProblem?.replace(/^\S*\//, '')}`);
}

/** The hints that come first, since a narrow terminal drops the last ones. */
const firstHints: readonly KeyAction[] = [
  'open',
  'approve',
  'reject',
  'reoffer',
  'override',
  'adopt',
  'evidence',
  'checks',
  'propose',
  'value',
  'draft',
  'back',
  'next-panel',
  'go-logs',
  'pause-entity',
  'command',
  'go-help',
  'filter',
  'quit',
];
const hintRank = (action: KeyAction) => [...firstHints, action].indexOf(action);

/** The bottom row: the keys that would work now. */
export function keyHintsLine(
  ui: UiState,
  idle: readonly KeyAction[],
  snapshot: UiSnapshot,
  view: TuiDisplayOptions,
): ScreenLine {
  const { screen } = currentRoute(ui);
  const labels: Partial<Record<KeyAction, string>> = {
    ...(screen === 'moves' && { open: t`pick ` }),
    ...(snapshot.status?.paused != null && { pause: t`resume agent ` }),
    ...(shownView(ui).entity?.holds.some(({ entity }) => entity === currentRoute(ui).id) && {
      'pause-entity': t`resume `,
    }),
  };
  const hints = availableKeyBindings(
    view.keymap,
    view.isReadOnly || snapshot.link.state !== 'attached',
    snapshot.day !== null,
  )
    .filter(({ action, hintOn }) => hintOn?.includes(screen) && !idle.includes(action))
    .sort((a, b) => hintRank(a.action) - hintRank(b.action))
    .map(({ action, hint }): ScreenLine => {
      const key = action === 'down' ? navigationKeysText(view.keymap) : primaryKeyLabel(action, view.keymap);
      const label = labels[action] ?? translated(hint!);
      return [styledSpan(` ${key} `, 'accent'), styledSpan(label, 'dim')];
    });
  return partsThatFit(hints, view.columns).flat();
}

/** The bottom row while a command is being typed: its Tab completions. */
export function completionsLine(completions: readonly string[], typed: string, view: TuiDisplayOptions): ScreenLine {
  const offered = completions
    .slice(Math.max(0, completions.indexOf(typed) - 1))
    .map((one) => screenLine(' ', styledSpan(one.trim().split(' ').at(-1)!, one === typed ? 'selected' : 'dim'), ' '));
  const shown = partsThatFit(offered, view.columns - ' +9999'.length);
  return screenLine(
    ...shown.flat(),
    styledSpan(shown.length < offered.length ? ` +${offered.length - shown.length}` : '', 'dim'),
  );
}

function partsThatFit(parts: readonly ScreenLine[], width: number): ScreenLine[] {
  let used = 0;
  return parts.filter((part) => {
    used += lineWidth(part);
    return used <= width;
  });
}

/** A horizontal rule with a title; only the title in screen reader mode. */
export function headingLine(title: string, note: string, isFocused: boolean, view: TuiDisplayOptions): ScreenLine {
  const noteText = note === '' ? '' : `   ${note}`;
  if (view.isPlain) return screenLine(styledSpan(`${title}${noteText}.`, 'title'));
  const { rule } = view.glyphs;
  const start = clipLine(
    [
      styledSpan(`${rule}${rule} `, 'dim'),
      styledSpan(title, isFocused ? 'title' : 'strong'),
      styledSpan(`${noteText} `, 'dim'),
    ],
    view.columns,
  );
  return [...start, styledSpan(rule.repeat(Math.max(0, view.columns - lineWidth(start))), 'dim')];
}

export function headerSeparatorLine(view: TuiDisplayOptions): ScreenLine {
  return view.isPlain
    ? screenLine('')
    : screenLine(styledSpan(view.glyphs.doubleRule.repeat(view.columns), view.isProduction ? 'bad' : 'dim'));
}
