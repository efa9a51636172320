version: 1
name: no-slots-left
about: "Both TaskManagers are killed; the job must resume from its checkpoint."
duration: 16m
cluster: { preset: flink-small }
load: { pattern: steady }
faults:
  - { at: 3m, kind: instance-crash, target: taskmanager-1 }
  - { at: 3m, kind: instance-crash, target: taskmanager-2 }
expect:
  causes:
    - { kind: instance-crash, entity: taskmanager-1 }
    - { kind: instance-crash, entity: taskmanager-2 }
