version: 1
playbook: repeat-with-more-memory
summary: Rerun an application with twice the memory after its executors ran out of it

params:
  job: { type: job, from: cause }
  doubled: { type: number, value: job.outOfMemoryAt(target) * 2.0, min: 1, max: 274877906944 }   # 256 GiB

trigger:
  causes: [job-failed]
  engine: spark
  cooldown: 5m
  backOff: 1m

checks:
  - job.state(target) == "failed"
  - job.repeatable(target)
  - job.attempts(target) < 3.0
  - '!entity.held(target)'

steps:
  - id: enlarge
    each: job
    action: job.enlarge
    params: { memoryBytes: $doubled }
    timeout: 60s

verify:
  after: 60s
  within: 5m
  expect:
    - job.state(target) == "running" || job.state(target) == "succeeded"
    - job.outOfMemoryAt(target) == 0.0

undo: { reason: "the application had already failed, so rerunning it needs no undo" }
