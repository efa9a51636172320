import { phrase } from '../../../model/messages/language.ts';
import { type CliCommandEntry, selectorFlag } from '../entry.ts';

export const replayCommands: readonly CliCommandEntry[] = [
  {
    name: 'replay',
    args: '',
    summary: phrase('Replay past telemetry and show what the agent would have reported'),
    options: [
      ['--since <duration>', phrase('how far back, such as 24h or 90d; default 30d')],
      ['--step <duration>', phrase('time between samples, from 5s to 30m; default: the scrape interval, at least 1m')],
      ['--url <address>', phrase('Prometheus-compatible server with the telemetry; default: the configured ones')],
      selectorFlag,
      ['--file <file>', phrase('play a recording of `incident export`, without contacting anything')],
      ['--policy <file>', phrase('the policy to try on the recording; default: the configured one')],
      ['--report <file>', phrase('write the full HTML report')],
    ],
    example: 'homeostat replay --since 30d --url http://10.0.0.5:9090 --report replay.html',
    load: async () => (await import('./replay.ts')).replayCommand,
  },
];
