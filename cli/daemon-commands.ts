import type { CliCommandEntry } from './commands/entry.ts';

const daemonCommands = new RegExp(
  `^(${[
    'status|approvals|approve|reject|why|ack|override|pause|mute|resume|restart',
    'alerts|ask|chat|describe|forecast|look|map|sources|web',
    '(breaker|case|change|feedback|incident|outstanding|patch|plan) .+',
    'models (ls|pin|rollback)|policy (explain|matrix)|record reset',
  ].join('|')})$`,
);

/**
 * Whether the command normally only asks the daemon. Such a command starts from the cache and without
 * `io.integrations`; where it does more, it calls `withIntegrations`.
 */
export function onlyAsksDaemon({ name }: CliCommandEntry): boolean {
  return daemonCommands.test(name);
}
