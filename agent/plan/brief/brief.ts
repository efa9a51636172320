import { type EntityKey, type EntityRef, entityKey } from '../../../model/entity.ts';
import type { Incident } from '../../../model/incident.ts';
import { inLanguage } from '../../../model/messages/language.ts';
import type { Brief, MenuEntry } from '../../../model/plans/brief.ts';
import { sum } from '../../../model/statistics.ts';
import { inTimeZone, isoTime } from '../../../model/text.ts';
import { isOnlyPredicted } from '../../analyze/incidents/only-predicted.ts';
import { workloadRef } from '../../analyze/services/service-graph.ts';
import { stormOf } from '../../knowledge/storms.ts';
import { instanceAtAddress } from '../../monitor/instance-addresses.ts';
import { withoutPromptInjection } from '../../monitor/logs/prompt-injection.ts';
import { applicationOf } from '../../monitor/slis/applications.ts';
import { type Topology, topologyOf } from '../../monitor/topology.ts';
import { changesSection } from './changes-section.ts';
import { commandsSection } from './commands-section.ts';
import { containersHeading, containersSection } from './containers-section.ts';
import { ago, fitting, inTurns, listed, span } from './figures.ts';
import { filesChars, filesHeading, filesSection } from './files-section.ts';
import { historySection } from './history-section.ts';
import { insideSection } from './inside-section.ts';
import { logsSection } from './logs-section.ts';
import { menuHeading, menuSection } from './menu-section.ts';
import { metricsSection } from './metrics-section.ts';
import { periodsOfBrief } from './periods.ts';
import { oneLine, quoted } from './quote.ts';
import type { BriefScope, Fact } from './scope.ts';
import { type ShortNames, shortNamesOf } from './short-names.ts';
import type { BriefSources } from './sources.ts';
import { signalsOf, workloadsConcernedBy } from './subjects.ts';
import { workSection } from './work-section.ts';
import { workloadsSection } from './workloads-section.ts';

export interface BriefRequest {
  /** Null for a scan, which has no incidents. */
  readonly incident: Incident | null;
  /** The most relevant first. */
  readonly workloadIds: readonly string[];
  readonly menu: readonly MenuEntry[];
  readonly mayRead: (entity: EntityRef) => boolean;
  /** If false, the values of settings, the inspections and the series that no profile reads are left out. */
  readonly mayInspect: boolean;
  readonly nowMs: number;
}

/** About 6,000 tokens, since names and numbers take a token for every three characters or so. */
export const briefCharsMax = 17_000;
const lineCharsMax = 900;
/** The sizes of the forms for a model with a small context. */
const shorterChars = [13_000, 10_000, 7_500, 6_000, 4_800, 3_800, 3_000];
/** For the line that says what a section has left out. */
const leftOutChars = 45;

interface Section {
  readonly heading: string;
  /** Its budget. If the sections together need more than there is, each budget shrinks by the same share. */
  readonly chars: number;
  readonly write: (scope: BriefScope) => Fact[];
  /** Stands in for its facts if it has none. With null, the section is then left out. */
  readonly empty: string | null;
  /** A command may be written from its values, so only the names that begin a line are shortened. */
  readonly isExact?: true;
}

const sections: readonly Section[] = [
  { heading: 'WORK', chars: 2_600, write: workSection, empty: 'Nothing is known.' },
  {
    heading: 'WORKLOADS (memory and limits are per replica, the rest is for all replicas; m is millicores)',
    chars: 4_400,
    write: workloadsSection,
    empty: 'None.',
  },
  { heading: 'CHANGES', chars: 2_400, write: changesSection, empty: 'No change is recorded.', isExact: true },
  { heading: 'METRICS THAT MOVED MOST', chars: 1_600, write: metricsSection, empty: 'None is known to have moved.' },
  {
    heading: 'LOGS (one sample of each template that has changed)',
    chars: 3_000,
    write: logsSection,
    empty: 'No template is known to have changed.',
    isExact: true,
  },
  {
    heading: 'THE OWNER’S PROBES, INSPECTIONS AND GAUGES (⏎ ends a line of output)',
    chars: 6_000,
    write: commandsSection,
    empty: null,
    isExact: true,
  },
  { heading: 'INSIDE THE REPLICAS', chars: 1_400, write: insideSection, empty: 'No inspection is available.' },
  { heading: containersHeading, chars: 2_400, write: containersSection, empty: null, isExact: true },
  { heading: filesHeading, chars: filesChars, write: filesSection, empty: null, isExact: true },
  { heading: 'HISTORY', chars: 4_000, write: historySection, empty: 'Nothing has been tried.', isExact: true },
];

/**
 * The summary of one application from which a person or a language model names the cause of a fault and chooses a repair.
 * It states what was measured, and not what the rules suspect. It is always in English.
 */
export function briefOf(agent: BriefSources, request: BriefRequest): Brief {
  const { text, menu } = write(agent, request, []);
  return { text, menu };
}

/** The brief, and ever shorter forms of it. Each line keeps its number, and each entry of the menu its id. */
export const briefFormsOf = (agent: BriefSources, request: BriefRequest): BriefForms =>
  write(agent, request, shorterChars);

export type BriefForms = Brief & { readonly shorter: readonly string[] };

function write(agent: BriefSources, request: BriefRequest, sizes: readonly number[]): BriefForms {
  const inventory = agent.monitor.observedInventory;
  if (inventory === null) return { text: 'The agent has no inventory of the cluster yet.\n', menu: [], shorter: [] };
  return inLanguage('en', () =>
    inTimeZone('UTC', () => writeForms(scopeOf(agent, topologyOf(inventory), request), request.menu, sizes)),
  );
}

function writeForms(scope: BriefScope, entries: readonly MenuEntry[], sizes: readonly number[]): BriefForms {
  if (scope.workloadIds.length === 0 && !(scope.incident && scope.mayRead(scope.incident.entity)))
    return { text: 'There is no workload that you may read.\n', menu: [], shorter: [] };
  const { prefix, shorten } = shortNamesOf(scope);
  const opening = openingOf(scope, prefix);
  const { lines, menu } = menuSection(scope, entries);
  const written = sections
    .map((section) => ({
      ...section,
      facts: section.write(scope).map((one) => ({ ...one, text: safeLine(one.text) })),
    }))
    .filter(({ facts, empty }) => facts.length > 0 || empty !== null);
  const frameChars =
    charsOf([...opening, menuHeading, ...written.map(({ heading }) => heading)]) + written.length * leftOutChars;
  const roomIn = (charsMax: number, menuLines: readonly string[]) =>
    Math.max(0, charsMax - frameChars - charsOf(menuLines));
  const share = shareOfBudgets(
    written.map(({ chars, facts }) => ({ chars, wanted: Math.min(chars, sum(facts.map(charsOfFact))) })),
    roomIn(briefCharsMax, lines),
  );
  const kept = written.map(({ facts, chars }) => fitting(facts, share * chars, charsOfFact));
  const inPlace = kept.flatMap((facts) => facts.toSorted((a, b) => (a.place ?? 0) - (b.place ?? 0)));
  const whole = kept.map((facts) => facts.map((fact) => ({ ...fact, number: 1 + inPlace.indexOf(fact) })));
  const textOf = (shown: readonly (readonly NumberedFact[])[], menuLines: readonly string[]) => {
    const closing = menuLines.length > 0 ? [menuHeading, ...menuLines.map(shorten)] : [];
    const parts = [opening, ...written.map((section, index) => linesOf(section, shown[index] ?? [], shorten)), closing];
    return `${parts.flatMap((part) => (part.length > 0 ? part.join('\n') : [])).join('\n\n')}\n`;
  };
  const text = textOf(whole, lines);
  const shorter = sizes
    .filter((size) => size < text.length)
    .map((size) => {
      const { lines: fewer } = menuSection(scope, entries, size / briefCharsMax);
      return textOf(shortened(whole, roomIn(size, fewer)), fewer);
    });
  return { text, menu, shorter };
}

type NumberedFact = Fact & { readonly number: number };

function linesOf(
  section: Section & { readonly facts: readonly Fact[] },
  shown: readonly NumberedFact[],
  shorten: ShortNames['shorten'],
): string[] {
  const { heading, facts, empty, isExact } = section;
  const short = (text: string) => (isExact ? text.replace(/^.*?(: |$)/, shorten) : shorten(text));
  const leftOut = facts.length - shown.length;
  if (shown.length === 0 && empty === null) return [];
  return [
    heading,
    ...shown
      .toSorted((a, b) => a.number - b.number)
      .flatMap((one) => [`[${one.number}] ${short(one.text)}`, ...(one.block ?? [])]),
    ...(facts.length === 0 && empty ? [empty] : []),
    ...(leftOut > 0 ? [`(${leftOut} less important ${leftOut === 1 ? 'line is' : 'lines are'} left out)`] : []),
  ];
}

/** In little room, a share of each budget would hold no line at all, so the sections take turns. */
function shortened(whole: readonly (readonly NumberedFact[])[], room: number): NumberedFact[][] {
  const kept = whole.map((): NumberedFact[] => []);
  let left = room;
  for (const { fact, section, turn } of inTurns(
    whole.map((facts, section) => facts.map((fact, turn) => ({ fact, section, turn }))),
  )) {
    const short = { ...fact, block: fact.shortBlock ?? [] };
    if (kept[section]?.length !== turn || charsOfFact(short) > left) continue;
    left -= charsOfFact(short);
    kept[section].push(short);
  }
  return kept;
}

/** The share of its budget that each section may use. One that needs less keeps all its lines, and leaves the rest to the others. */
function shareOfBudgets(all: readonly { readonly chars: number; readonly wanted: number }[], room: number): number {
  const share = Math.min(1, room / sum(all.map(({ chars }) => chars)));
  const [whole, cut] = [true, false].map((fits) => all.filter(({ chars, wanted }) => wanted <= share * chars === fits));
  if (!whole?.length || !cut?.length) return share;
  return shareOfBudgets(cut, room - sum(whole.map(({ wanted }) => wanted)));
}

const charsOf = (lines: readonly string[]): number => sum(lines.map(({ length }) => length + 1));
const charsOfFact = ({ text, block = [] }: Fact): number => text.length + '[100] \n'.length + charsOf(block);

/** The ids of entities are not quoted one by one, but come from the cluster too. */
function safeLine(text: string): string {
  const line = withoutPromptInjection(oneLine(text), true);
  return line.length > lineCharsMax ? `${line.slice(0, lineCharsMax).toWellFormed()}…` : line;
}

function openingOf(scope: BriefScope, prefix: string): string[] {
  const { incident, monitor, workloadIds, topology, nowMs, onsetMs, before, now } = scope;
  const applications = new Set(workloadIds.map((id) => applicationOf(monitor, id)));
  const others = topology.inventory.workloads.filter(
    ({ id }) => applications.has(applicationOf(monitor, id)) && !workloadIds.includes(id),
  );
  const subject =
    applications.size === 0
      ? ''
      : ` of ${listed(
          [...applications].map((name) => scope.quote(name, 60)),
          3,
        )}`;
  const state = incident?.resolvedAtMs
    ? `was resolved ${ago(scope, incident.resolvedAtMs)}`
    : `opened ${ago(scope, incident?.openedAtMs ?? nowMs)}`;
  const watchedMs = nowMs - (monitor.beganAtMs ?? nowMs);
  const lines = [
    `Brief${subject} at ${isoTime(nowMs)}.${incident ? ` ${incident.id} (SEV${incident.severity}) ${state}.` : ''}`,
    scope.hasArrivedLate
      ? `The agent has watched for only ${span(watchedMs)}, so it does not know when the fault began${onsetMs < nowMs - watchedMs ? `; it guesses ${ago(scope, onsetMs)}` : ''}. The past is what the engine and the metrics server have kept, so a change may be missing, and "before" may be unknown or a part of the fault.`
      : `The first symptom began ${ago(scope, onsetMs)}.`,
    incident &&
      !incident.stormId &&
      isOnlyPredicted(scope.agent.knowledge, incident) &&
      `Answer only about this forecast, since every other has a request of its own: ${scope.quote(incident.title, 140)}`,
    stormLineOf(scope),
    `A→B compares before (${span(nowMs - before.fromMs)} to ${ago(scope, before.toMs)}) with now (the last ${span(nowMs - now.fromMs)}). A single value has not changed, and ? was not measured.`,
    prefix !== '' && `Names are mostly written without their prefix ${scope.quote(prefix, 70)}`,
    others.length > 0 && `${others.length} workloads are left out, as less relevant or as another team's.`,
    !scope.mayInspect &&
      'The values of settings, the inspections and some metrics are left out: they need the right to inspect.',
  ];
  return lines.flatMap((line) => (line ? oneLine(line) : []));
}

/** The brief shows one fault of a storm. A risk that the reply names holds for the repair of all. */
function stormLineOf({ agent, incident }: BriefScope): string | undefined {
  const { storm, workloadIds = [] } = (incident && stormOf(agent.knowledge, incident.id)) ?? {};
  if (storm === undefined) return undefined;
  const shared = [...new Set(storm.shared.map(({ kind }) => `a ${kind}`))].join(' and ');
  return `This is one of ${storm.faultIds.length} faults in ${workloadIds.length} workloads that began together and share ${shared}. You are asked about this one only, and the others get the same kind of repair in waves.`;
}

function scopeOf(agent: BriefSources, topology: Topology, request: BriefRequest): BriefScope {
  const { incident, mayRead, mayInspect, nowMs } = request;
  const { monitor } = agent;
  const workloadIds = request.workloadIds.filter((id) => mayRead(workloadRef(id)));
  const own = new Set(
    [...(incident ? [incident] : []), ...signalsOf(agent, incident)].map(({ entity }) => entityKey(entity)),
  );
  const changed = topology.inventory.recordedChanges?.filter(
    (change) =>
      change.workloadIds.some((id) => workloadIds.includes(id)) &&
      change.workloadIds.every((id) => mayRead(workloadRef(id))),
  );
  const known = new Map<EntityKey, boolean>(
    changed?.map(({ entity }) => [entityKey(entity), entity.kind === 'resource' || mayRead(entity)]),
  );
  const concerns = (entity: EntityRef): boolean => {
    const key = entityKey(entity);
    if (!known.has(key)) {
      const isOfWorkload = workloadsConcernedBy(topology, entity).some((id) => workloadIds.includes(id));
      // A replica that has been removed no longer has an owner, so its workload's counts.
      known.set(
        key,
        (isOfWorkload && entity.kind === 'instance') || ((isOfWorkload || own.has(key)) && mayRead(entity)),
      );
    }
    return known.get(key) === true;
  };
  const names = namesOf(agent, topology, workloadIds);
  return {
    ...periodsOfBrief(agent, incident, workloadIds, nowMs),
    ...{ agent, monitor, topology, nowMs, incident, workloadIds, mayRead, mayInspect, concerns },
    quote: (text, charsMax = 200) => quoted(text, charsMax, names),
  };
}

function namesOf({ monitor }: BriefSources, topology: Topology, workloadIds: readonly string[]) {
  const replicaIds = workloadIds.flatMap((id) => topology.instancesOfWorkload.get(id)?.map((one) => one.id) ?? []);
  const ids = new Set([...workloadIds, ...replicaIds]);
  const at = (address: string, hasPort: boolean) => {
    const owners = [...monitor.parts.values()].flatMap(
      ({ part }) =>
        instanceAtAddress(part, address)?.id ?? part.aliases?.find(({ name }) => name === address)?.entity.id ?? [],
    );
    // A caller that keeps the address of a replica that has been replaced is a common fault.
    const isStray = hasPort && owners.length === 0 && /^(10|172|192)\./.test(address);
    return isStray ? '[ip of no known replica]' : owners.find((id) => ids.has(id));
  };
  return { ids, at };
}
