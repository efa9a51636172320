import { redactText } from '../../agent/knowledge/redact.ts';
import { acceptedCommands, waitingCommands } from '../../config/commands/acceptance.ts';
import { type DeclaredAction, declaredActionsOf } from '../../config/commands/declared-actions.ts';
import { type Commands, noCommands } from '../../config/commands/schema.ts';
import type { Config } from '../../config/config.ts';
import { customActionDefinitions } from '../../config/custom-action-definitions.ts';
import { profileFilesIn } from '../../config/profile-files.ts';
import type { SliEntry } from '../../config/sli.ts';
import { stateFiles } from '../../config/state-files.ts';
import type { CustomActionDefinition } from '../../model/actions/custom-action.ts';
import { isSameData } from '../../model/collections/same-data.ts';
import { phrase, t } from '../../model/messages/language.ts';
import type { Problem } from '../../model/problem.ts';
import type { AgentFaultTracker } from '../self-fault.ts';
import { readCommandsInForce } from './commands-in-force.ts';
import { stampOfFiles } from './file-stamp.ts';

/** The configuration as it is on disk now, or what is wrong with it. */
export type RereadConfig = Config | { readonly problems: readonly Problem[] };

type FaultTracker = Pick<AgentFaultTracker, 'report' | 'clear'>;

/** Follows what `homeostat review` writes besides the policy: the commands, the roles, the probes and the profiles. */
export class ReviewedFiles {
  /** The configuration of the start, with the present value of each key that needs no restart. */
  config: Config;
  /** The accepted entries. It is the same object until the file changes. */
  commands: Commands = noCommands;
  /** The names of the entries that wait for review. */
  waiting: readonly string[] = [];
  actions: readonly DeclaredAction[] = [];
  definitions: readonly CustomActionDefinition[] = [];
  readonly #reread: (() => RereadConfig) | undefined;
  readonly #faults: FaultTracker;
  #written: Commands | undefined;
  #isAdopted = false;
  readonly #stamps = { commands: 'unread', settings: '', unsettled: '' };

  constructor(config: Config, rereadConfig: (() => RereadConfig) | undefined, faults: FaultTracker) {
    this.config = config;
    this.#reread = rereadConfig;
    this.#faults = faults;
    this.#stamps.settings = this.#stampOfSettings();
    this.actions = config.actions ?? [];
  }

  /** Takes over the keys that need no restart. */
  adopt(found: RereadConfig | undefined): void {
    if (found === undefined || 'problems' in found) return;
    this.config = withReviewedKeys(this.config, found);
    this.#isAdopted = true;
  }

  /**
   * Reads the files that have changed. The first call needs the state directory.
   * @returns whether anything is new
   */
  refresh(): boolean {
    this.#readSettings();
    const hasNewCommands = this.#stampOfCommands() !== this.#stamps.commands;
    if (hasNewCommands) this.#readCommands();
    const isNew = this.#isAdopted || hasNewCommands;
    this.#isAdopted = false;
    return isNew;
  }

  #stampOfSettings(): string {
    return stampOfFiles([this.config.file, ...(this.config.profiles ?? []).flatMap(profileFilesIn)]);
  }

  #stampOfCommands(): string {
    return stampOfFiles(this.config.commands === undefined ? [] : [this.config.commands]);
  }

  /** A file that an editor has only half written may be valid and lack a role, so it must stay the same for two polls. */
  #readSettings(): void {
    const [stamp, { settings, unsettled }] = [this.#stampOfSettings(), this.#stamps];
    this.#stamps.unsettled = stamp;
    if (stamp === settings || stamp !== unsettled) return;
    this.#stamps.settings = stamp;
    this.adopt(this.#reread?.());
  }

  #readCommands(): void {
    const { commands: file, stateDir } = this.config;
    this.#stamps.commands = this.#stampOfCommands();
    const { commands, problem } = readCommandsInForce(file, stateFiles(stateDir).lastGoodCommands, this.#written);
    if (commands !== this.#written) {
      this.#written = commands;
      this.commands = acceptedCommands(commands);
      this.waiting = waitingCommands(commands).map(({ entry }) => entry.name);
      this.actions = declaredActionsOf(this.config, this.commands);
      this.definitions = customActionDefinitions(this.actions);
    }
    if (problem === undefined) this.#faults.clear('commands');
    else
      void this.#faults.report('commands', {
        code: problem.code,
        localizedMessage: () => t`the commands were not read again: ${problem.where}: ${redactText(problem.message)}`,
        wayOut: phrase('fix the file; `homeostat doctor` lists all of its errors'),
      });
  }
}

const reviewedKeys = new Set(['commands', 'roles', 'guessedRoles', 'profiles', 'accepted', 'draftedFor']);

/** The collectors have read the other entries of `slis` at the start, so only its probes change. */
function withReviewedKeys({ slis: before = [], ...running }: Config, { slis: now = [], ...found }: Config): Config {
  const others = (entries: readonly SliEntry[]) => entries.filter(({ probe }) => probe === undefined);
  const slis = isSameData(others(before), others(now)) ? now : [...others(before), ...now.filter(({ probe }) => probe)];
  const keys = [
    ...Object.entries(running).filter(([key]) => !reviewedKeys.has(key)),
    ...Object.entries(found).filter(([key]) => reviewedKeys.has(key)),
  ];
  return { ...(Object.fromEntries(keys) as typeof running), ...(slis.length > 0 && { slis }) };
}
