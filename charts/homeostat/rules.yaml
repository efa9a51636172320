# Default rules, used without `policy.rules`. Each mode includes those of the lower modes; `observe` evaluates all of them.
propose:
  - id: page
    effect: auto
    actions: [person.page]
    why: A page changes nothing in the cluster.
  - id: mend-stateless
    effect: auto
    actions: [instance.restart, workload.rollback, workload.restart, workload.pause-rollout, workload.resume-rollout]
    when: target.role in ["worker", "gateway"]
    why: Their pods are replaceable, and evictions respect PodDisruptionBudgets.
  - id: mend-stateful
    effect: ask
    actions: [instance.restart, workload.rollback, workload.restart, workload.set-resources]
    when: target.role in ["broker", "coordinator", "storage"]
    why: They hold data.
  # The stricter rule wins, so these two take workloads with a writable volume out of the automatic ones.
  - id: mend-with-volumes
    effect: ask
    actions: [instance.restart, workload.rollback, workload.restart]
    when: target.holdsData && target.role in ["worker", "gateway"]
    why: They hold data.
  - id: more-memory-with-volumes
    effect: ask
    actions: [workload.set-resources]
    when: target.holdsData && target.role in ["worker", "gateway"] && plan.bytes <= 4294967296.0
    why: They hold data.
  - id: more-memory
    effect: auto
    actions: [workload.set-resources]
    when: plan.bytes <= 4294967296.0
    why: Up to 4 GiB for a pod.
  - id: more-pods
    effect: auto
    actions: [workload.scale, workload.set-autoscaler]
    when: target.role in ["worker", "gateway"] && plan.to >= 1.0 && plan.to <= 50.0
    why: Bounded and easy to undo.
guarded:
  - id: repeat-job
    effect: auto
    actions: [job.restart]
    why: Only Jobs that are marked idempotent, and only once.
  - id: drain-node
    effect: auto
    actions: [node.cordon, node.uncordon, node.drain]
    why: One node at a time, through evictions.
autonomous:
  - id: larger-volume
    effect: auto
    actions: [storage.enlarge]
    when: plan.bytes <= 536870912000.0
    why: Up to 500 GiB. A volume cannot be shrunk again.
# In every mode, with `revertChanges: true`.
revertChanges:
  - id: revert-change
    effect: ask
    actions: [change.revert]
    why: The change may have been intended.
# In every mode, with `patchResources: true`.
patchResources:
  - id: patch-resource
    effect: ask
    actions: [resource.patch]
    why: A person reads the diff first.
# In every mode, with `isolatePods: true`.
isolatePods:
  - id: isolate-pod
    effect: ask
    actions: [instance.isolate, instance.unisolate]
    why: An isolated pod stays ready but serves no traffic.
# In every mode, with `warmUpServerless: true`.
warmUpServerless:
  - id: warm-up
    effect: auto
    actions: [workload.keep-warm]
    when: diagnosis.cause == "planned-capacity"
    why: Within `capacity.serverless`, and the owner's minimum is restored.
# In every mode, with `reserveHeadroom: true`.
reserveHeadroom:
  - id: reserve-headroom
    effect: auto
    actions: [node-group.reserve]
    when: diagnosis.cause == "planned-capacity"
    why: Within `capacity:`, and the placeholders expire.
# In every mode, with `writtenRepairNamespaces`.
writtenRepairs:
  - id: written-repairs
    effect: ask
    actions: [command.run, setting.change]
    why: A person reads the whole command or diff first.
