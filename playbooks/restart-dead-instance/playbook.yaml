version: 1
playbook: restart-dead-instance
summary: Restart an instance whose process has exited

params:
  dead: { type: instance, from: down-together, maxItems: 10 }

trigger:
  causes: [instance-crash, memory-leak]   # a leak ends in an OOM kill
  roles: [worker, gateway, broker, coordinator, storage]
  cooldown: 10m

diagnose:
  require: 1
  of:
    - instance.state(target) == "stopped"

checks:
  - instance.state(target) == "stopped"
  - node.ready(target)
  - "!entity.held(target)"

steps:
  - id: restart
    each: dead
    action: instance.restart
    params: { graceMs: 0 }
    timeout: 60s

verify:
  after: 5s
  within: 2m
  expect:
    - instance.ready(target)
    - group.writable(target)              # a restarted broker only helps once its group has a quorum

undo: { reason: "the process was already down, so starting it needs no undo" }
drill: { scenario: drill.yaml }
tests:
  - { name: one worker is dead, fixture: dead.jsonl, expect: { plan: [ { action: instance.restart, target: worker-3 } ] } }
  - { name: an operator stopped it gracefully, fixture: stopped-by-a-person.jsonl, expect: abstain }
  - { name: it was stopped gracefully by an unknown actor, fixture: stopped-by-nobody-known.jsonl, expect: { plan: [ { action: instance.restart, target: worker-3 } ] } }
