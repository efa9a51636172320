version: 1
playbook: move-waiting-application
summary: Move a pending application to a queue that has capacity

params:
  job: { type: job, from: cause }

trigger:
  causes: [job-starved]
  engine: hadoop
  cooldown: 30m
  backOff: 5m

checks:
  - job.state(target) == "pending"
  - '!entity.held(target)'

steps:
  - id: move
    each: job
    action: job.move
    timeout: 60s

verify:
  after: 10s
  within: 3m
  expect:
    - '!signal.raised(target, "job-waiting")'

undo: { action: inverse }
