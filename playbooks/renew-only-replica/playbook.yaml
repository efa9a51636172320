version: 1
playbook: renew-only-replica
summary: Start a second replica, restart the only one before its leak reaches the limit, then remove the second

params:
  workload: { type: workload, from: workload }
  leaking: { type: instance, from: cause }

trigger:
  causes: [memory-leak, resource-leak]
  roles: [worker, gateway]
  cooldown: 30m
  backOff: 1m

diagnose:
  require: 1
  of:
    - resource.runsOut(target, "leak") && workload.desired(target.workload) == 1.0 && !target.holdsData

checks:
  - instance.state(target) == "running"
  - node.ready(target)
  - "!entity.held(target)"

due:
  - resource.due(target, "leak")

steps:
  - id: surge
    each: workload
    action: workload.scale
    params: { to: 2 }
    timeout: 3m
    until:                       # load balancers and DNS need a moment to find it
      - workload.ready(target.workload) >= 2.0 && workload.readyForMs(target.workload) >= duration("10s")
  - id: restart
    each: leaking
    action: instance.restart
    params: { graceMs: 10000 }
    timeout: 2m

verify:
  after: 10s
  within: 5m
  expect:
    - instance.ready(target)
    - resource.relieved()
  afterwards: undo

undo: { action: inverse, reason: "a restart has no inverse; the second replica is removed" }
drill: { scenario: drill.yaml }
