import { t } from '../../../model/messages/language.ts';
import { outcomeLabel } from '../../../views/outcome-reason.ts';
import { onCallHandoverReport } from '../../../views/reporting/handover.ts';
import type { ReportSheet } from '../../../views/reporting/sheet.ts';
import { unattendedSince } from '../../../views/reporting/unattended.ts';
import { planTitle } from '../../../views/situation/titles.ts';
import type { DemoComparison } from './comparison.ts';

/** What `homeostat report handover` says when the night ends. */
export const morningReport = ({ run: { world }, knowledge }: DemoComparison): ReportSheet =>
  onCallHandoverReport(knowledge, world.clusterId, world.startMs, world.endMs);

export const morningHeading = (): string => `${t`The morning's report`} (homeostat report handover)`;

/** That report's headline, and each unattended change in one line. */
export const morningLines = (night: DemoComparison): string[] => [
  morningReport(night).answer,
  ...unattendedSince(night.knowledge, night.run.world.startMs).map(
    ({ id, plan, outcome }) =>
      `${id} ${planTitle(plan)}. ${outcomeLabel(outcome)}.${outcome?.undone === 'undone' ? ` ${t`It was taken back.`}` : ''}`,
  ),
];
