import { phrase } from '../../../model/messages/language.ts';
import { type CliCommandEntry, llmOptions, selectorFlag } from '../entry.ts';

export const scanCommands: readonly CliCommandEntry[] = [
  {
    name: 'scan',
    args: '[address-or-path...]',
    summary: phrase('Diagnose a cluster once, without a daemon, and print each fault with its fix'),
    options: [
      ['--kubeconfig <file>', phrase('scan this cluster instead of the configured one')],
      selectorFlag,
      ['--explain', phrase('have a language model find the cause and fix of each hard finding')],
      ...llmOptions,
    ],
    example: 'homeostat scan --kubeconfig ~/.kube/config',
    load: async () => (await import('./scan.ts')).scanCommand,
  },
];
