version: 1
playbook: mitigate-rollback
summary: Roll back a recent change upstream of an SLO at risk

params:
  workload: { type: workload, from: workload }

trigger:
  causes: [suspected-change]
  minConfidence: 0%
  cooldown: 1h
  backOff: 1m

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
  after: 30s
  within: 4m
  expect:
    # A version that is measurably faster stays, even while a second fault keeps the SLO down.
    - slo.recovering("$slo") || workload.costSinceRollout(target.workload) < 0.9
    - workload.rollout(target.workload) == "done"

undo: { action: inverse }
