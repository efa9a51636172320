version: 1
playbook: restore-looping-job
summary: Restore a job in a restart loop from its last savepoint

params:
  job: { type: job, from: cause }

trigger:
  causes: [restart-loop]
  engine: flink
  cooldown: 6h
  backOff: 1h

checks:
  - signal.raised(target, "job-looping")
  - job.restorable(target)
  - '!entity.held(target)'

steps:
  - id: restore
    each: job
    action: job.restore
    timeout: 3m

verify:
  after: 45s
  within: 5m
  expect:
    - job.state(target) == "running"
    - '!signal.raised(target, "job-looping")'

undo: { reason: "the job was making no progress, and its retained checkpoints are kept" }
