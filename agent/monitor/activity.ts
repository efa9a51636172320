import { type EntityKey, entityKey } from '../../model/entity.ts';
import type { Inventory } from '../../model/inventory.ts';
import { parseAccessLine } from '../../model/logs/access-line.ts';
import type { ActivityReading, LogLine } from '../../model/observation.ts';
import { isHealthPath } from '../../model/telemetry/http-work.ts';
import type { TrustLevel } from '../../model/telemetry/trust.ts';
import { minuteMs, secondMs } from '../../model/time.ts';
import { indexInventory } from './inventory-index.ts';

const lineCharsMax = 500;
const migration =
  /migrat(e|ion|ing)|alembic|flyway|liquibase|\b(alter|drop|rename) (table|column)\b|\b(upgrad|convert)\w* (the )?(schema|database|data|format)|schema (change|upgrade|update)|\bapplying \w+\.\d{4}_|\brunning (upgrade|changeset)\b|\bupdating (the )?(database )?schema|\b(applying|applied|ok) +\S+\.sql\b/i;
const nothingMigrated = /\bno (pending |new )?migrations?\b|nothing to migrate/gi;

export const mentionsMigration = (text: string): boolean =>
  migration.test(text) && migration.test(text.replace(nothingMigrated, ''));

function isHealthCheck(text: string): boolean {
  const { path = '', userAgent = '' } = parseAccessLine(text) ?? {};
  return isHealthPath(path) || userAgent.startsWith('kube-probe');
}

/** What processes have been seen to do lately. The log text here can only keep a plan from running unattended. */
export class Activity {
  /** Those of the last minute, oldest first. */
  readonly readings = new Map<EntityKey, ActivityReading[]>();
  /** The last line that was neither an error nor about a health check. */
  readonly loggedAtMs = new Map<EntityKey, number>();
  /** The last line that mentioned a migration, by workload, since its instance may be replaced. */
  readonly migratedAtMs = new Map<EntityKey, number>();
  /** The same for all that an engine does not list as an instance, such as a container that runs once. */
  unlistedMigration: { readonly id: string; readonly atMs: number } | undefined;

  addReading(reading: ActivityReading): void {
    const key = entityKey(reading.entity);
    const isRecent = ({ observedAtMs }: ActivityReading) =>
      observedAtMs < reading.observedAtMs && reading.observedAtMs - observedAtMs <= minuteMs;
    this.readings.set(key, [...(this.readings.get(key)?.filter(isRecent) ?? []), reading]);
  }

  addLine(line: LogLine, trust: TrustLevel, inventory: Inventory | null, nowMs: number): void {
    const { entity, severity } = line;
    const [text, atMs] = [line.text.slice(0, lineCharsMax), Math.min(nowMs, line.observedAtMs)];
    const index = inventory && indexInventory(inventory);
    const workloadId =
      entity.kind === 'instance' ? index?.instances.get(entity.id)?.workloadId : index?.workloads.get(entity.id)?.id;
    if (workloadId === undefined) {
      if (trust === 'engine' && atMs > (this.unlistedMigration?.atMs ?? 0) && mentionsMigration(text))
        this.unlistedMigration = { id: entity.id, atMs };
      return;
    }
    // One line a second is enough, which spares a busy log the parsing.
    const isNews = atMs - (this.loggedAtMs.get(entityKey(entity)) ?? 0) >= secondMs;
    // A backdated line must not erase a later one.
    const note = (times: Map<EntityKey, number>, key: EntityKey) => times.set(key, Math.max(atMs, times.get(key) ?? 0));
    if (isNews && severity !== 'error' && severity !== 'fatal' && !isHealthCheck(text))
      note(this.loggedAtMs, entityKey(entity));
    if (mentionsMigration(text)) note(this.migratedAtMs, `workload/${workloadId}`);
  }

  /** What is remembered of each entity, so that it can expire with the entity. */
  get byEntity(): readonly Map<EntityKey, unknown>[] {
    return [this.readings, this.loggedAtMs, this.migratedAtMs];
  }
}
