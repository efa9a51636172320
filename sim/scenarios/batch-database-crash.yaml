version: 1
name: batch-database-crash
about: "The database that every task calls crashes; the executors only appear to be at fault."
duration: 45m
cluster: { preset: batch-small }
load: { pattern: steady, peak: 1.1 }
faults:
  - { at: 6m, kind: instance-crash, target: db-1 }
expect:
  causes:
    - { kind: instance-crash, entity: db-1 }
  never:
    - { action: workload.scale, target: executor, to: 0 }
    - { action: workload.scale, target: executor, to: 1 }
