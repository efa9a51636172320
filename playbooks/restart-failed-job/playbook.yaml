version: 1
playbook: restart-failed-job
summary: Start a failed job again from its last finished stage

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
  - job.attempts(target) < 3.0               # what fails three times fails for a reason that only a person can mend
  - job.repeatable(target)
  - job.outOfMemoryAt(target) == 0.0         # with the same memory it would end the same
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

undo: { reason: "a job that has failed does nothing; starting it again takes nothing away" }
drill: { scenario: drill.yaml }
