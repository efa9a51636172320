/*
 * What decides the role of well-known programs that no profile describes. Each pattern matches the base name of an image or
 * executable. A profile's `holdsData` and `runsOnceWith` say the same of any other program.
 */

export const knownPrograms = {
  stores:
    /^(mongo(d|s|db)?|mariadbd?|sqlservr|cassandra|scylla|cockroach|clickhouse|couchdb|neo4j|influx(d|db)|elasticsearch|opensearch|solr|meilisearch|typesense|qdrant|weaviate|aerospike|etcd|consul|vault|(cp-)?(kafka|zookeeper)|redpanda|nats|minio|pgbouncer|memcached|valkey|keydb|dragonfly)(-server)?$/,
  proxies: /^(nginx|haproxy|traefik|caddy|envoy)$/,
  /** They compute each answer from its request alone. */
  converters: /^(tika|gotenberg|imgproxy|imaginary|thumbor|kroki|plantuml|languagetool)(-server)?$/,
  /** Their replicas take locks in a database, so their schedulers may run several times. */
  replicatedSchedulers: /^airflow$/,
  /** Their workers also start the periodic jobs, unless each is given its queues. */
  schedulingWorkers: /^sidekiq$/,
};

/** The words with which a name, a command or a queue says what a process does. */
export const roleWords = {
  scheduler: /^(\w*scheduler|schedule|\w*cron(d|tab|jobs?)?|supercronic|(celery)?beat|clock(work)?|singleton)$/,
  worker: /(worker|consumer)s?$/,
  server: /^(api|web|webapp|webserver|www|frontend)$/,
};

export const wordsIn = (text: string): string[] => text.toLowerCase().match(/[a-z]+/g) ?? [];
