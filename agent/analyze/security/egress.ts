import { entityKey } from '../../../model/entity.ts';
import { phrase } from '../../../model/messages/language.ts';
import { addressBlockExemptionOf } from '../../../model/security/address.ts';
import type { EgressVolume } from '../../../model/security/event.ts';
import { templated } from '../../../model/statement.ts';
import { dayMs, minuteMs } from '../../../model/time.ts';
import {
  createSecuritySubject,
  type IntrusionStep,
  type SecurityEventOrigin,
  sanitizeUntrustedText,
} from './intrusion-step.ts';
import { RecentMap } from './recent-map.ts';
import { WeeklyPeak } from './weekly-peak.ts';

interface Destination {
  readonly firstAtMs: number;
  lastAtMs: number;
  /** Bytes recently sent to this destination; older traffic fades out over about ten minutes. */
  bytes: number;
  /**
   * The host's peak egress volume when this destination first appeared. It is fixed, so that traffic to the destination
   * cannot raise its own threshold.
   */
  readonly peakBytes: number;
  isKnown: boolean;
}

const windowMs = 10 * minuteMs;
const mebibyte = 2 ** 20;
const bytesMin = 16 * mebibyte;
/** A destination stays new for this long, so that a small probe does not make it known. */
const newMs = dayMs;
/** Destinations in a host's first reports are assumed to be known. */
const learningMs = 25_000;

/** Detects traffic to a new destination that is more than twice the host's peak to any destination. */
export class EgressAnomalyDetector {
  readonly #watchedSinceMs = new RecentMap<number>(20_000);
  /** By host. */
  readonly peaks = new RecentMap<WeeklyPeak>(20_000);
  readonly #destinations = new RecentMap<Destination>(100_000);

  /** Records that the host is reporting, so that destinations appearing later count as new. */
  watch({ place, atMs }: SecurityEventOrigin) {
    const host = entityKey(place);
    return { sinceMs: this.#watchedSinceMs.use(host, () => atMs), peak: this.peaks.use(host, () => new WeeklyPeak()) };
  }

  take({ destination, bytes, unit }: EgressVolume, origin: SecurityEventOrigin): IntrusionStep[] {
    const { atMs, place } = origin;
    if (addressBlockExemptionOf(destination) === 'loopback') return [];
    const host = this.watch(origin);
    const key = `egress ${entityKey(place)} ${destination}`;
    const sent = this.#destinations.use(key, () => {
      return {
        firstAtMs: atMs,
        lastAtMs: atMs,
        bytes: 0,
        peakBytes: host.peak.value,
        isKnown: atMs <= host.sinceMs + learningMs,
      };
    });
    sent.bytes = sent.bytes * Math.exp(-Math.max(0, atMs - sent.lastAtMs) / windowMs) + Math.max(0, bytes);
    sent.lastAtMs = atMs;
    sent.isKnown ||= atMs - sent.firstAtMs > newMs;
    if (sent.isKnown || sent.bytes < Math.max(bytesMin, 2 * sent.peakBytes)) {
      host.peak.add(sent.bytes, atMs);
      return [];
    }
    const template = phrase('{0} sent {1} MiB to the new destination {2}, against a peak of {3} MiB to any other');
    const [volume, peak] = [Math.round(sent.bytes / mebibyte), Math.round(sent.peakBytes / mebibyte)];
    const step: IntrusionStep = {
      ...origin,
      key,
      cause: 'unusual-egress',
      severity: 3,
      sinceMs: atMs,
      untilMs: atMs + windowMs,
      text: templated(
        template,
        sanitizeUntrustedText(unit ?? place.id),
        volume,
        sanitizeUntrustedText(destination),
        peak,
      ),
      addresses: [destination],
      accounts: [],
      subjects: [
        createSecuritySubject(origin, 'destination', destination),
        ...(unit === null ? [] : [createSecuritySubject(origin, 'unit', unit)]),
      ],
      links: [entityKey(place)],
    };
    return [step];
  }

  /** Marks a host's traffic destination as known, so that it is no longer reported. */
  accept(key: string): void {
    this.#destinations.set(key, { firstAtMs: 0, lastAtMs: 0, bytes: 0, peakBytes: 0, isKnown: true });
  }

  knownKeys(): string[] {
    return this.#destinations.entries().flatMap(([key, { isKnown }]) => (isKnown ? key : []));
  }
}
