import { sshdProgramNames } from '../../../collectors/security/auth-message.ts';
import { t } from '../../../model/messages/language.ts';
import type { SecurityObservation } from '../../../model/observation.ts';
import { minuteMs } from '../../../model/time.ts';
import { type HostCommand, type HostFeatureContext, hostRefusedExitCode, type SshHost } from '../feature.ts';
import { parseHostJournalEntry } from '../journal.ts';
import type { HostJournalEntry } from '../journal-entry.ts';

const readSecondsMax = 20;
const retryMs = 5 * minuteMs;

/**
 * Filters on the host, newest first, because a month of a public host's journal is mostly scanners. A password login
 * among many failures from its address is left out: it may have been guessed.
 */
export const pastLoginsCommand: HostCommand = {
  name: 'past-logins',
  access: { reads: 'accepted SSH logins of any 30 days: account, address and key fingerprint' },
  args: [{ pattern: '[1-9][0-9]{8,11}' }],
  script: `{ timeout ${readSecondsMax} nice journalctl -q -r -o json --output-fields=MESSAGE,SYSLOG_IDENTIFIER,_UID,_COMM,_EXE,_SYSTEMD_UNIT,_TRANSPORT \\
  --since="@$(($1 - 30 * 86400))" --until="@$1" _UID=0 ${sshdProgramNames.map((one) => `SYSLOG_IDENTIFIER=${one}`).join(' ')} || echo incomplete; } | awk '
  $0 == "incomplete" { print }
  match($0, /"MESSAGE" ?: ?"(Accepted|Failed password|error: PAM:) [^"]*/) {
    text = substr($0, RSTART, RLENGTH); peer = text; sub(/.* from /, "", peer); sub(/ .*/, "", peer)
    if (text !~ /"Accepted /) { failed[peer]++; next }
    accepted[peer]++; sub(/ port [0-9]+/, "", text); sub(/-CERT .*/, "", text)
    if (!/"_SYSTEMD_UNIT" ?: ?"ssh/) text = text " outside the SSH unit"
    if (text in entry) next
    if (++count > 1000) { print "incomplete"; exit }
    entry[text] = $0; from[text] = peer
  }
  END { for (text in entry) if (text ~ /"Accepted publickey / || failed[from[text]] < 7 + 3 * accepted[from[text]]) print entry[text] }'`,
};

type EventsOf = (entry: HostJournalEntry, host: SshHost) => SecurityObservation[];

/** Reads each host's logins from before the agent's start, so that its users are known before anything is blocked. */
export class PastLoginsReader {
  readonly #context: Pick<HostFeatureContext, 'clock' | 'emit' | 'report'>;
  readonly #eventsOf: EventsOf;
  readonly #startedAtMs: number;
  readonly #dueAtMs = new Map<SshHost, number>();
  readonly #held: (readonly SecurityObservation[])[] = [];
  #firstReads = 0;

  constructor(context: Pick<HostFeatureContext, 'clock' | 'emit' | 'report'>, eventsOf: EventsOf) {
    this.#context = context;
    this.#eventsOf = eventsOf;
    this.#startedAtMs = context.clock.nowMs();
  }

  /** Emits the events of a poll, but not ahead of past logins that are being read. */
  async emitAfterPastLogins(host: SshHost, events: readonly SecurityObservation[]): Promise<void> {
    const { clock, emit, report } = this.#context;
    const dueAtMs = this.#dueAtMs.get(host);
    this.#held.push(events);
    // The first poll brings no entries, and is the only one that a command such as `doctor` makes.
    if (dueAtMs === undefined) this.#dueAtMs.set(host, 0);
    else if (clock.nowMs() >= dueAtMs) {
      this.#dueAtMs.set(host, Number.POSITIVE_INFINITY);
      this.#firstReads += Number(dueAtMs === 0);
      await this.#read(host).catch(({ message }) => {
        this.#dueAtMs.set(host, clock.nowMs() + retryMs);
        report(t`${host.name}: past logins cannot be read, so an operator’s address may be blocked: ${message}`);
      });
      this.#firstReads -= Number(dueAtMs === 0);
    }
    if (this.#firstReads === 0) for (const batch of this.#held.splice(0)) emit(batch);
  }

  async #read(host: SshHost): Promise<void> {
    const { clock, emit, report } = this.#context;
    const offsetMs = host.system?.clockOffsetMs ?? 0;
    const until = `${Math.floor((this.#startedAtMs - offsetMs) / 1_000)}`;
    const { code, lines } = await host.call(
      pastLoginsCommand.name,
      [until],
      AbortSignal.timeout(1_500 * readSecondsMax),
    );
    if (code !== 0)
      throw new Error(code === hostRefusedExitCode ? t`run homeostat hosts setup again` : lines.at(-1)?.slice(0, 300));
    if (lines.includes('incomplete'))
      report(t`${host.name}: not all past logins were read; list your bastions in containment.neverBlock`);
    const found = lines
      .flatMap((line) => parseHostJournalEntry(line, offsetMs) ?? [])
      .flatMap((one) => this.#eventsOf(one, host));
    emit(
      found.flatMap(({ event, observedAtMs: atMs, ...origin }): SecurityObservation[] => {
        if (event.type !== 'login-success') return [];
        const { address, account, key } = event;
        return [
          {
            ...origin,
            observedAtMs: clock.nowMs(),
            event: { type: 'past-login', address, account, atMs, ...(key && { key }) },
          },
        ];
      }),
    );
  }
}
