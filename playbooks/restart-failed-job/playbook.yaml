version: 1
playbook: restart-failed-job
summary: Restart a failed job from its last completed stage

params:
  job: { type: job, from: cause }

trigger:
  causes: [job-failed]
  cooldown: 10m
  backOff: 2m

diagnose:
  require: 1
  of:
    - job.state(target) == "failed"

checks:
  - job.state(target) == "failed"
  - job.attempts(target) < 3.0               # a job that has failed three times needs an operator
  - job.repeatable(target)
  - job.outOfMemoryAt(target) == 0.0         # it would run out of memory again
  - "!entity.held(target)"

steps:
  - id: restart
    each: job
    action: job.restart
    timeout: 60s

verify:
  after: 60s
  within: 5m
  expect:
    - job.state(target) == "running" || job.state(target) == "succeeded"

undo: { reason: "the job had already failed, so restarting it needs no undo" }
drill: { scenario: drill.yaml }
