import { phrase } from '../../../model/messages/language.ts';
import type { CliCommandEntry } from '../entry.ts';

export const runDaemonCommands: readonly CliCommandEntry[] = [
  {
    name: 'run',
    args: '',
    summary: phrase('Run the agent on the configured cluster, and serve the API'),
    options: [
      ['--host <address>', phrase('listen here instead of api.host')],
      ['--port <number>', phrase('listen here instead of api.port')],
      ['--kubeconfig <file>', phrase('watch this cluster without any configuration, and change nothing')],
      [
        '--shadow',
        phrase('shadow mode: decide beside the running agent, on the next port, without actions or notifications'),
      ],
    ],
    example: 'homeostat run --config homeostat.yaml',
    load: async () => {
      // Before the daemon's modules load, which would grow the young generation to 64 MiB.
      (await import('./tune-v8.ts')).tuneV8ForDaemon();
      return (await import('./run.ts')).runDaemonCommand;
    },
  },
];
