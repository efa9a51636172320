import { entityKey } from '../../../model/entity.ts';
import type { Brief, MenuEntry } from '../../../model/plans/brief.ts';
import { fitting } from './figures.ts';
import { oneLine } from './quote.ts';
import type { BriefScope } from './scope.ts';

const charsMax = { entries: 4_500, reasons: 1_100, notes: 4_000, note: 400 };
const verdicts = { auto: 'runs unattended', ask: 'asks', deny: 'refused' } as const;

/** What each kind of action changes and what it leaves, on any program. A reader cannot tell that from its name. */
const effects: readonly (readonly [actions: readonly MenuEntry['action'][], text: string])[] = [
  [['undo'], 'An undo writes the earlier values back. Data that was written since the change stays.'],
  [
    ['restart'],
    'A restart gives a replica new processes and connections, and a container a new network stack. Its memory and its work in progress are lost. Settings and volumes stay.',
  ],
  [['scale'], 'Scaling adds replicas, and interrupts none of the running ones.'],
  [
    ['custom'],
    'The owner has accepted each of their actions for the state that its note describes. One that runs unattended costs little if it is wrong, so it is worth its one try also where the brief cannot show whether the first cause has passed.',
  ],
  [['memory', 'cpu'], 'A higher limit may restart the replicas.'],
];

export const menuHeading =
  'MENU (each with what the guard would do: it runs unattended, asks for approval, or is refused; R1 and so on say why)';

/**
 * One short line for each entry. The guard's reasons are listed once, since many entries share them.
 * @param share of its usual room; below 1 in the shorter forms of a brief
 */
export function menuSection(
  scope: BriefScope,
  all: readonly MenuEntry[],
  share = 1,
): { lines: string[]; menu: Brief['menu'] } {
  const readable = all
    .filter(({ target }) => target === null || scope.mayRead(target) || scope.concerns(target))
    .map((entry) => {
      const why = scope.quote(entry.why, 400);
      const reason = entry.target === null ? '' : shared(why, entry.target.id);
      const change = entry.action === 'undo' && entry.value !== null ? ` (change ${scope.quote(entry.value, 40)})` : '';
      return { entry, why, reason, does: `${scope.quote(entry.does, 130)}${change}` };
    });
  // Waiting and handing over are always possible, and a refused entry is the first to go.
  const need = ({ entry }: (typeof readable)[number]) => (entry.target === null ? 0 : entry.verdict === 'deny' ? 2 : 1);
  const byNeed = readable.toSorted((a, b) => need(a) - need(b));
  const kept = new Set(fitting(byNeed, share * charsMax.entries, ({ does }) => does.length + 18));
  const shown = readable.filter((one) => kept.has(one));
  const reasons = commonReasons(
    shown.map(({ reason }) => reason),
    share,
  );
  const lines = shown.map(({ entry: { id, target, verdict }, does, reason }) => {
    const number = reasons.indexOf(reason) + 1;
    return target === null ? `${id} ${does}` : `${id} ${does}: ${verdicts[verdict]}${number > 0 ? ` R${number}` : ''}`;
  });
  const notes = notesOn(
    scope,
    shown.map(({ entry }) => entry),
    share,
  );
  const leftOut = readable.length - shown.length;
  return {
    lines: [
      ...lines,
      ...notes,
      ...reasons.map((reason, index) => `R${index + 1} ${reason}`),
      ...(leftOut > 0 ? [`(${leftOut} entries are left out)`] : []),
      ...(share < 0.4 ? [] : effects).flatMap(([actions, text]) =>
        shown.some(({ entry }) => actions.includes(entry.action)) ? text : [],
      ),
    ].map(oneLine),
    menu: shown.map(({ entry: { id, action, target, value, verdict }, why }) => ({
      id,
      action,
      target: target && entityKey(target),
      value,
      verdict,
      why,
    })),
  };
}

/** A repair cannot be chosen without its note. If not all fit, those of the entries that can run at once are kept. */
function notesOn(scope: BriefScope, entries: readonly MenuEntry[], share: number): string[] {
  const all = entries.flatMap(({ id, verdict, notes = [] }) => {
    const text = `Note on ${id}: ${notes.map((note) => scope.quote(note, charsMax.note)).join('; ')}`;
    return notes.length > 0 ? { text, need: Object.keys(verdicts).indexOf(verdict) } : [];
  });
  const byNeed = all.toSorted((a, b) => a.need - b.need);
  const kept = new Set(fitting(byNeed, share * charsMax.notes, ({ text }) => text.length));
  return all.filter((one) => kept.has(one)).map(({ text }) => text);
}

/** A reason without the name of its target, so that entries can share it. */
function shared(why: string, targetId: string): string {
  const text = why.replace(new RegExp(`(?<![\\w/-])${RegExp.escape(targetId)}(?![\\w/-])`, 'g'), 'the target');
  return text.length > 150 ? `${text.slice(0, 149).toWellFormed()}…` : text;
}

/** The reasons that fit, the most frequent first. */
function commonReasons(all: readonly string[], share: number): string[] {
  const groups = [...Map.groupBy(all.filter(Boolean), (reason) => reason)].sort(([, a], [, b]) => b.length - a.length);
  return fitting(groups, share * charsMax.reasons, ([reason]) => reason.length + 5).map(([reason]) => reason);
}
