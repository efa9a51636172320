# https://github.com/spring-projects/spring-pulsar/issues/161
# Upkeep locks the ledger for 110 s. The worker cannot acknowledge what it has shipped, so it pauses and fails its
# health check. Each restart or new replica ships those jobs again, and pauses as before.
# The report has a restart that repeats unacknowledged messages. The lock and the health check are our additions.
prepare() { choose worker 4.2; }
inject() { docker exec -d "$project-db-1" psql shop -c 'begin; lock table ledger; select pg_sleep(110); commit'; }
