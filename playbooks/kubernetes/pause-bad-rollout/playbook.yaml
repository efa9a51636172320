version: 1
playbook: pause-bad-rollout
summary: Pause a failing rollout that must not be rolled back

params:
  workload: { type: workload, from: workload }

trigger:
  causes: [bad-deploy]
  roles: [worker, gateway]
  engine: kubernetes
  cooldown: 1h
  backOff: 1m

checks:
  - workload.rollout(target.workload) == "rolling" || workload.rollout(target.workload) == "stuck"
  - "!workload.canRollback(target.workload)"
  - workload.ready(target.workload) >= 1.0    # otherwise no old pod is left to protect
  - "!entity.held(target)"

steps:
  - id: pause
    each: workload
    action: workload.pause-rollout
    timeout: 30s

verify:
  after: 5s
  within: 1m
  expect:
    - workload.rollout(target.workload) == "paused"

undo: { action: inverse }
