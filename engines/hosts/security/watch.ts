import { journalEvents, securityIdentifiers } from '../../../collectors/security/journal-events.ts';
import type { SecurityObservation } from '../../../model/observation.ts';
import type { FeatureModule, Host } from '../feature.ts';
import type { JournalEntry } from '../journal-entry.ts';
import { source } from '../source.ts';
import { cpuScript, cpuSection } from './cpu.ts';
import { egressScript, egressSection, egressVerb } from './egress.ts';
import { isOn } from './is-on.ts';
import type { WatchSettings } from './settings.ts';
import { unitEntities } from './unit-entity.ts';

const journalMatches = securityIdentifiers.map((one) => `SYSLOG_IDENTIFIER=${one}`).join(' ');

/** Feeds security detection. */
export const watch: FeatureModule<WatchSettings> = {
  script: ({ security }, host) => ({
    ...(isOn(security.journal, host) && { journalMatches }),
    verbs: isOn(security.egress, host) ? [egressVerb] : [],
    sections: [
      ...(isOn(security.cpu, host) ? [cpuScript] : []),
      ...(isOn(security.egress, host) ? [egressScript] : []),
    ],
  }),
  open: (settings, context) => ({
    sections: [cpuSection(context, unitEntities(settings)), egressSection(context)],
    journal(host, entries) {
      const entity = { kind: 'node', id: host.name } as const;
      const alive = { kind: 'security', source, entity, proof: 'kernel', event: { type: 'heartbeat' } } as const;
      context.emit([
        ...entries.flatMap((one) => eventsOf(one, host)),
        { ...alive, observedAtMs: context.clock.nowMs() },
      ]);
    },
  }),
};

function eventsOf({ atMs, message, identifier, trusted }: JournalEntry, host: Host): SecurityObservation[] {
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
  return journalEvents(fields, { source, entity: { kind: 'node', id: host.name } });
}
