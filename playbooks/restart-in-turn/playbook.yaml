version: 1
playbook: restart-in-turn
summary: Restart the next member of a workload, while all replicas are in sync

params:
  member: { type: instance, from: oldest }

trigger:
  causes: [planned-restart]
  cooldown: 30m

checks:
  - instance.dueForRestart(target)
  - group.whole(target)
  - workload.inSync(target.workload)      # the previous member too, whichever group it is in
  - workload.healthyShare(target.workload) >= 1.0
  - '!entity.held(target)'

steps:
  - id: restart
    each: member
    action: instance.restart
    params: { graceMs: 300000 }
    timeout: 6m

verify:
  after: 10s
  within: 30m
  expect:
    - instance.ready(target)
    - group.whole(target)

undo: { reason: "the member runs the same version after the restart" }
