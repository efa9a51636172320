import type { CliCommandEntry } from './commands/entry.ts';

const verbsByNoun: Readonly<Record<string, readonly string[]>> = {
  agent: ['chat', 'web', 'pause', 'resume'],
  alert: ['review'],
  breaker: ['reset'],
  case: ['record'],
  change: ['ls', 'undo'],
  cluster: ['status', 'forecast', 'map'],
  decision: ['pending', 'approve', 'reject', 'show'],
  entity: ['describe'],
  feedback: ['not-an-incident', 'wrong-cause', 'right', 'undo', 'ls', 'calibration'],
  hold: ['add', 'ls', 'rm'],
  incident: ['ls', 'show', 'brief', 'export', 'ack', 'accept', 'override', 'silence', 'unsilence', 'mute', 'unmute'],
  investigator: ['ask', 'look'],
  models: ['ls', 'pin', 'rollback'],
  outstanding: ['ls', 'adopt', 'give-back'],
  patch: ['ls', 'plan', 'start', 'status', 'abort'],
  plan: ['moves', 'propose', 'draft'],
  policy: ['explain', 'matrix'],
  record: ['reset'],
  source: ['ls'],
  workload: ['restart'],
};

/**
 * Whether the command normally only asks the daemon. Such a command starts from the cache and without
 * `io.integrations`; where it does more, it calls `withIntegrations`.
 */
export function onlyAsksDaemon({ name }: CliCommandEntry): boolean {
  const [noun = '', verb = ''] = name.split(' ');
  return verbsByNoun[noun]?.includes(verb) ?? false;
}
