import { journalSecurityEvents, securitySyslogIdentifiers } from '../../../collectors/security/journal-events.ts';
import type { SecurityObservation } from '../../../model/observation.ts';
import type { HostFeatureModule, SshHost } from '../feature.ts';
import type { HostJournalEntry } from '../journal-entry.ts';
import { hostsSourceName } from '../source.ts';
import { unitCpuUsagePollSection, unitCpuUsageScript } from './cpu.ts';
import { egressCountersPollSection, egressCountersScript, installEgressCountersCommand } from './egress.ts';
import { isEnabledOnHost } from './is-enabled.ts';
import { PastLoginsReader, pastLoginsCommand } from './past-logins.ts';
import type { SecurityMonitoringSettings } from './settings.ts';
import { unitEntityResolver } from './unit-entity.ts';

const journalMatches = securitySyslogIdentifiers.map((one) => `SYSLOG_IDENTIFIER=${one}`).join(' ');

/** Collects journal events, CPU use and egress for security detection. */
export const securityMonitoringModule: HostFeatureModule<SecurityMonitoringSettings> = {
  script: ({ security }, host) => ({
    ...(isEnabledOnHost(security.journal, host) && { journalMatches }),
    commands: [
      ...(isEnabledOnHost(security.journal, host) ? [pastLoginsCommand] : []),
      ...(isEnabledOnHost(security.egress, host) ? [installEgressCountersCommand] : []),
    ],
    sections: [
      ...(isEnabledOnHost(security.cpu, host) ? [unitCpuUsageScript] : []),
      ...(isEnabledOnHost(security.egress, host) ? [egressCountersScript] : []),
    ],
  }),
  open(settings, context) {
    const pastLogins = new PastLoginsReader(context, eventsOf);
    return {
      sections: [unitCpuUsagePollSection(context, unitEntityResolver(settings)), egressCountersPollSection(context)],
      journal(host, entries) {
        const entity = { kind: 'node', id: host.name } as const;
        const alive = {
          kind: 'security',
          source: hostsSourceName,
          entity,
          proof: 'kernel',
          event: { type: 'heartbeat' },
        } as const;
        void pastLogins.emitAfterPastLogins(host, [
          ...entries.flatMap((one) => eventsOf(one, host)),
          { ...alive, observedAtMs: context.clock.nowMs() },
        ]);
      },
    };
  },
};

function eventsOf({ atMs, message, identifier, trusted }: HostJournalEntry, host: SshHost): SecurityObservation[] {
  const fields = {
    __REALTIME_TIMESTAMP: `${atMs}000`,
    MESSAGE: message,
    SYSLOG_IDENTIFIER: identifier,
    _PID: trusted.pid,
    _UID: trusted.uid,
    _COMM: trusted.comm,
    _EXE: trusted.exe,
    _SYSTEMD_UNIT: trusted.unit,
    _TRANSPORT: trusted.transport,
  };
  return journalSecurityEvents(fields, { source: hostsSourceName, entity: { kind: 'node', id: host.name } });
}
