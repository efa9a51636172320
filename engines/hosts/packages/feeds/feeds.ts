import type { IntegrationContext } from '../../../../agent/integration.ts';
import { withResolvedPaths } from '../../../../config/outbound.ts';
import { t } from '../../../../model/messages/language.ts';
import type { VulnerabilityFeed } from '../../../../model/patching/patch.ts';
import type { VulnerabilityFeedSettings } from '../settings.ts';
import { isUrl, listFeedFiles, type VulnerabilityFeedContent, vulnerabilityFeedReaders } from './read-feed.ts';

const fileEveryMs = 120_000;
const urlEveryMs = 6 * 3_600_000;
const urlRetryMs = 600_000;

interface Slot {
  readonly kind: VulnerabilityFeed['kind'];
  readonly source: string;
  /** The last content that was read successfully. */
  content: VulnerabilityFeedContent | null;
  error: string | null;
  /** Fingerprint of the files that `content` was read from. */
  signature: string;
  dueAtMs: number;
  loading: Promise<void> | null;
}

export interface VulnerabilityFeedSnapshot {
  readonly feeds: readonly VulnerabilityFeed[];
  readonly contents: readonly VulnerabilityFeedContent[];
}

/** The configured vulnerability feeds. A feed that fails retains its last content and reports the error. */
export class VulnerabilityFeeds {
  readonly #slots: Slot[];
  readonly #settings: VulnerabilityFeedSettings;
  readonly #context: Pick<IntegrationContext, 'clock' | 'pathOf'>;
  readonly #closing = new AbortController();
  #snapshot: VulnerabilityFeedSnapshot = { feeds: [], contents: [] };

  constructor(settings: VulnerabilityFeedSettings, context: Pick<IntegrationContext, 'clock' | 'pathOf'>) {
    this.#settings = settings;
    this.#context = context;
    const unread = { content: null, error: t`it is still being read`, signature: '', dueAtMs: 0, loading: null };
    this.#slots = (['osv', 'kev', 'epss'] as const).flatMap((kind) =>
      [settings[kind] ?? []].flat().map((source) => ({ kind, source, ...unread })),
    );
  }

  /** Reloads the feeds that are due. Never rejects. */
  async update(): Promise<void> {
    for (const slot of this.#slots) {
      if (slot.loading !== null || this.#context.clock.nowMs() < slot.dueAtMs) continue;
      slot.loading = this.#load(slot).finally(() => {
        slot.loading = null;
      });
    }
    await Promise.all(this.#slots.map(({ loading }) => loading));
  }

  /** Returns the same object until a feed changes. */
  snapshot(): VulnerabilityFeedSnapshot {
    const nowMs = this.#context.clock.nowMs();
    const feeds = this.#slots.map(({ kind, source, content, error }) => ({
      kind,
      // Strip credentials and the query from URLs.
      source: isUrl(source) ? source.replace(/\/\/[^/]*@/, '//').replace(/\?.*/, '') : source,
      publishedAtMs: content?.publishedAtMs ?? null,
      isStale: content !== null && nowMs - content.publishedAtMs > this.#settings.maxAge,
      error: error ?? content?.error ?? null,
    }));
    const contents = this.#slots.flatMap(({ content }) => content ?? []);
    const isSame =
      JSON.stringify(feeds) === JSON.stringify(this.#snapshot.feeds) &&
      contents.every((one, i) => one === this.#snapshot.contents[i]);
    if (!isSame) this.#snapshot = { feeds, contents };
    return this.#snapshot;
  }

  close(): void {
    this.#closing.abort();
  }

  async #load(slot: Slot): Promise<void> {
    const { clock, pathOf } = this.#context;
    const { proxy, caFile } = withResolvedPaths(this.#settings, pathOf);
    const isRemote = isUrl(slot.source);
    const source = isRemote ? slot.source : pathOf(slot.source);
    try {
      const files = await listFeedFiles(source, { proxy, caFile }, clock.nowMs(), this.#closing.signal);
      const signature = `${files.length} ${files.reduce((sum, one) => sum + one.modifiedAtMs, 0)}`;
      if (signature !== slot.signature || isRemote) slot.content = await vulnerabilityFeedReaders[slot.kind](files);
      Object.assign(slot, { signature, error: null, dueAtMs: clock.nowMs() + (isRemote ? urlEveryMs : fileEveryMs) });
    } catch (error) {
      slot.error = (error as Error).message.slice(0, 300);
      slot.dueAtMs = clock.nowMs() + (isRemote ? urlRetryMs : fileEveryMs);
    }
  }
}
