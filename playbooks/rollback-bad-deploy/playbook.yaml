version: 1
playbook: rollback-bad-deploy
summary: Roll a workload back to the version before the one that broke it

params:
  workload: { type: workload, from: workload }

trigger:
  causes: [bad-deploy, config-error]
  cooldown: 1h
  backOff: 1m

diagnose:
  require: 1
  of:
    - signal.raised(target, "changed") && !service.impairedBeforeRollout(target.workload)
    - signal.raised(target, "rollout-stuck")

checks:
  - workload.rollout(target.workload) != "paused"
  - workload.canRollback(target.workload)
  - "!entity.held(target)"

steps:
  - id: rollback
    each: workload
    action: workload.rollback
    timeout: 20m

verify:
  after: 60s
  within: 10m
  expect:
    # A node that is down says nothing about the version.
    - workload.healthyShareOnLiveNodes(target.workload) >= 0.9
    - workload.rollout(target.workload) == "done"
    - service.healthy(target.workload)

undo: { action: inverse }
drill: { scenario: drill.yaml }
