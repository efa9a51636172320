import { t, term } from '../model/messages/language.ts';
import { escapeForDisplay } from '../model/text.ts';
import type { AgentApi } from '../views/agent-api.ts';
import {
  cellEffectText,
  cellRuleLines,
  type FoldedPolicyRow,
  filterPolicyMatrix,
  policySheet,
} from '../views/policy-matrix-sheet.ts';
import { type ChatMessage, clipText, textChatMessage } from './message.ts';

const rowsMax = 8;
const itemLengthMax = 400;

/** The policy matrix as lists, because chat has no tables. With a name to look for, it includes the conditions. */
export function policyChatMessage(api: AgentApi, about: string): ChatMessage {
  const { policyName, policyHash, mode } = api.status();
  const title = t`policy ${escapeForDisplay(policyName)}, ${policyHash.slice(0, 12)}, mode ${term(mode)}`;
  const view = api.policyMatrix(null);
  if (view === null) return textChatMessage(title, [t`no inventory of the cluster yet`]);
  const wanted = about === 'matrix' ? '' : about;
  const sheet = policySheet(filterPolicyMatrix(view, wanted));
  const rows = sheet.tables.flatMap((table) => table.rows);
  const lists = [
    ...rows.slice(0, rowsMax).map((row) => ({ heading: row.label, items: rowItems(row, wanted !== '') })),
    ...sheet.lists,
  ];
  const lines = [
    ...(rows.length > rowsMax ? [t`${rows.length - rowsMax} more are not shown.`] : []),
    ...sheet.lead,
    ...(wanted === '' ? [t`* only under a condition. "policy NAME" shows the rules of a target or an action.`] : []),
  ];
  return {
    ...textChatMessage(title, lines),
    lists: lists.map(({ heading, items }) => ({ heading, items: items.map((item) => clipText(item, itemLengthMax)) })),
  };
}

function rowItems({ cells }: FoldedPolicyRow, withRules: boolean): string[] {
  const groups = Map.groupBy(
    cells.filter((cell) => cell !== undefined),
    (cell) => (withRules && cellRuleLines(cell).join('; ')) || cellEffectText(cell),
  );
  return [...groups].map(([effect, same]) => `${same.map(({ action }) => action).join(', ')}: ${effect}`);
}
