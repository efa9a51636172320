import { refuseNewerFormat } from '../format-version.ts';
import type { PostgresDatabase, SqlQuery } from './database.ts';

/**
 * The schema migrations; version N is the first N of them. Never edit a released migration, and only add to the schema.
 * Older agents can then keep running during an upgrade, although they refuse to start on a newer schema.
 */
const migrations: readonly { readonly up: string; readonly down: string }[] = [
  {
    up: `
      -- record is text, not jsonb: it is kept as it was hashed. epoch is null for rows that were copied here.
      CREATE TABLE homeostat.journal (
        agent text, seq bigint, at_ms bigint NOT NULL, record text, content_hash text, hash text NOT NULL, epoch bigint,
        PRIMARY KEY (agent, seq));
      CREATE TABLE homeostat.leases (
        agent text PRIMARY KEY, holder text, epoch bigint NOT NULL DEFAULT 0,
        expires_at timestamptz NOT NULL DEFAULT '-infinity', stop text, stops bigint NOT NULL DEFAULT 0);
      CREATE TABLE homeostat.models (agent text, key text, text text NOT NULL, PRIMARY KEY (agent, key));
      CREATE TABLE homeostat.read_models (
        agent text, name text, value json NOT NULL, written_at timestamptz NOT NULL DEFAULT now(),
        PRIMARY KEY (agent, name));`,
    down: 'DROP TABLE homeostat.journal, homeostat.leases, homeostat.models, homeostat.read_models',
  },
  {
    up: `
      CREATE TABLE homeostat.fleet (
        agent text PRIMARY KEY, report text NOT NULL, digest text NOT NULL, heard_at timestamptz NOT NULL DEFAULT now());
      CREATE TABLE homeostat.platform_limits (
        id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, text text NOT NULL,
        set_by text NOT NULL DEFAULT session_user, set_at timestamptz NOT NULL DEFAULT now());
      CREATE INDEX journal_by_time ON homeostat.journal (at_ms);`,
    down: 'DROP TABLE homeostat.fleet, homeostat.platform_limits; DROP INDEX homeostat.journal_by_time',
  },
  {
    // For snapshots and integration state. A column, unlike a new table, keeps a fleet's grants.
    up: 'ALTER TABLE homeostat.read_models ADD COLUMN content bytea',
    down: `DELETE FROM homeostat.read_models WHERE content IS NOT NULL; ALTER TABLE homeostat.read_models DROP COLUMN content`,
  },
];

export const newestSchemaVersion = migrations.length;
/** The first version with the fleet's tables. */
export const fleetSchemaVersion = 2;

/**
 * The database's schema version; 0 if there is no schema yet.
 * @throws JournalError if it is newer than this release
 */
export async function readPostgresSchemaVersion(query: SqlQuery): Promise<number> {
  const tables = await query(`SELECT FROM pg_tables WHERE schemaname = 'homeostat' AND tablename = 'migrations'`);
  if (tables.length === 0) return 0;
  const [row] = await query<{ found: number }>('SELECT coalesce(max(version), 0) AS found FROM homeostat.migrations');
  refuseNewerFormat('PostgreSQL', row!.found, newestSchemaVersion);
  return row!.found;
}

/**
 * Migrates the schema atomically, one process at a time.
 * @param to the target version, up or down; defaults to the newest
 * @returns the version before the migration
 */
export async function migratePostgresSchema(database: PostgresDatabase, to?: number): Promise<number> {
  const found = await readPostgresSchemaVersion(database.query);
  if (found === (to ?? newestSchemaVersion)) return found;
  return database.transaction(async (query) => {
    await query(`SELECT pg_advisory_xact_lock(hashtext('homeostat.migrations'))`);
    // Check whether the schema exists first. `CREATE SCHEMA IF NOT EXISTS` would need the CREATE privilege even if it
    // does.
    const schemas = await query(`SELECT FROM pg_namespace WHERE nspname = 'homeostat'`);
    if (schemas.length === 0) await query('CREATE SCHEMA homeostat');
    await query(
      `CREATE TABLE IF NOT EXISTS homeostat.migrations (version int PRIMARY KEY, at timestamptz NOT NULL DEFAULT now())`,
    );
    const from = await readPostgresSchemaVersion(query);
    for (let version = from + 1; version <= (to ?? newestSchemaVersion); version++)
      await query(`${migrations[version - 1]!.up}; INSERT INTO homeostat.migrations VALUES (${version})`);
    for (let version = from; version > (to ?? from); version--)
      await query(`${migrations[version - 1]!.down}; DELETE FROM homeostat.migrations WHERE version = ${version}`);
    return from;
  });
}
