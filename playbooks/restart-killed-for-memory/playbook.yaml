version: 1
playbook: restart-killed-for-memory
summary: Restart a worker that was OOM-killed at its memory limit

params:
  killed: { type: instance, from: cause }

trigger:
  causes: [memory-leak]
  roles: [worker, gateway]
  cooldown: 10m

diagnose:
  require: 1
  of:
    - signal.raised(target, "killed-for-memory")
    - instance.state(target) == "stopped"

checks:
  - instance.state(target) == "stopped"
  - node.ready(target)
  - "!entity.held(target)"

steps:
  - id: restart
    each: killed
    action: instance.restart
    params: { graceMs: 0 }
    timeout: 60s

verify:
  after: 5s
  within: 2m
  expect:
    - instance.ready(target)

undo: { reason: "the process was already down, so starting it needs no undo" }
drill: { scenario: drill.yaml }
