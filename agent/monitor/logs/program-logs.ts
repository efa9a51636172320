import { type Profile, profileInForce } from '../../../config/profile.ts';
import type { ProfileCondition } from '../../../config/profile-conditions.ts';
import { joinedPatterns, matchesAny } from '../../../config/profile-recognition.ts';
import { hasSameItems } from '../../../model/collections/same-data.ts';
import { type EntityKey, type EntityRef, entityKey } from '../../../model/entity.ts';
import type { Inventory } from '../../../model/inventory.ts';
import { commonLogFormat } from '../../../model/logs/client-noise.ts';
import { type TimedLine, withoutQuotedData } from '../../../model/logs/error-lines.ts';
import type { LogLine } from '../../../model/observation.ts';
import { withoutColourCodes } from '../../../model/strings/colour-codes.ts';
import { hourMs, minuteMs } from '../../../model/time.ts';
import { indexInventory } from '../inventory-index.ts';
import { ErrorLog } from './error-log.ts';
import { TemplateLog } from './template-log.ts';

export interface ProgramRule extends ProfileCondition {
  readonly profile: Profile;
}

const sides = ['logs', 'clientLogs', 'begins'] as const;

/** Lines that have matched one list of a condition's patterns without a long pause. */
export interface SignatureRun {
  readonly rule: ProgramRule;
  readonly side: (typeof sides)[number];
  readonly sinceMs: number;
  /** How many lines the log had before the run. */
  readonly linesBefore: number;
  count: number;
  /** Lines that come together, as from every thread at one moment, are one burst. */
  bursts: { readonly count: number; readonly atMs: number };
  last: TimedLine & { readonly writer: EntityRef };
  detail?: string;
  /** Set by the analysis, once a process has exited right after such a line. */
  precededExit?: true;
  /** Set by the analysis, once the run has lasted. A restart then excuses it no more, so a futile one is seen to fail. */
  hasLasted?: true;
  /** Set by the analysis: when another fault last accounted for it. */
  explainedAtMs?: number;
}

/** What is kept of the logs of one workload, or of an entity that has none. */
export interface ServiceLog {
  readonly entity: EntityRef;
  readonly runs: Map<string, SignatureRun>;
  /** The profiles whose log format it has. */
  readonly formats: Set<Profile>;
  readonly errors: ErrorLog;
  readonly templates: TemplateLog;
  /** How late its lines may arrive. */
  delayMs: number;
  lines: number;
  seenAtMs: number;
}

const logsMax = 5_000;
const lineCharsMax = 2_000;
const sampledDelayMs = 40_000;
const pauseMs = { least: 20_000, most: 2 * minuteMs };
const burstMs = 5_000;
const detailWithinMs = 1_000;
export const repeatsMin = 3;

/** The silence that ends a run: three of its usual gaps. */
export function endingPauseMs({ side, bursts: { count, atMs }, sinceMs }: SignatureRun): number {
  if (side === 'begins') return hourMs;
  if (count === 1) return pauseMs.most;
  return Math.min(pauseMs.most, Math.max(pauseMs.least, (3 * (atMs - sinceMs)) / (count - 1)));
}

/** Whether a run's patterns are meant for the log in which it was found: that of the program, or of a client. */
export function fitsWriter({ rule, side }: SignatureRun, runsProgram: boolean): boolean {
  if (rule.profile.embedded) return true;
  return side === 'clientLogs' ? !runsProgram : runsProgram || (side === 'begins' && rule.blames === 'client');
}

/** Matches the log lines of every runtime against the profiles. Without profiles it keeps nothing. */
export class ProgramLogs {
  profiles: readonly Profile[] = [];
  /** By id. Of two with the same id, that of the earlier profile counts. */
  readonly rules = new Map<string, ProgramRule>();
  readonly services = new Map<EntityKey, ServiceLog>();
  /** Few lines match any rule, and one search for all of them is several times faster than one for each. */
  #anyRule: readonly RegExp[] = [];

  constructor(profiles: readonly Profile[] = []) {
    this.replaceProfiles(profiles);
  }

  /** What was found with a profile that is still listed is kept, and counts for its new version. */
  replaceProfiles(given: readonly Profile[]): void {
    const profiles = given.map((profile) => profileInForce(profile));
    if (hasSameItems(profiles, this.profiles)) return;
    this.profiles = profiles;
    this.rules.clear();
    for (const profile of profiles)
      for (const condition of profile.conditions)
        if (!this.rules.has(condition.id)) this.rules.set(condition.id, { ...condition, profile });
    this.#anyRule = joinedPatterns(
      [...this.rules.values()].flatMap((rule) =>
        [...sides, 'ends' as const, 'quote' as const].flatMap((list) => rule[list]),
      ),
    );
    for (const { runs, formats } of this.services.values()) {
      const names = new Set([...formats].map(({ name }) => name));
      formats.clear();
      for (const profile of profiles) if (names.has(profile.name)) formats.add(profile);
      for (const [key, run] of runs) {
        const rule = this.rules.get(run.rule.id);
        if (rule) runs.set(key, { ...run, rule });
        else runs.delete(key);
      }
    }
  }

  /** @param beganAtMs when the agent began to watch */
  observe(line: LogLine, inventory: Inventory | null, nowMs: number, beganAtMs = nowMs): void {
    if (this.profiles.length === 0) return;
    const { entity } = line;
    const instance =
      inventory && entity.kind === 'instance' ? indexInventory(inventory).instances.get(entity.id) : undefined;
    const owner: EntityRef = instance ? { kind: 'workload', id: instance.workloadId } : entity;
    const log = this.#logOf(owner, Math.max(beganAtMs, instance?.startedAtMs ?? 0));
    if (log === undefined) return;
    const text = withoutColourCodes(line.text.slice(0, lineCharsMax));
    const timed = { atMs: Math.min(line.observedAtMs, nowMs), text, writer: line.entity };
    log.seenAtMs = nowMs;
    // An engine that samples logs judges their errors itself, since it can also read how they began.
    if (line.isSampled) log.delayMs = sampledDelayMs;
    else log.errors.add(timed);
    // Clients write most of an access log's text.
    if (!commonLogFormat.test(text)) {
      log.templates.add(timed);
      for (const profile of this.profiles) if (matchesAny(profile.recognize.logs, text)) log.formats.add(profile);
      if (matchesAny(this.#anyRule, text)) for (const rule of this.rules.values()) match(log, rule, timed);
    }
    log.lines += 1;
  }

  /** Forgets what can no longer matter. */
  expire(nowMs: number, exists: (entity: EntityRef) => boolean): void {
    for (const [key, { runs, seenAtMs, entity }] of this.services) {
      for (const [id, { last }] of runs) if (Math.abs(nowMs - last.atMs) > hourMs) runs.delete(id);
      if (Math.abs(nowMs - seenAtMs) > hourMs && !exists(entity)) this.services.delete(key);
    }
  }

  #logOf(entity: EntityRef, watchedSinceMs: number): ServiceLog | undefined {
    const key = entityKey(entity);
    if (!this.services.has(key) && this.services.size < logsMax)
      this.services.set(key, {
        entity,
        runs: new Map(),
        formats: new Set(),
        errors: new ErrorLog(watchedSinceMs),
        templates: new TemplateLog(),
        delayMs: 0,
        lines: 0,
        seenAtMs: 0,
      });
    return this.services.get(key);
  }
}

/** The line of a stack trace that matches. */
const matchingLine = (patterns: readonly RegExp[], text: string): string =>
  structuredClone(text.split('\n').find((line) => matchesAny(patterns, line)) ?? text);

function match(log: ServiceLog, rule: ProgramRule, line: SignatureRun['last']): void {
  const { atMs, text } = line;
  if (matchesAny(rule.ends, text)) log.runs.delete(`${rule.id} begins`);
  const isDetail = matchesAny(rule.quote, text);
  for (const side of sides) {
    const isMatch =
      matchesAny(rule[side], text) && (side !== 'clientLogs' || matchesAny(rule[side], withoutQuotedData(text)));
    if (!isMatch && !isDetail) continue;
    const key = `${rule.id} ${side}`;
    let run = log.runs.get(key);
    if (isMatch) {
      const last = { ...line, text: matchingLine(rule[side], text) };
      if (run === undefined || atMs - run.last.atMs > endingPauseMs(run) + log.delayMs)
        run = { rule, side, sinceMs: atMs, linesBefore: log.lines, count: 0, bursts: { count: 1, atMs }, last };
      run.count += 1;
      if (atMs - run.bursts.atMs >= burstMs) run.bursts = { count: run.bursts.count + 1, atMs };
      if (atMs >= run.last.atMs) run.last = last;
      log.runs.set(key, run);
    }
    if (run && isDetail && Math.abs(atMs - run.last.atMs) <= detailWithinMs)
      run.detail = matchingLine(rule.quote, text);
  }
}
