version: 1
playbook: add-second-instance
summary: Add an instance elsewhere when all instances of a workload are on failing nodes

params:
  alone: { type: workload, from: alone-there, maxItems: 3 }
  more: { type: number, value: workload.desired(target.workload) + 1.0, min: 2, max: 4 }

trigger:
  causes: [slow-node, disk-errors, cooling-failure]
  cooldown: 10m
  backOff: 30s

diagnose:                        # only while it is still failing: a node that has recovered is left alone
  require: 1
  of:
    - node.shows(target, "peer-outlier")
    - node.shows(target, "level-high")

checks:
  - workload.ready(target.workload) >= 1.0
  - workload.ready(target.workload) <= workload.desired(target.workload)
  - "!entity.held(target)"

steps:
  - id: add
    each: alone
    action: workload.scale
    params: { to: $more }
    timeout: 2m

verify:
  after: 5s
  within: 2m
  expect:
    - workload.ready(target.workload) >= workload.desired(target.workload)

undo: { action: inverse }
