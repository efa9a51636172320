# 19:60: cluster.workloads[0].memoryBase: 600MiB reaches the memoryLimit of 512MiB, so the instance would be OOM-killed immediately
# 20:45: cluster.workloads[1].replicas: only 2 of 400 instances of worker fit on the nodes
# 20:80: cluster.workloads[1].dependsOn[0]: worker cannot depend on itself
# 22:13: cluster.workloads[3].id: workloads[1] is also named worker
# 24:46: cluster.replicaGroups[0].members[2]: broker-1 is a member already
# 24:65: cluster.replicaGroups[0].quorum: 4 of 3 members
# 24:79: cluster.replicaGroups[0].minInSync: 5 of 3 members
# 25:36: cluster.replicaGroups[1].members[1]: worker-1 is a worker
# 27:36: cluster.jobs[0].workload: door is a gateway and runs no jobs
# 29:41: faults[0].target: no messages arrive in orders, so load-surge has no effect
version: 1
name: does-not-add-up
duration: 10m
cluster:
  sites: [ { id: core, kind: core } ]
  zones: [ { id: zone-a, site: core } ]
  nodes: [ { id: node-1, zone: zone-a } ]
  workloads:
    - { id: broker, role: broker, replicas: 2, memoryBase: 600MiB }
    - { id: worker, role: worker, replicas: 400, consumes: orders, dependsOn: [worker] }
    - { id: door, role: gateway, produces: orders }
    - { id: worker, role: worker }
  replicaGroups:
    - { id: a, members: [broker-1, broker-2, broker-1], quorum: 4, minInSync: 5 }
    - { id: b, members: [broker-1, worker-1] }
  queues: [ { id: orders, messagesPerS: 0, replicaGroup: a } ]
  jobs: [ { id: nightly, workload: door, starts: 1m, stages: [ { tasks: 1, task: 5s } ] } ]
faults:
  - { at: 1m, kind: load-surge, target: orders }
