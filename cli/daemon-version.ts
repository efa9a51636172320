import { version } from '../api/version.ts';
import { t } from '../model/messages/language.ts';
import type { CliIo } from './io.ts';

let warn: CliIo['log'] | null = null;

/** Lets the running command warn once of a daemon of another release, however many requests it sends. */
export function warnOfOtherDaemonVersion({ log }: CliIo): void {
  warn = log;
}

/** @param daemonVersion null if the daemon is too old to send it */
export function checkDaemonVersion(daemonVersion: string | null): void {
  if (daemonVersion === version) return;
  warn?.(
    t`warning: the daemon is ${daemonVersion ?? t`an earlier release`}, but this command is ${version}, so it may fail; use the same release for both`,
  );
  warn = null;
}
