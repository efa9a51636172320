import { addFindings } from '../investigate/incidents/page-findings.ts';
import type { Notification } from '../model/alerts/paging.ts';
import type { DaemonOptions } from './daemon-options.ts';
import type { LiveAgentApi } from './live-api.ts';

/** A notification is journaled before it is sent, and again after each answer of a receiver. */
const isFirstRecord = ({ atMs, raisedAtMs, deliveries }: Notification): boolean =>
  atMs === raisedAtMs && deliveries.every(({ attempts }) => attempts === 0);

/**
 * Reports each page, notice and resolve message on the agent's own output, so that it can be read also where no receiver is
 * configured.
 * @returns a function that stops this
 */
export function announceNotifications(
  api: Pick<LiveAgentApi, 'onRow' | 'investigator'>,
  { config, logger, shadows, onNotification }: Pick<DaemonOptions, 'config' | 'logger' | 'shadows' | 'onNotification'>,
): () => void {
  const log = ({ kind, note: { incidentId, severity, title, text } }: Notification) =>
    logger.info({ notification: kind, incidentId, severity, text }, title);
  return api.onRow(({ record }) => {
    if (shadows || record.type !== 'notification' || !isFirstRecord(record)) return;
    // Like the journal, the log may have readers who must not see the model's findings.
    if (onNotification === undefined) log(record);
    else onNotification({ ...record, note: addFindings(record.note, api.investigator, config.language) });
  });
}
