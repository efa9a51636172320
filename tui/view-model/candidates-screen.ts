import { phrase, t, term } from '../../model/messages/language.ts';
import type { CandidateAction, ProposedStep } from '../../model/plans/proposal.ts';
import {
  candidateToStep,
  candidateVerdictText,
  proposedStepText,
  reversibilityText,
} from '../../views/proposal-steps.ts';
import { detailBlockLines, detailBlockRow } from './blocks.ts';
import { translatedTermCell, verdictEffectStyle } from './format.ts';
import type { TuiDisplayOptions } from './glyphs.ts';
import { primaryKeyLabel } from './keymap.ts';
import { type FilteredSortedPanel, panelLines } from './panel-lines.ts';
import { type TuiPanel, tableCell } from './table.ts';
import { type ScreenLine, screenLine, styledSpan } from './text.ts';
import { type CandidateActionPicker, currentRoute, type UiState } from './ui-state.ts';

/** Converts a candidate action to a plan step, using the parameter value that the user chose for it. */
export function candidateStepWithChosenValue(
  { values }: CandidateActionPicker,
  candidate: CandidateAction,
): ProposedStep {
  return candidateToStep(candidate, values[candidate.id]);
}

export function pickedProposalSteps(picker: CandidateActionPicker): ProposedStep[] {
  return picker.picked.map((id) =>
    candidateStepWithChosenValue(picker, picker.candidates!.find((candidate) => candidate.id === id)!),
  );
}

/**
 * The user's selection of candidate actions for the incident on screen. Null on other screens, or if the selection
 * belongs to another incident.
 */
export function activeCandidatePicker(ui: UiState): CandidateActionPicker | null {
  const { screen, id } = currentRoute(ui);
  return screen === 'moves' && ui.picker?.incidentId === id ? ui.picker : null;
}

export function candidateActionPanels(ui: UiState): TuiPanel[] {
  const picker = activeCandidatePicker(ui);
  if (picker === null) return [];
  return [
    {
      key: 'moves',
      title: t`MOVES (${picker.candidates?.length ?? 0})`,
      note: '',
      columns: [
        { title: phrase('STEP'), width: 4, priority: 0 },
        { title: phrase('ID'), width: 3, priority: 4 },
        { title: phrase('ACTION'), width: 16, grow: true, priority: 0 },
        { title: phrase('TARGET'), width: 14, grow: true, priority: 0, cutAt: 'middle' },
        { title: phrase('VALUE'), width: 5, grow: true, priority: 0 },
        { title: phrase('VERDICT'), width: 9, priority: 1 },
        { title: phrase('RISK'), width: 6, priority: 2 },
        { title: phrase('UNDO'), width: 16, priority: 3 },
      ],
      rows: (picker.candidates ?? []).map((candidate) => ({
        id: candidate.id,
        about: candidate.target,
        copyText: proposedStepText(candidateStepWithChosenValue(picker, candidate)),
        opens: null,
        cells: [
          tableCell(
            picker.picked.includes(candidate.id) ? `[${picker.picked.indexOf(candidate.id) + 1}]` : '[ ]',
            'accent',
          ),
          tableCell(candidate.id, 'dim', Number(candidate.id.slice(1))),
          tableCell(candidate.action),
          tableCell(candidate.target),
          tableCell(candidateStepWithChosenValue(picker, candidate).value ?? '-'),
          translatedTermCell(candidate.effect, verdictEffectStyle(candidate.effect)),
          translatedTermCell(candidate.risk),
          tableCell(reversibilityText(candidate), candidate.reversible ? 'dim' : 'warn'),
        ],
      })),
      empty:
        picker.candidates === null ? t`asking the agent ...` : t`no action can be proposed for ${picker.incidentId}`,
      share: 1,
    },
  ];
}

/**
 * Renders the screen for building a plan: the candidate actions, details of the one under the cursor, and the steps
 * picked so far.
 */
export function candidateScreenLines(
  panels: readonly FilteredSortedPanel[],
  ui: UiState,
  height: number,
  view: TuiDisplayOptions,
): ScreenLine[] {
  const picker = activeCandidatePicker(ui);
  if (picker === null) return [screenLine('   ', t`${primaryKeyLabel('propose', view.keymap)} lists the moves again`)];
  if (ui.dialog !== null) return panelLines(panels, ui, height, view);
  const candidate = picker.candidates?.find(({ id }) => id === panels[0]?.selected);
  const steps = pickedProposalSteps(picker).map((step, index) =>
    detailBlockRow(3, `${index + 1}. ${proposedStepText(step)}`),
  );
  const about = candidate && {
    title: `${candidate.id} ${proposedStepText(candidateStepWithChosenValue(picker, candidate))}`,
    rows: [
      detailBlockRow(
        0,
        `${candidateVerdictText(candidate.effect)}${candidate.deniedBecause === null ? '' : `: ${candidate.deniedBecause}`}`,
      ),
      detailBlockRow(0, `${t`risk ${term(candidate.risk)}`}, ${reversibilityText(candidate)}`),
      ...(candidate.values.length < 2 ? [] : [detailBlockRow(0, t`values: ${candidate.values.join('  ')}`)]),
    ],
  };
  const plan = {
    title: t`YOUR PLAN`,
    rows: steps.length > 0 ? steps : [detailBlockRow(0, styledSpan(t`no step picked yet`, 'dim'))],
  };
  const below = [about ?? [], plan].flat().flatMap((block) => detailBlockLines(block, view.columns, view));
  return [...panelLines(panels, ui, Math.max(3, height - below.length), view), ...below].slice(0, height);
}
