version: 1
playbook: rescale-saturated-job
summary: Double the parallelism of a saturated job

params:
  job: { type: job, from: cause }
  wider:
    type: number
    value: >-
      2.0 * job.parallelism(target) < job.parallelismMax(target)
      ? 2.0 * job.parallelism(target)
      : job.parallelismMax(target)
    min: 2
    max: 1024

trigger:
  causes: [job-overloaded]
  engine: flink
  cooldown: 30m
  backOff: 10m

checks:
  - job.state(target) == "running"
  - job.parallelismMax(target) > job.parallelism(target)
  - '!signal.raised(target, "checkpoints-fail")'
  - '!entity.held(target)'

steps:
  - id: rescale
    each: job
    action: job.rescale
    params: { parallelism: $wider }
    timeout: 60s

verify:
  after: 90s
  within: 30m
  expect:
    - job.state(target) == "running"
    - '!signal.raised(target, "job-saturated")'

undo: { action: inverse }
