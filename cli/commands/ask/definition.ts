import {
  investigationToolNames,
  investigationToolParameters,
  investigationTools,
} from '../../../model/investigation/investigation-tools.ts';
import { phrase, t, translated } from '../../../model/messages/language.ts';
import type { CliCommandEntry } from '../entry.ts';

const tools = () =>
  [
    t`Tools:`,
    ...investigationToolNames.map((name) => `  ${name.padEnd(12)} ${translated(investigationTools[name].means)}`),
  ].join('\n');

export const askCommands: readonly CliCommandEntry[] = [
  {
    name: 'ask',
    args: '[question...]',
    summary: phrase('Investigate a question, in English or Korean, and show the evidence'),
    options: [
      ['--follow', phrase('follow up on your last question')],
      ['--model <name>', phrase('none uses the rules only; default: the configured model')],
    ],
    extraHelp: () => [t`Without a question, it starts a conversation, as homeostat chat does.`, tools()].join('\n\n'),
    example: 'homeostat ask "why is orders late?"',
    load: async () => (await import('./ask.ts')).askCommand,
  },
  {
    name: 'look',
    args: '<tool> [about]',
    summary: phrase('Run one investigator tool on an entity or an incident'),
    options: [
      ['--search <words>', investigationToolParameters.search],
      ['--namespace <name>', investigationToolParameters.namespace],
      ['--minutes <count>', investigationToolParameters.minutes],
    ],
    extraHelp: tools,
    example: 'homeostat look series worker-3 --search memory',
    load: async () => (await import('./ask.ts')).investigatorToolCommand,
  },
  {
    name: 'transcript replay',
    args: '<id>',
    summary: phrase('Show an investigation step by step, and check the recorded reply again'),
    options: [],
    example: 'homeostat transcript replay Q-7',
    load: async () => (await import('./ask.ts')).replayLlmTranscriptCommand,
  },
  {
    name: 'case record',
    args: '<file>',
    summary: phrase('Record the current state and its true cause as a test case for the investigator'),
    options: [
      ['--cause <kind>', phrase('the true root cause')],
      ['--entity <id>', phrase('the affected entity')],
      ['--question <text>', phrase('the question; default: What is wrong?')],
    ],
    example: 'homeostat case record hang.json.gz --cause instance-hang --entity worker-3',
    load: async () => (await import('./case.ts')).recordInvestigationCase,
  },
];
