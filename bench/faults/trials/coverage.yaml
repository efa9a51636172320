# Whether the grants of autonomous@1 cover the cure of each recorded fault. Model-labelled from the wording of the grants
# and the fault alone, before the preset was written. A doubtful case counts as covered: Airflow's shared folders are not
# taken for data volumes, nor rspamd for a store. Of two overlapping faults, both cures must be covered.
covered:
  airflow/01-hung-scheduler: "restart: it is stopped, and fails its check"
  airflow/02-task-memory: "add memory: tasks are killed at the limit, and fit in twice as much"
  airflow/03-stuck-pool: "restart: its pool is stopped while work waits"
  airflow/08-bad-image-airflow-scheduler: "undo: it crashes right after a release"
  airflow/12-spoil-setting-airflow-worker: "undo: its tasks fail right after a new setting"
  airflow/14-freeze-airflow-worker: "restart: it is stopped while work waits"
  airflow/15-cut-link-airflow-worker: "restart: it blocks while work waits, and the broker is well"
  mail/01-hung-milter: "restart: its proxy is stopped while mail waits"
  mail/07-surge-rspamd: "add replicas: demand rose, and it is at its CPU limit"
  object-store/04-unsigned-reads: "undo: reads fail right after a new setting; the filer has no volume"
  object-store/08-spoil-setting-filer: "undo: it is unready right after a new setting; the filer has no volume"
  parcels/01-consumers-cancelled: "restart: it idles while work waits"
  parcels/04-queue-arguments: "undo: its work stops right after a release"
  parcels/06-freeze-worker: "restart: it is stopped, and fails its check"
  parcels/07-surge-worker: "add replicas: demand rose, and the workers are full"
  parcels/12-spoil-setting-worker: "undo: its jobs fail right after a new setting"
  task-queue/02-idle-workers: "restart: it idles while work waits"
  task-queue/07-cut-link-worker: "restart: it blocks while work waits, and the database is well"
  task-queue/09-freeze-api: "restart: it is stopped, and fails its check"
  task-queue/13-surge-worker: "add replicas: demand rose, and twice the workers just meet it"
  task-queue/14-spoil-setting-api: "undo: requests fail right after a new setting"
# These stacks were labelled after the draw and with the preset in view, so they take no part in the draw.
coveredLater:
  gearman/02-tag-values: "undo: its jobs fail right after a release"
  gearman/04-field-type: "undo: jobs fail right after a release"
  gearman/08-spoil-setting-writer: "undo: its jobs fail right after a new setting"
  gearman/09-freeze-writer: "restart: it is stopped while work waits"
  gearman/11-cut-link-writer: "restart and undo: one worker blocks, and the other fails after a new setting"
  mosquitto/03-dead-listener: "restart: it idles while work waits"
  mosquitto/12-surge-decoder: "add replicas: demand rose, and the workers are full"
  mosquitto/13-spoil-setting-writer: "undo: its work stops right after a new setting"
  mosquitto/15-cut-link-writer: "restart: it blocks while work waits, and the broker is well"
uncovered:
  airflow/04-read-only-broker: restarts a data store
  airflow/05-wrong-key: its second fault is in a file of the host
  airflow/06-delete-object-redis: a person's deletion
  airflow/09-spoil-file-airflow-worker: edits a file of the host
  airflow/10-tighten-limit-postgres: changes a data store's limit
  gearman/01-unread-queue: changes a data store's limit
  gearman/03-timed-out-jobs: restarts a data store
  gearman/05-open-connections: restarts a data store
  gearman/13-delete-object-writer: a person's deletion
  gearman/16-fill-disk-influxdb: deletes data
  mail/02-abandoned-sessions: restarts a service that has a data volume, and still logs
  mail/03-spool-owner: changes the owner of files
  mail/04-wrong-protocol: an undo on Postfix, whose spool is a writable data volume
  mail/05-freeze-postgres: restarts a data store
  mail/06-cut-link-postfix: restarts a service that has a data volume, and still accepts mail
  mail/08-spoil-setting-postfix: an undo on Postfix, whose spool is a writable data volume
  mail/09-delete-object-dovecot: a person's deletion
  mail/11-spoil-file-dovecot: edits a file of the host
  mail/13-fill-disk-dovecot: deletes data
  mail/14-bad-image-postgres: changes a data store's version
  mosquitto/01-retained-profiles: changes a data store's limit
  mosquitto/02-tag-values: needs a new setting on a data store
  mosquitto/04-absent-subscriber: needs the broker's own command
  mosquitto/05-field-type: its second fault is a person's deletion
  mosquitto/08-delete-object-writer: a person's deletion
  mosquitto/10-spoil-file-influxdb: an undo on a data store
  object-store/01-stale-key: restarts a data store
  object-store/02-no-free-volumes: needs a new setting on a data store
  object-store/03-no-descriptors: restarts a service that still logs
  object-store/05-tighten-limit-volume: changes a data store's limit
  object-store/06-freeze-redis: restarts a data store
  object-store/09-bad-image-volume: changes a data store's version
  object-store/11-cut-link-filer: restarts a service that passes its check and still works in part
  object-store/15-cut-link-volume: restarts a data store
  object-store/18-freeze-volume: restarts a data store
  object-store/26-cut-link-filer: restarts a service that still answers and logs
  parcels/02-connection-leak: restarts a service that still answers, while its database is full
  parcels/03-memory-alarm: needs the broker's own command
  parcels/05-delete-object-mariadb: a person's deletion
  parcels/08-bad-image-rabbitmq: changes a data store's version
  parcels/09-spoil-file-rabbitmq: an undo on a data store
  parcels/11-cut-link-worker: its second fault needs an undo on a data store
  parcels/16-cut-link-api: restarts a service that still answers and logs
  task-queue/01-stale-upstream: restarts a proxy that still answers and logs
  task-queue/03-table-lock: ends a database session
  task-queue/04-broker-full: needs the broker's own command
  task-queue/05-tighten-limit-db: changes a data store's limit
  task-queue/08-bad-image-db: changes a data store's version
  task-queue/11-delete-object-redis: a person's deletion
  task-queue/12-spoil-file-db: edits a file of the host
