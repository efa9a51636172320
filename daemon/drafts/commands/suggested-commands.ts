import type { ListedCommand } from '../../../config/commands/acceptance.ts';
import { type CommandEntry, type CommandOf, type Commands, commandKinds } from '../../../config/commands/schema.ts';
import type { Stack, StackService } from '../../discovery/stack.ts';

/** Keeps the review short, and the file within its limits. */
const servicesMax = 10;

/** The services in which a command may be drafted. */
export const operatedServices = ({ services }: Stack): StackService[] =>
  services.filter(({ isManaged, isInfrastructure }) => isManaged && !isInfrastructure);

/**
 * What the profiles of these services suggest. A name that another service has too gets the workload's as a suffix.
 * @param present entries that are not suggested again, whatever the owner decided about them
 */
export function suggestedCommands(
  services: readonly StackService[],
  present: readonly ListedCommand[],
): ListedCommand[] {
  const suggestionsOf = ({ programs }: StackService) =>
    programs.flatMap(({ name, commands }) =>
      commandKinds.flatMap((kind) => commands[kind].map((entry) => ({ kind, entry, profile: name }))),
    );
  const suggesting = services.filter((service) => suggestionsOf(service).length > 0).slice(0, servicesMax);
  return suggesting.flatMap((service) => {
    const { name: workload } = service;
    const isOwn = ({ entry }: ListedCommand) => [workload, service.id].includes(entry.workload);
    const othersNames = [
      ...suggesting.flatMap((other) => (other === service ? [] : suggestionsOf(other))),
      ...present.filter((listed) => !isOwn(listed)),
    ].map(({ entry }) => entry.name);
    const ownNames = present.filter(isOwn).map(({ entry }) => entry.name);
    const suffix = workload.toLowerCase().replace(/[^a-z0-9]+/g, '-');
    const suffixed = (name: string) => `${name}-${suffix.slice(name.length - 62)}`.slice(0, 63);
    const nameOf = (name: string) =>
      [name, suffixed(name)].find((own) => ownNames.includes(own)) ??
      (othersNames.includes(name) ? suffixed(name) : name);
    return suggestionsOf(service)
      .map(({ kind, entry: { name, ...rest }, profile }) => {
        const entry = { name: nameOf(name), workload, ...rest, draftedBy: profile };
        return { kind, entry: withReferences(entry, nameOf) };
      })
      .filter(({ entry }) => !ownNames.includes(entry.name));
  });
}

/** A repair refers to its undo and its inspections by name. */
function withReferences(entry: CommandEntry, nameOf: (name: string) => string): CommandEntry {
  const { params, undo } = entry as CommandOf<'repairs'>;
  const renamed = Object.entries(params ?? {}).map(([key, values]) => [
    key,
    'printedBy' in values ? { ...values, printedBy: nameOf(values.printedBy) } : values,
  ]);
  return { ...entry, ...(params && { params: Object.fromEntries(renamed) }), ...(undo && { undo: nameOf(undo) }) };
}

export function commandsOf(listed: readonly ListedCommand[], unprobed: readonly string[] = []): Commands {
  const lists = commandKinds.map((kind) => [kind, listed.flatMap((one) => (one.kind === kind ? [one.entry] : []))]);
  return { ...Object.fromEntries(lists), unprobed };
}
