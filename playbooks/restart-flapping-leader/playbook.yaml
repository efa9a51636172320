version: 1
playbook: restart-flapping-leader
summary: Restart the member whose leadership is flapping

params:
  flapping: { type: instance, from: members, maxItems: 10 }

trigger:
  causes: [leader-flapping]
  minConfidence: 70%
  cooldown: 15m

checks:
  - instance.keepsLosingLead(target)
  - instance.ready(target)
  - group.spare(target) >= 1.0
  - "!instance.leads(target)"     # under load its followers may lack its last entries, so stopping it breaks the quorum
  - "!entity.held(target)"

steps:
  - id: restart
    each: flapping
    action: instance.restart
    params: { graceMs: 5000 }
    timeout: 90s

verify:
  after: 10s
  within: 3m
  expect:
    - instance.ready(target)
    - group.writable(target)

undo: { reason: "the group has another leader during the restart, and the member catches up afterwards" }
drill: { scenario: drill.yaml }
