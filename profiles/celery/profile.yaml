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
limits:
  # A child is replaced there.
  - resource: memory
    kind: ceiling
    settings: [--max-memory-per-child, CELERY_WORKER_MAX_MEMORY_PER_CHILD]
    times: 1024
    per: { settings: [--concurrency, -c, CELERY_WORKER_CONCURRENCY], default: cores }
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
commands:
  probes:
    - name: celery-task
      purpose: Sends a built-in task to the first queue of this worker, and waits for its result. Not for a queue in which tasks usually wait.
      creates: One task, and its result, which is removed. It needs a result backend.
      exec:
        - sh
        - -ec
        - >-
          flag() { tr '\0' ' ' </proc/1/cmdline | sed -nE "s/.*[ (]($1)[ =]([^ ,)]+).*/\2/p"; }; grep -aq worker /proc/1/cmdline; app=$(flag
          '-A|--app'); python3 -c 'import sys, socket; from celery.app.utils import find_app; app = find_app(sys.argv[1]); result =
          app.send_task("celery.accumulate", [1], queue=sys.argv[2] or None, expires=30); result.get(timeout=30); result.forget()'
          "${app:-$CELERY_APP}" "$(flag '-Q|--queues')"
      timeout: 45s
      every: 1m
      work: jobs
  inspections:
    - name: celery-workers
      purpose: Shows each worker that answers, with its queues and the tasks that it runs.
      exec:
        - sh
        - -ec
        - >-
          flag() { tr '\0' ' ' </proc/1/cmdline | sed -nE "s/.*[ (]($1)[ =]([^ ,)]+).*/\2/p"; }; grep -aq worker /proc/1/cmdline; app=$(flag
          '-A|--app'); python3 -c 'import sys, socket; from celery.app.utils import find_app; app = find_app(sys.argv[1]); ask =
          app.control.inspect(timeout=2); active = ask.active() or {}; [print(name, "consumes", [q["name"] for q in queues], "runs",
          [t["name"] for t in active.get(name, [])][:5]) for name, queues in sorted((ask.active_queues() or {}).items())]'
          "${app:-$CELERY_APP}"
      timeout: 30s
  repairs:
    - name: celery-consume-queue
      purpose: Lets this worker consume its first queue again, after that consumer was cancelled. Not if a person has paused it on purpose.
      exec:
        - sh
        - -ec
        - >-
          flag() { tr '\0' ' ' </proc/1/cmdline | sed -nE "s/.*[ (]($1)[ =]([^ ,)]+).*/\2/p"; }; grep -aq worker /proc/1/cmdline; app=$(flag
          '-A|--app'); python3 -c 'import sys, socket; from celery.app.utils import find_app; app = find_app(sys.argv[1]); own = [name for
          name in app.control.inspect(timeout=2).ping() or {} if name.endswith("@" + socket.gethostname())]; sys.exit(not (own and
          app.control.add_consumer(sys.argv[2] or app.conf.task_default_queue, destination=own, reply=True, timeout=5)))'
          "${app:-$CELERY_APP}" "$(flag '-Q|--queues')"
      advice: ask
      effects: [releases]
tests:
  - { name: a healthy log, logs: [recorded/healthy.log], causes: [] }
  - { name: task-unregistered in its log, logs: [recorded/task-unregistered.log], causes: [celery-task-unregistered] }
  - { name: message-refused in its log, logs: [recorded/message-refused.log], causes: [celery-message-refused] }
  - { name: worker-lost in its log, logs: [recorded/worker-lost.log], causes: [celery-worker-lost] }
  - { name: time-limit in its log, logs: [recorded/time-limit.log], causes: [celery-time-limit] }
