version: 1
playbook: restart-hung-instance
summary: Restart a hung instance

params:
  hung: { type: instance, from: ill-together, maxItems: 10 }

trigger:
  causes: [instance-hang]
  roles: [worker, gateway, broker, coordinator, storage]
  cooldown: 15m

diagnose:
  require: 1
  of:
    - signal.raised(target, "hung")
    - signal.raised(target, "paused")
    - signal.raised(target, "unheard")
    - signal.raised(target, "not-ready")

checks:
  # Checks the current state: an instance that passes its health check again needs no restart.
  - instance.state(target) == "paused" || !instance.ready(target) || !instance.answers(target)
  - instance.state(target) != "stopped"
  - node.ready(target)
  - "!entity.held(target)"

steps:
  - id: restart
    each: hung
    action: instance.restart
    params: { graceMs: 2000 }
    timeout: 90s

verify:
  after: 10s
  within: 3m
  expect:
    - instance.ready(target)
    - "!signal.raised(target, \"hung\")"

undo: { reason: "the process was hung; the queue redelivers its unacknowledged messages" }
drill: { scenario: drill.yaml }
