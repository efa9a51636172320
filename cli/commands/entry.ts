import { phrase } from '../../model/messages/language.ts';
import type { CliCommand } from '../io.ts';

/** A CLI option. It takes a value if the flags contain `<value>`; shell completion offers `values`. */
export type CliOptionEntry = readonly [flags: string, means: string, values?: readonly string[]];

/** One entry of the command table, from which the program, its help and the reference docs are generated. */
export interface CliCommandEntry {
  /** One word, or a group of `commandGroupDescriptions` and its subcommand, such as `policy lint`. */
  readonly name: string;
  /** In commander's form: `<id>` is required, `[id]` optional, `<path...>` takes several. */
  readonly args: string;
  readonly summary: string;
  readonly options: readonly CliOptionEntry[];
  /** Additional help text. */
  readonly extraHelp?: () => string;
  /** The command reads no configuration, so integrations are not loaded. */
  readonly skipsIntegrations?: true;
  /** Values of `--output` that only this command has. */
  readonly extraFormats?: readonly string[];
  readonly example: string;
  /** Imports the handler lazily, to keep startup fast. */
  readonly load: () => Promise<CliCommand>;
}

/** The `--why` option, for commands that change the state of a running agent. */
export const reasonCliOption = ['--why <text>', phrase('the reason, kept in the journal')] as const;

export const sinceOption = ['--since <duration>', phrase('how far back, such as 24h or 30d')] as const;

/** The `--columns` option, for commands that print a table. */
export const columnsOption = [
  '--columns <names>',
  phrase('show only these columns: their headings, comma-separated'),
] as const;

/** The `--watch` and `--every` options, for read-only commands whose output changes over time. */
export const watchOptions = [
  ['-w, --watch', phrase('refresh the output until Ctrl-C')],
  ['--every <duration>', phrase('refresh interval of --watch; default 2s')],
] as const;

export const tuiDisplayOptions = [
  ['--theme <name>', phrase('dark, light, cb-safe or mono'), ['dark', 'light', 'cb-safe', 'mono']],
  ['--ascii', phrase('use ASCII instead of block characters')],
  ['--plain', phrase('for screen readers: sentences, no boxes')],
  ['--read-only', phrase('disable the keys that change anything')],
  ['--mouse', phrase('click to select and open, and scroll with the wheel')],
  ['--keys <file>', phrase('custom key bindings; default: ~/.config/homeostat/keys.yaml if it exists')],
] as const;

export const supportedShells = ['bash', 'zsh', 'fish'] as const;
export const outputFormats = ['text', 'json', 'yaml'];

export const langOption: CliOptionEntry = [
  '--lang <language>',
  phrase('en or ko; default HOMEOSTAT_LANG, else the locale'),
  ['en', 'ko'],
];

export const llmOptions: readonly CliOptionEntry[] = [
  ['--llm <provider>', phrase('model provider: anthropic, openai, gemini, ollama or an OpenAI-compatible URL')],
  ['--model <name>', phrase('language model of that provider')],
];

export const globalCliOptions: readonly CliOptionEntry[] = [
  ['-o, --output <format>', phrase('output format: text, json or yaml'), outputFormats],
  ['--jq <filter>', phrase('pass the JSON through this jq filter')],
  ['--config <file>', phrase('configuration; default homeostat.yaml, see `config show`')],
  langOption,
  ['--no-input', phrase('never prompt')],
];

/** Descriptions of the command groups (such as `policy` in `policy lint`), in the order of the help. */
export const commandGroupDescriptions = {
  incident: phrase('Incidents'),
  plan: phrase('Propose a remediation, or have the model draft one'),
  patch: phrase('Pending updates of hosts, and their rollout'),
  transcript: phrase('Transcripts of investigations'),
  case: phrase('Recorded states of a cluster'),
  audit: phrase('The journal'),
  store: phrase('Journal storage: backup, restore, migration'),
  policy: phrase('Policy files'),
  playbook: phrase('Playbooks'),
  profile: phrase('Check what the agent knows about a program'),
  record: phrase('Track records of rules'),
  change: phrase('What was changed in the cluster, and its undo'),
  outstanding: phrase('Changes by the agent that are still in force'),
  breaker: phrase('Circuit breakers of failing remediations'),
  fleet: phrase('All agents that share a database'),
  feedback: phrase('Tell the agent where it was wrong, and see how often it is right'),
  models: phrase('Forecast and detection models'),
  backtest: phrase('Back-tests on your own files'),
  chaos: phrase('Fault injection on the simulator'),
  hosts: phrase('Linux hosts that are reached over SSH'),
  config: phrase('Configuration'),
};

export const selectorFlag = [
  '--selector <labels>',
  phrase('one cluster of a shared metrics store, such as cluster=prod; none reads all as one'),
] as const;
