/*
 * The scripts that list a server's sessions. Each logs in with what the container itself holds, so that no password is
 * part of a command, an audit log or the output.
 *
 * A `sessions` script prints ID|CLIENT|STATE|SECONDS|SESSIONS BLOCKED. A `holder` script describes the session `$1` in
 * lines of KEY=VALUE, with the value in hexadecimal. It reads the session's statement only if `$2` is `true`.
 */

/** Prints the first of the named variables that is set, or the file that its `_FILE` variant names. */
const setting = `setting() {
  for name; do
    [ -n "$name" ] || continue
    eval "value=\\$$name file=\\$\${name}_FILE"
    [ -z "$value" ] && [ -r "$file" ] && value=$(cat "$file")
    [ -n "$value" ] && { printf '%s\\n' "$value"; return; }
  done; return 1
}`;

/** In Bitnami's image, the named user is no superuser, and `postgres` has a password of its own. */
const psql = `${setting}
if password=$(setting POSTGRES_POSTGRES_PASSWORD POSTGRESQL_POSTGRES_PASSWORD); then PGUSER=postgres PGPASSWORD=$password
else
  PGUSER=$(setting POSTGRES_USER PGUSER POSTGRESQL_USERNAME POSTGRESQL_USER || echo postgres)
  PGPASSWORD=$(setting PGPASSWORD POSTGRES_PASSWORD POSTGRESQL_PASSWORD)
fi
export PGUSER PGPASSWORD PGCONNECT_TIMEOUT=3 PGOPTIONS='-c default_transaction_read_only=on'
ask() { PGDATABASE=$1 psql -XqwAt -c "set statement_timeout = '4s'" -c "$2" \${3:+-c "$3"}; }`;

export const postgresqlScripts = {
  // Sessions queue behind the first one that waits for a row, so the chain is followed. A prepared transaction has id 0.
  sessions: `${psql}
ask postgres "with recursive s as (select *, case when wait_event_type = 'Lock' then pg_blocking_pids(pid) end as blockers
  from pg_stat_activity where datname is not null and pg_has_role('pg_read_all_stats', 'usage')),
edge as (select unnest(blockers) as holder, pid from s),
chain as (select * from edge where holder not in (select pid from edge)
  union select chain.holder, edge.pid from chain join edge on edge.holder = chain.pid)
select pid, host(client_addr), case when blockers is null then state else 'waiting for a lock' end,
  coalesce(extract(epoch from clock_timestamp() - coalesce(xact_start, state_change))::int, 0),
  (select count(*) from chain where holder = s.pid) from s
union all select 0, null, 'prepared transaction', extract(epoch from clock_timestamp() - min(prepared))::int,
  (select count(*) from chain where holder = 0) from pg_prepared_xacts having count(*) > 0" \\
  "select 'the user ' || current_user || ' may not see other sessions; grant it pg_read_all_stats'
  where not pg_has_role('pg_read_all_stats', 'usage')"`,

  // Table names are known only inside their database. No session can read what another has changed with SET.
  holder: `${psql}
database=$(ask postgres "select datname from pg_stat_activity where pid = $1")
ask "\${database:-postgres}" "with h as (select * from pg_stat_activity where pid = $1),
w as (select * from pg_stat_activity where wait_event_type = 'Lock' and $1 = any(pg_blocking_pids(pid))),
l as (select l.*, relation::regclass::text as name from pg_locks l join pg_class c on c.oid = relation
  where relkind in ('r', 'p', 'm') and database = (select datid from h)),
wanted as (select * from l where pid in (select pid from w) and (not granted or locktype = 'tuple'))
select key || '=' || encode(convert_to(left(value, 2000), 'UTF8'), 'hex') from (values
  ('locked', coalesce(
    (select string_agg(distinct case locktype when 'tuple' then 'rows of ' else '' end || 'table ' || name, ', ') from wanted),
    (select 'an advisory lock' from w where wait_event = 'advisory' limit 1),
    (select string_agg(distinct 'rows of table ' || name, ', ') from l where pid = $1 and mode like 'Row%'
      and relation in (select relation from l where pid in (select pid from w))))),
  ('waited', (select extract(epoch from clock_timestamp() - min(query_start))::int::text from w)),
  ('statement', (select query from h where $2)),
  ('waiting', (select query from w where $2 order by query_start limit 1)),
  ('session', (select concat_ws(', ', 'user ' || usename, 'database ' || datname,
    'application ' || nullif(application_name, '')) from h)),
  ('settings', (select string_agg(name || '=' || coalesce((select split_part(c, '=', 2)
      from pg_db_role_setting, unnest(setconfig) c, h
      where setrole in (0, usesysid) and setdatabase in (0, datid) and split_part(c, '=', 1) = p.name
      order by setrole = 0, setdatabase = 0 limit 1), reset_val || case when reset_val = '0' then '' else coalesce(unit, '') end), ', ')
    from pg_settings p where name in ('idle_in_transaction_session_timeout', 'lock_timeout', 'statement_timeout',
      'transaction_timeout', 'default_transaction_isolation')))
) d(key, value) where value is not null"`,
};

/** MariaDB and MySQL 8 list locks in different tables, so some of the statements fail. */
const mysql = (statements: string) => `${setting}
MYSQL_PWD=$(setting MARIADB_ROOT_PASSWORD MYSQL_ROOT_PASSWORD); export MYSQL_PWD
timeout 8 "$(command -v mariadb || echo mysql)" -uroot -N --force <<SQL
${statements}
SQL`;

const mysqlSessions = (blocked: string) =>
  `select concat_ws('|', p.id, p.host, concat_ws(' ', p.command, nullif(p.state, '')),
  coalesce(timestampdiff(second, x.trx_started, now()), p.time), if(x.trx_state = 'LOCK WAIT', 0, ${blocked}))
  from information_schema.processlist p left join information_schema.innodb_trx x on x.trx_mysql_thread_id = p.id;`;

const mysqlFact = (key: string, value: string, joined = '') =>
  `select concat('${key}=', hex(left(${value}, 2000))) from information_schema.innodb_trx x ${joined}
  where x.trx_mysql_thread_id = $1;`;
const mariadbWaits = 'join information_schema.innodb_lock_waits on blocking_trx_id = x.trx_id';
const mysqlWaits = 'join performance_schema.data_lock_waits on blocking_engine_transaction_id = x.trx_id';

export const mysqlScripts = {
  sessions:
    mysql(`${mysqlSessions('(select count(*) from information_schema.innodb_lock_waits where blocking_trx_id = x.trx_id)')}
${mysqlSessions('(select count(*) from performance_schema.data_lock_waits where blocking_engine_transaction_id = x.trx_id)')}`),
  holder: mysql(
    [
      mysqlFact(
        'locked',
        "group_concat(distinct 'rows of table ', lock_table separator ', ')",
        `${mariadbWaits} join information_schema.innodb_locks on lock_id = blocking_lock_id`,
      ),
      mysqlFact(
        'locked',
        "group_concat(distinct 'rows of table ', object_schema, '.', object_name separator ', ')",
        `${mysqlWaits} join performance_schema.data_locks on engine_lock_id = blocking_engine_lock_id`,
      ),
      mysqlFact('statement', 'if($2, x.trx_query, null)'),
      mysqlFact(
        'statement',
        'if($2, sql_text, null)',
        `join performance_schema.threads on processlist_id = x.trx_mysql_thread_id
        join performance_schema.events_statements_current using (thread_id)`,
      ),
      ...[
        `${mariadbWaits} join information_schema.innodb_trx w on w.trx_id = requesting_trx_id`,
        `${mysqlWaits} join information_schema.innodb_trx w on w.trx_id = requesting_engine_transaction_id`,
      ].flatMap((waiters) => [
        mysqlFact('waiting', 'if($2, min(w.trx_query), null)', waiters),
        mysqlFact('waited', 'timestampdiff(second, min(w.trx_wait_started), now())', waiters),
      ]),
      mysqlFact(
        'session',
        "concat_ws(', ', concat('user ', p.user), concat('database ', p.db), lower(x.trx_isolation_level))",
        'join information_schema.processlist p on p.id = x.trx_mysql_thread_id',
      ),
      mysqlFact(
        'settings',
        "concat('innodb_lock_wait_timeout=', @@global.innodb_lock_wait_timeout, 's, wait_timeout=', @@global.wait_timeout, 's')",
      ),
    ].join('\n'),
  ),
};

/**
 * Tries each password that the container holds: in its variables, after `--requirepass`, and in the server's
 * configuration file. Redis overwrites its arguments in /proc, so the engine passes them in `HOMEOSTAT_ARGUMENTS`. The
 * clients are summed inside, as COUNT client CLIENT FLAGS COMMAND, since there may be tens of thousands.
 */
export const redisScript = String.raw`${setting}
words() {
  printf '%s\n' "$HOMEOSTAT_ARGUMENTS"
  for file in /proc/[0-9]*/cmdline; do grep -qs HOMEOSTAT_ARGUMENTS "$file" || tr '\0' '\n' <"$file"; done 2>/dev/null
}
unquoted() { sed -E 's/^"([^"]*)".*/\1/;t
s/^'"'([^']*)'"'.*/\1/;t
s/^(\$\([^)]*\)|[^ ]*).*/\1/'; }
passwords() {
  setting REDIS_PASSWORD VALKEY_PASSWORD REDISCLI_AUTH
  words | sed -n '/^--requirepass$/{n;p;}'
  { words; setting REDIS_ARGS REDIS_EXTRA_FLAGS VALKEY_EXTRA_FLAGS; } | sed -nE 's/.*--requirepass +//p' | unquoted |
    while IFS= read -r word; do case $word in
      '$(cat '*) cat "$(echo "$word" | sed 's/^......//; s/).*//')"; echo;;
      '$'*) setting "$(echo "$word" | sed -nE 's/^[$][{]?([A-Za-z_][A-Za-z0-9_]*).*/\1/p')";;
      *) printf '%s\n' "$word";;
    esac; done
  for file in $(words | tr ' ' '\n' | grep '^/.*\.conf$') /usr/local/etc/redis/redis.conf /etc/redis/redis.conf; do
    sed -nE 's/^ *requirepass +//p' "$file" | unquoted
  done
  for variable in $(env | sed -nE 's/^([A-Z_]*(PASSWORD|PASS))(_FILE)?=.*/\1/p'); do setting "$variable"; done
}
port=$(words | sed -nE 's/^[^ ]*(redis|valkey)-server [^ ]*:([1-9][0-9]*).*/\2/p' | head -n 1)
ask() { timeout 4 "$(command -v valkey-cli || echo redis-cli)" -p "$(setting port || echo 6379)" "$@" </dev/null 2>&1; }
{ passwords 2>/dev/null | grep . | uniq | head -n 5; echo; } | {
  while IFS= read -r password; do
    unset REDISCLI_AUTH; [ -z "$password" ] || export REDISCLI_AUTH="$password"
    ask ping | grep -qE 'NOAUTH|WRONGPASS' || break
  done
  ask client list
} | sed -E 's/^id=[0-9]+ addr=([^ ]*):[0-9]+ .* flags=([^ ]*) .* cmd=([^ ]*).*/client \1 \2 \3/' | sort | uniq -c`;
