import { randomUUID } from 'node:crypto';
import { readEntityLogs } from '../api/read-logs.ts';
import type { InvestigationProgress } from '../model/investigation/investigation.ts';
import { t } from '../model/messages/language.ts';
import type { JournalRow } from '../model/record.ts';
import type { AgentApi } from '../views/agent-api.ts';
import { situationOf } from '../views/situation/situation.ts';
import { DemoWalk } from './demo-walk.ts';
import { localViews } from './local-views.ts';
import type { TuiDataSource, ViewReader } from './source.ts';
import type { UiSnapshot } from './view-model/ui-snapshot.ts';

/** The simulation behind the demo. The terminal UI controls how fast its clock advances. */
export interface SimulatedDay {
  readonly api: AgentApi;
  readonly startMs: number;
  readonly endMs: number;
  nowMs(): number;
  /** Advances to the given virtual time. */
  advanceTo(toMs: number): void;
  isOver(): boolean;
}

/** The language model, or its stand-in, that answers the demo's briefs. */
export interface DemoPlannerView {
  readonly label: string;
  /** Why the clock cannot advance now; null if it can. */
  whyStopped(): string | null;
  /** The text that was last sent about an incident. */
  lastBriefOf(incidentId: string): string | undefined;
}

/** The user who approves plans in the demo. The demo's policy lists this user as on call. */
const demoUser = { id: 'unix:oncall', via: 'tui' } as const;
/** How long the demo takes to play the night without the stops of its walk, ms. */
const demoDurationMs = 10_000;
/** Maximum time spent simulating before the UI gets a turn, ms. */
const sliceMs = 45;
const restMs = 4;
/** Simulated time per step, ms. Steps are short so that the simulation can soon yield to the UI. */
const stepMs = 4_000;
/** The demo runs this many times slower while an incident is open. */
const slowdown = 4;
/**
 * Speed factor while no incident is open. It makes up for the slowdown during incidents, so that the demo ends on time.
 */
const quietPace = 1.4;
const repaintMs = 400;
const rowsMax = 5_000;

/**
 * Creates the terminal UI's data source for the demo. It runs the simulation in short time slices, so that key presses
 * and redraws wait for at most one slice.
 */
export function createDemoSource(
  day: SimulatedDay,
  webUrl?: string,
  preset?: string,
  planner?: DemoPlannerView,
): TuiDataSource {
  return new DemoSource(day, webUrl, preset, planner);
}

class DemoSource implements TuiDataSource {
  readonly views: ViewReader;
  readonly #day: SimulatedDay;
  readonly #listeners = new Set<() => void>();
  readonly #rows: JournalRow[] = [];
  readonly #walk = new DemoWalk(() => this.#day.api.knowledge());
  readonly #webUrl: string | undefined;
  readonly #preset: string | undefined;
  readonly #planner: DemoPlannerView | undefined;
  #timer: NodeJS.Timeout;
  #factor = 1;
  #isPaused = false;
  #speed = 0;
  #leftMs = demoDurationMs;
  #lastMs = performance.now();
  #paintedMs = 0;

  constructor(day: SimulatedDay, webUrl?: string, preset?: string, planner?: DemoPlannerView) {
    this.#planner = planner;
    this.#preset = preset;
    this.#day = day;
    const views = localViews(day.api);
    this.views = {
      ...views,
      // The walk stops when the choice is already being carried out, so it shows the brief from which it was made.
      brief: async (id) => {
        const text = this.#walk.current()?.name === 'brief' ? planner?.lastBriefOf(id) : undefined;
        return text === undefined ? ((await views.brief?.(id)) ?? null) : { text, menu: [] };
      },
    };
    this.#webUrl = webUrl;
    day.api.onRow((row) => {
      this.#walk.see(row.record);
      this.#rows.push(row);
      if (this.#rows.length > rowsMax) this.#rows.shift();
    });
    this.#timer = setTimeout(() => this.#slice(), restMs);
  }

  snapshot(): UiSnapshot {
    const { api, startMs, endMs } = this.#day;
    const nowMs = this.#day.nowMs();
    const stage = this.#walk.current();
    return {
      nowMs,
      status: api.status(),
      knowledge: api.knowledge(),
      inventory: api.inventory(),
      situation: situationOf(api),
      rows: this.#rows,
      link: { state: 'attached', where: 'simulated', sinceMs: startMs, why: null },
      day: {
        ratio: Math.min(1, (nowMs - startMs) / (endMs - startMs)),
        speed: this.#speed < 10 ? 1 : Math.round(this.#speed / 10) * 10,
        stage,
        caption: this.#planner?.whyStopped() ?? stage?.caption ?? this.#caption(),
        planner: this.#planner?.label,
        isHeld: this.#isPaused,
        isOver: this.#day.isOver(),
      },
    };
  }

  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  async submit(command: Parameters<AgentApi['submit']>[0]['command']) {
    const answer = this.#day.api.submit({ idempotencyKey: randomUUID(), person: demoUser, command });
    // Advance one step so that the command is processed, even while the demo is paused.
    this.#day.advanceTo(this.#day.nowMs() + 1);
    this.#paint();
    return answer;
  }

  ask(text: string, follows: boolean, onProgress: (progress: InvestigationProgress) => void) {
    const { api } = this.#day;
    return api.investigator.ask(
      { text, follows, place: 'tui', reader: api.readAccessOf(demoUser, new Map()) },
      onProgress,
    );
  }

  logs(entity: string) {
    return readEntityLogs(this.#day.api, entity);
  }

  async policyMatrix() {
    return this.#day.api.policyMatrix(null);
  }

  changeTime(change: 'faster' | 'slower' | 'hold'): void {
    if (change === 'hold') this.#isPaused = !this.#isPaused;
    else this.#factor = Math.max(1 / 64, Math.min(16, this.#factor * (change === 'faster' ? 2 : 0.5)));
    this.#paint();
  }

  close(): void {
    clearTimeout(this.#timer);
    this.#listeners.clear();
  }

  #caption(): string {
    if (this.#preset && this.#day.api.knowledge().incidents.size === 0)
      return t`A scripted night: real agent, preset ${this.#preset}, simulated cluster.`;
    const text = this.#day.isOver() ? t`Morning: q shows the report.` : t`Space pauses the night.`;
    return this.#webUrl === undefined ? text : `${text} ${t`Web UI: ${this.#webUrl}`}`;
  }

  #slice(): void {
    const beganMs = performance.now();
    const passedMs = beganMs - this.#lastMs;
    this.#lastMs = beganMs;
    if (!this.#isPaused && !this.#day.isOver() && !this.#planner?.whyStopped()) this.#advance(passedMs, beganMs);
    if (beganMs - this.#paintedMs >= repaintMs) this.#paint();
    this.#timer = setTimeout(() => this.#slice(), restMs);
  }

  /** Advances the simulation to match the elapsed real time, but stops after `sliceMs` to keep the UI responsive. */
  #advance(passedMs: number, beganMs: number): void {
    // A long step, such as a rehearsal, must not use up the time to read what it led to.
    this.#walk.advance(Math.min(passedMs, repaintMs));
    const stage = this.#walk.current();
    if (stage === null) this.#leftMs = Math.max(1_000, this.#leftMs - passedMs);
    const { endMs } = this.#day;
    const isBusy = [...this.#day.api.knowledge().incidents.values()].some(({ resolvedAtMs }) => resolvedAtMs === null);
    const even = Math.max(endMs - this.#day.nowMs(), 60_000) / this.#leftMs;
    // Run in real time while only the user can answer a pending approval.
    this.#speed = stage?.speed ?? (this.#awaitsUser() ? 1 : even * this.#factor * (isBusy ? 1 / slowdown : quietPace));
    const targetMs = this.#day.nowMs() + Math.ceil(Math.min(passedMs, 200) * this.#speed);
    while (this.#day.nowMs() < targetMs && performance.now() - beganMs < sliceMs && !this.#day.isOver()) {
      this.#day.advanceTo(Math.min(targetMs, this.#day.nowMs() + (isBusy ? 1_000 : stepMs)));
      if (this.#awaitsUser() || this.#walk.current()?.speed === 0 || this.#planner?.whyStopped()) break;
    }
  }

  /** An unattended night waits for nobody. */
  #awaitsUser(): boolean {
    if (this.#day.api.status().mode === 'autonomous') return false;
    return [...this.#day.api.knowledge().decisions.values()].some(({ approval }) => approval?.state === 'requested');
  }

  #paint(): void {
    this.#paintedMs = performance.now();
    for (const listener of this.#listeners) listener();
  }
}
