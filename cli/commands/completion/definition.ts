import { phrase } from '../../../model/messages/language.ts';
import type { CliCommandEntry } from '../entry.ts';

export const completionCommands: readonly CliCommandEntry[] = [
  {
    name: 'completion',
    args: '<shell>',
    summary: phrase('Print the script that completes commands and ids in bash, zsh or fish'),
    options: [],
    extraHelp: () =>
      [
        '~/.bashrc    eval "$(homeostat completion bash)"',
        '~/.zshrc     eval "$(homeostat completion zsh)"',
        'config.fish  homeostat completion fish | source',
      ].join('\n'),
    skipsIntegrations: true,
    example: 'homeostat completion bash',
    load: async () => (await import('./completion.ts')).completionCommand,
  },
];
