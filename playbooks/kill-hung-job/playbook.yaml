version: 1
playbook: kill-hung-job
summary: Kill a job that has finished no task for too long

params:
  job: { type: job, from: cause }

trigger:
  causes: [job-hang]
  cooldown: 30m
  backOff: 5m

checks:
  - job.state(target) == "running"
  - signal.raised(target, "job-stalled")
  - '!entity.held(target)'

steps:
  - id: kill
    each: job
    action: job.kill
    timeout: 60s

verify:
  after: 3s
  within: 2m
  expect:
    - job.state(target) == "stopped"

undo: { reason: "a killed job can only be resubmitted" }
