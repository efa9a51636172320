import { phrase } from '../../../model/messages/language.ts';
import { type CliCommandEntry, llmOptions, selectorFlag } from '../entry.ts';

export const initCommands: readonly CliCommandEntry[] = [
  {
    name: 'init',
    args: '[folder]',
    summary: phrase('Write a configuration and a policy, by default in mode observe'),
    options: [
      ['--cluster <id>', phrase('identity of the managed cluster')],
      ['--policy <name>', phrase('starting point of the policy: observe, ask, guarded, autonomous or stateless')],
      [
        '--discover',
        phrase('find the services and queues on this machine or at the addresses given, and suggest SLOs'),
      ],
      ['--learn', phrase('draft commands and the missing profiles, with the model of --llm if given')],
      ['--looks', phrase('allow the fixed, read-only commands inside containers')],
      ['--probe', phrase('probe / at the published HTTP ports')],
      ['--no-probe', phrase('write the probes only as comments')],
      ['--probe-path <service=path...>', phrase('probe this path of a service')],
      ['--scrape', phrase('scrape the published metrics if no server does')],
      ['--no-scrape', phrase('do not look for published metrics')],
      ['--service', phrase('also write compose.yaml, a Compose service that keeps the agent running')],
      ['--all', phrase('also print queues, SLIs, blind spots and the reasons of the policy')],
      ['--compose <project>', phrase('Compose project to discover')],
      ['--kubeconfig <file>', phrase('cluster to discover')],
      [
        '--write-namespaces <a,b>',
        phrase('where the Helm values grant write permissions; default: those with applications'),
      ],
      ['--prometheus <url>', phrase('Prometheus server to discover')],
      selectorFlag,
      ...llmOptions,
    ],
    example: 'homeostat init --discover --policy ask',
    load: async () => (await import('./init.ts')).initCommand,
  },
];
