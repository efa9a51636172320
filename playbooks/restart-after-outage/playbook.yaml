version: 1
playbook: restart-after-outage
summary: Start the instances that went down with their node, once the node is back

params:
  dead: { type: instance, from: stopped-there, maxItems: 10 }

trigger:
  causes: [node-crash, zone-loss]
  cooldown: 10m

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
    - group.writable(target)

undo: { reason: "the process was already down, so starting it needs no undo" }
drill: { scenario: drill.yaml }
