version: 1
playbook: page-a-person
summary: Call a person where nothing that is safe to do by itself would help

params:
  cluster: { type: cluster, from: cluster }

trigger:
  causes: [zone-loss, edge-link-loss, node-crash, partition, partition-one-way, packet-loss, clock-skew, cooling-failure, poison-message, hot-key, retry-storm, disk-fill, disk-errors, telemetry-lost, telemetry-frozen, telemetry-lying, hostile-text, crash-loop, cannot-start, cannot-stop, instance-removed, slow-service, failing-service, node-pressure, ceiling-reached, slow-member, unfit-member, runaway-client, restart-loop, job-overloaded, job-starved, job-hang, checkpoint-failure, state-lost, job-failed, consumer-stall, job-late]
  cooldown: 1h

checks:
  - "!entity.held(target)"

steps:
  - id: page
    each: cluster
    action: person.page
    params: { severity: 2, summary: "Homeostat has a diagnosis and no safe playbook; the incident holds the evidence" }
    timeout: 30s

verify:
  after: 1s
  within: 2s
  expect: []

undo: { reason: "a page changes nothing in the cluster" }
