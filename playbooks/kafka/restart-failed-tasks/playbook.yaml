version: 1
playbook: restart-failed-tasks
summary: Restart the failed tasks of a connector, once

params:
  connector: { type: job, from: cause }

trigger:
  causes: [connector-failed, connector-task-failed]
  engine: kafka
  cooldown: 10m
  backOff: 1m

diagnose:
  require: 1
  of:
    # The count of attempts starts over once the connector has run for 30 min.
    - job.repeatable(target) && job.attempts(target) < 2.0

checks:
  - job.state(target) == "failed"
  - job.repeatable(target)
  - job.attempts(target) < 2.0
  - '!entity.held(target)'

steps:
  - id: restart
    each: connector
    action: job.restart-tasks
    timeout: 2m

verify:
  after: 30s     # a task is RUNNING for a moment before it fails again
  within: 2m
  expect:
    - job.state(target) == "running"

undo: { reason: "a failed task does no work, and a restarted one resumes from its committed offsets" }
