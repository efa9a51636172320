inject() { docker exec -d "$project-db-1" psql shop -c 'begin; lock table orders; select pg_sleep(86400)'; }
again() { docker exec -d "$project-db-1" psql shop -c 'begin; lock table products, orders; select pg_sleep(7200)'; }
cure() { sql "select pg_terminate_backend(pid) from pg_stat_activity where wait_event = 'PgSleep'"; }
