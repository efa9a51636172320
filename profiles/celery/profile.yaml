version: 1
description: Celery with celery-exporter, or workers that export the same names
queues: { depth: [celery_queue_length], labels: [queue_name] }
recognize:
  commands: [celery]
  metrics: [celery_worker_up]
concurrency:
  - { settings: [--autoscale, --concurrency, -c, CELERY_WORKER_CONCURRENCY], default: cores }
exporter: { name: celery-exporter or Flower, shows: 'finished, failed and running tasks' }
embedded: true
# Each scheduler sends every periodic task.
runsOnceWith: [beat, -B, --beat]
up: celery_worker_up
workerLabel: hostname
queueLabel: queue_name
metrics:
  - { name: work.completed, from: celery_task_succeeded_total }
  - { name: work.errors, from: celery_task_failed_total }
  - { name: work.duration, from: celery_task_runtime_sum, per: celery_task_runtime_count, times: 1000 }
  - { name: work.duration, from: celery_task_runtime_seconds_sum, per: celery_task_runtime_seconds_count, times: 1000 }
  - { name: work.duration, from: celery_task_duration_seconds_sum, per: celery_task_duration_seconds_count, times: 1000 }
  - { name: work.active, from: celery_worker_tasks_active }
# Sources: "Troubleshooting" in the Celery FAQ, and the source of Celery 5.7.
conditions:
  - id: celery-task-unregistered
    title: '* discards tasks that it does not know'
    logs: ['Received unregistered task of type']
    helps: [rollback]
    futile: [memory]
    next: Deploy the same version to producers and workers, and check the imports of the workers. Discarded tasks must be sent again.
  - id: celery-message-refused
    title: '* cannot decode its messages'
    logs:
      - 'Refusing to deserialize (untrusted|disabled) content'
      - 'Can.t decode message body'
      - 'Received and deleted unknown message'
    helps: [rollback]
    futile: [restart, memory]
    next: Make task_serializer of the producers agree with accept_content of the workers.
  - id: celery-worker-lost
    title: 'Worker processes of * are killed'
    logs: ['Worker exited prematurely: signal 9']
    helps: [rollback, memory]
    next: This is usually the memory limit. Raise it, or run fewer processes.
  - id: celery-time-limit
    title: 'Tasks of * exceed their time limit'
    logs: ['(Hard|Soft) time limit \(\S+\) exceeded']
    role: explanation
    helps: [rollback]
    next: Find the call that hangs, and give it a timeout of its own.
  - id: celery-result-store-lost
    title: '* keeps using a closed connection'
    logs: ['Retry limit exceeded while trying to reconnect to the Celery']
    role: symptom
    helps: [restart]
    next: Restart the client. Make it reconnect, and retire connections before the server times them out.
  - id: celery-worker-start-slow
    title: 'Worker processes of * start too slowly'
    logs: ['Timed out waiting for UP message']
    helps: [rollback]
    next: Shorten the handlers of worker_process_init, or raise worker_proc_alive_timeout.
tests:
  - { name: a healthy log, logs: [recorded/healthy.log], causes: [] }
  - { name: task-unregistered in its log, logs: [recorded/task-unregistered.log], causes: [celery-task-unregistered] }
  - { name: message-refused in its log, logs: [recorded/message-refused.log], causes: [celery-message-refused] }
  - { name: worker-lost in its log, logs: [recorded/worker-lost.log], causes: [celery-worker-lost] }
  - { name: time-limit in its log, logs: [recorded/time-limit.log], causes: [celery-time-limit] }
