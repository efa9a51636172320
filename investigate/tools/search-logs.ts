import { setImmediate } from 'node:timers/promises';
import { redactText } from '../../agent/knowledge/redact.ts';
import { TemplateMiner } from '../../agent/monitor/logs/template-miner.ts';
import { type ContainerLog, type Inspection, searchedLinesMax } from '../../model/investigation/inspection.ts';
import { redactedFileLines } from '../../model/secrets/file-lines.ts';

interface TimedLine {
  readonly time: string;
  readonly text: string;
}

const blockLines = 250;
/** A block is redacted with the lines before it, in which a private key may begin. */
const overlapLines = 110;
/** Matches kept from each end of the period: how the fault began, and how it stands. */
const matchesPerEnd = 1_500;
/** Up to this many variants of a line are told apart: they may differ in just the status that matters. */
const variantsMax = 3;
/** Beyond that, a status code still splits similar lines into up to this many groups. */
const groupsMax = 10;
const fieldsMax = 60;

/** The first and the last line of each kind that has one of the words after redaction. */
export async function searchLog({ container, lines }: ContainerLog, words: readonly string[]): Promise<Inspection> {
  const timed = lines.map((line): TimedLine => {
    const [stamp = '', second] = /^(\d{4}-[\d-]+T[\d:]+)\S* ?/.exec(line) ?? [];
    return { time: second === undefined ? '' : stamp.trim().replace(/\.\d+/, ''), text: line.slice(stamp.length) };
  });
  const starts = Array.from({ length: Math.ceil(timed.length / blockLines) }, (_, block) => block * blockLines);
  const [early, late]: [TimedLine[], TimedLine[]] = [[], []];
  while (starts.length > 0 && late.length < matchesPerEnd) {
    if (early.length < matchesPerEnd) early.push(...matchesInBlock(timed, starts.shift() ?? 0, words));
    else late.unshift(...matchesInBlock(timed, starts.pop() ?? 0, words));
    // Redacting megabytes at once would stall the control loop.
    await setImmediate();
  }
  return {
    found: kindsOf([...early, ...late]).flatMap((alike) => endsOf(container, alike)),
    gaps: [
      ...(lines.length >= searchedLinesMax
        ? [`${container} before ${timed[0]?.time}, beyond its last ${searchedLinesMax} lines`]
        : []),
      ...(starts.length > 0
        ? [`${container} from ${early.at(-1)?.time} to ${late[0]?.time}; search for rarer words`]
        : []),
    ],
  };
}

function matchesInBlock(lines: readonly TimedLine[], start: number, words: readonly string[]): TimedLine[] {
  const matches = ({ text }: TimedLine) =>
    text !== '' && (words.length === 0 || words.some((word) => text.toLowerCase().includes(word)));
  const block = lines.slice(start, start + blockLines);
  if (!block.some(matches)) return [];
  const withOverlap = lines.slice(Math.max(0, start - overlapLines), start + blockLines).map(({ text }) => text);
  const redacted = redactedFileLines(withOverlap.join('\n'), redactText).slice(-block.length);
  return block.map(({ time }, index) => ({ time, text: redacted[index] ?? '' })).filter(matches);
}

function kindsOf(lines: readonly TimedLine[]): TimedLine[][] {
  const miner = new TemplateMiner();
  const mined = lines.map((line) => ({ ...line, handle: miner.add(line.text) }));
  return [...Map.groupBy(mined, ({ handle }) => miner.templateOf(handle)).values()].flatMap((alike) => {
    const variants = [...Map.groupBy(alike, ({ text }) => withoutClock(text)).values()];
    return variants.length > variantsMax ? splitByFields(alike) : variants;
  });
}

const withoutClock = (text: string): string => text.replace(/\d\d:\d\d:[\d.,:]+/g, '');

/** A field with few values, such as a status or a level, tells lines apart; an id or a duration does not. */
function splitByFields(alike: readonly TimedLine[]): TimedLine[][] {
  const rows = alike.map((line) => ({ line, fields: withoutClock(line.text).split(/[\s,;|]+/, fieldsMax) }));
  const columns = (rows[0]?.fields ?? [])
    .map((_, at) => {
      const values = [...new Set(rows.map(({ fields }) => fields[at] ?? ''))];
      return {
        at,
        count: values.length,
        isStatus: values.every((value) => /(?:^|[=:"])[1-5]\d\d\W{0,3}$/.test(value)),
      };
    })
    .filter(({ count }) => count > 1 && count <= Math.min(groupsMax, rows.length / 2))
    .toSorted((a, b) => Number(b.isStatus) - Number(a.isStatus) || a.count - b.count);
  let groups = [rows];
  for (const { at, isStatus } of columns) {
    const finer = groups.flatMap((group) => [...Map.groupBy(group, ({ fields }) => fields[at]).values()]);
    if (finer.length <= (isStatus ? groupsMax : variantsMax)) groups = finer;
  }
  return groups.map((group) => group.map(({ line }) => line));
}

function endsOf(container: string, [first, ...later]: readonly TimedLine[]): string[] {
  if (first === undefined) return [];
  const [last, count] = [later.at(-1), later.length + 1];
  const line = ({ time, text }: TimedLine, note: string) => `${time} [${container}]${note} ${text}`.trim();
  if (last === undefined) return [line(first, '')];
  if (later.every(({ text }) => text === first.text)) return [line(first, ` (${count} times, until ${last.time})`)];
  return [line(first, ` (first of ${count} similar)`), line(last, ` (last of ${count} similar)`)];
}
