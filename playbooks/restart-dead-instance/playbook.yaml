version: 1
playbook: restart-dead-instance
summary: Restart an instance whose process has exited

params:
  dead: { type: instance, from: down-together, maxItems: 10 }

trigger:
  causes: [instance-crash, memory-leak]   # killed at its memory limit, it is just as dead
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
    - group.writable(target)              # one broker of three helps nobody before its group has a quorum

undo: { reason: "the process was down before; starting it again takes nothing away" }
drill: { scenario: drill.yaml }
tests:
  - { name: one worker is dead, fixture: dead.jsonl, expect: { plan: [ { action: instance.restart, target: worker-3 } ] } }
  - { name: a person stopped it politely, fixture: stopped-by-a-person.jsonl, expect: abstain }
  - { name: it was stopped politely and nobody says by whom, fixture: stopped-by-nobody-known.jsonl, expect: { plan: [ { action: instance.restart, target: worker-3 } ] } }
