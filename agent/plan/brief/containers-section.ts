import { changedSettingsOf } from '../../../model/changes/change-lines.ts';
import { type ContainerFacts, generalTools } from '../../../model/investigation/container-setup.ts';
import { fitting, listed } from './figures.ts';
import type { BriefScope, Fact } from './scope.ts';
import { errorsOf, setupsOf } from './setups.ts';

export const containersHeading = 'CONTAINERS (for commands and settings; a mount is writable unless it says ro)';

const containersPerPodMax = 3;
/** Of the other workloads, only the variables that have changed or that an error names are shown. */
const suspectsMax = 4;
const variablesChars = 620;
/** Images and engines set these, and no fault of an application lies in them. */
const routineVariable =
  /^(PATH|HOME|HOSTNAME|TERM|LANG|LANGUAGE|LC_\w+|DEBIAN_FRONTEND|GPG_KEYS?|\w+_(SHA\d*|CHECKSUM))$/;

/** What a command or a setting needs to know of each workload. Workloads that are set up alike share a line. */
export function containersSection(scope: BriefScope): Fact[] {
  const setups = setupsOf(scope);
  const containers = setups.flatMap(({ id, last }, place) =>
    last.containers.slice(0, containersPerPodMax).map((facts) => {
      const name = last.containers.length > 1 ? `${id} container ${scope.quote(facts.name ?? '', 60)}` : id;
      return { id, name, facts, place, tools: last.tools };
    }),
  );
  const shared = (describe: (one: (typeof containers)[number]) => string) =>
    [...Map.groupBy(containers, describe)].flatMap(([text, alike]) =>
      text === '' ? [] : { text: `${alike.map(({ name }) => name).join(', ')}: ${text}`, place: alike[0]?.place ?? 0 },
    );
  const general = shared(({ id, facts }) => describeContainer(scope, id, facts));
  const variables = shared(({ id, facts, place }) => describeVariables(scope, id, facts, place < suspectsMax));
  const tools = shared((one) => describeTools(one.tools)).map(({ text }) => ({ text, place: setups.length }));
  const isOfSuspect = ({ place }: { readonly place: number }) => place < suspectsMax;
  return [
    ...general.filter(isOfSuspect),
    ...tools,
    ...variables.filter(isOfSuspect),
    ...[...general, ...variables].filter((fact) => !isOfSuspect(fact)).sort((a, b) => a.place - b.place),
  ];
}

function describeContainer(scope: BriefScope, id: string, { image, command, user, mounts }: ContainerFacts): string {
  const mounted = mounts.map(
    ({ path, kind, isWritable }) => `${scope.quote(path, 80)} (${scope.quote(kind, 30)}${isWritable ? '' : ', ro'})`,
  );
  const parts = [
    // The workload's own line has its version.
    image !== scope.topology.workloads.get(id)?.version && `image ${scope.quote(image.replace(/^.*\//, ''), 60)}`,
    command !== '' && `runs ${scope.quote(command, 160)}`,
    user === null ? 'the image’s user' : `user ${scope.quote(user, 40)}`,
    mounted.length > 0 ? `mounts ${listed(mounted, 8)}` : 'no mounts',
  ];
  return parts.filter(Boolean).join('; ');
}

function describeTools(tools: readonly string[] | undefined): string {
  if (tools === undefined) return '';
  const [found, missing] = [true, false].map((has) => generalTools.filter((tool) => tools.includes(tool) === has));
  return [found?.length && `has ${found.join(' ')}`, missing?.length && `lacks ${missing.join(' ')}`]
    .filter(Boolean)
    .join('; ');
}

function describeVariables(scope: BriefScope, id: string, { variables }: ContainerFacts, isSuspect: boolean): string {
  const changes = (scope.topology.inventory.recordedChanges ?? []).filter(({ workloadIds }) =>
    workloadIds.includes(id),
  );
  const changed = new Set(changedSettingsOf(changes));
  const { words } = errorsOf(scope);
  const isNamed = ({ name }: { readonly name: string }) =>
    changed.has(name) || (words.has(name.toLowerCase()) && !routineVariable.test(name));
  // Compose sets them in another order for each container.
  const sorted = variables.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  const others = sorted.filter((one) => !isNamed(one) && !routineVariable.test(one.name));
  const all = [...sorted.filter(isNamed), ...(isSuspect ? others : [])].map(
    ({ name, value, from }) =>
      `${scope.quote(name, 80)}=${scope.quote(value, 120)}${from ? ` (${scope.quote(from, 70)})` : ''}`,
  );
  const kept = fitting(all, variablesChars, ({ length }) => length + 2).length;
  return kept === 0 ? '' : `variables ${listed(all, kept, '; ')}`;
}
