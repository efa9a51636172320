# 6:11: duration: 0s must be greater than zero
# 12:63: cluster.jobs[0].every: 0s must be greater than zero
# 14:62: faults[0].lasts: 0s must be greater than zero
version: 1
name: no-time
duration: 0s
cluster:
  sites: [ { id: core, kind: core } ]
  zones: [ { id: zone-a, site: core } ]
  nodes: [ { id: node-1, zone: zone-a } ]
  workloads: [ { id: worker, role: worker } ]
  jobs: [ { id: nightly, workload: worker, starts: 0s, every: 0s, stages: [ { tasks: 1, task: 5s } ] } ]
faults:
  - { at: 0s, kind: instance-crash, target: worker-1, lasts: 0s }
