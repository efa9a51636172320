# What the agent may do to the simulated clusters of the demo and the chaos suite. What no rule allows is denied; the strictest match wins.
version: 1
name: simulated
mode: autonomous
timezone: UTC
genericMitigations: true
giveBack: true

people:
  oncall: { users: ["unix:oncall", "token:local"] }
  platform: { users: ["unix:platform"] }

approval: { from: [oncall], need: 1, expires: 10m }

limits:
  targetsAtOnce: 2
  keepHealthy: { worker: "50%", gateway: "50%", broker: 2 }
  keepQuorum: true
  allowSurge: [gateway]   # a second one may stand in while the only one is restarted
  oneFailureDomainAtATime: true
  changeBudget: { perTarget: 3 per 30m, perCluster: 12 per 1h }   # two scale-outs leave one change for a rollback
  dataAge: { max: 30s }
  storm: { unhealthyOver: "40%", atLeast: 3, allowReschedule: true, allowScaleOut: true }
  recovery: { setAside: [storm, targetsAtOnce, changeBudget, oneFailureDomainAtATime] }   # waived for plans that only start what is down (docs/reference/rules/recovery.md)
  personQuiet: 3m
  breaker: { failed: 2, ineffective: 2, within: 6h }
  holdDown: { instance-crash: 5s, instance-hang: 15s, partition: 20s }

rules:
  - id: restart-replaceable
    effect: auto
    actions: [instance.restart, instance.start, instance.reconnect-network]
    when: target.role == "worker" || target.role == "gateway"
    why: Workers and gateways are replaceable; the queue redelivers unacknowledged messages.

  - id: restart-dead-broker
    effect: auto
    actions: [instance.restart, instance.start, instance.reconnect-network]
    when: (target.role == "broker" || target.role == "storage" || target.role == "coordinator") && !target.healthy
    why: A member that is down does not count toward the quorum; starting it only helps.

  - id: scale-workers
    effect: auto
    actions: [workload.scale]
    when: target.role == "worker" && plan.to >= 2.0 && plan.change <= 4.0
    why: Bounded, cheap and easy to undo.

  - id: scale-to-the-load
    effect: auto
    actions: [workload.scale]
    when: target.role == "worker" && diagnosis.cause in ["load-surge", "retry-storm", "hot-key"] && plan.to >= 2.0 && plan.change <= 12.0
    why: Bounded, cheap and easy to undo.

  - id: second-gateway
    effect: auto
    actions: [workload.scale]
    when: target.role == "gateway" && plan.to == 2.0
    why: A second instance serves while the only one is moved or restarted.

  - id: replace-removed
    effect: auto
    actions: [workload.scale]
    when: plan.change == 0.0
    why: Restores the declared replica count after instances were removed.

  - id: move-leader
    effect: auto
    actions: [replica.transfer-leader]
    why: A planned leader change pauses writes briefly; an unplanned one takes longer.

  - id: cordon
    effect: auto
    actions: [node.cordon, node.uncordon]
    why: New work is scheduled elsewhere; running instances are not affected.

  - id: keep-unread-records
    effect: auto
    actions: [queue.extend-retention, queue.restore-retention]
    why: Retention grows only if the disks can take it, and never shrinks over unread records.

  - id: healthy-broker
    effect: ask
    actions: [instance.restart]
    when: target.role == "broker" && target.healthy && diagnosis.cause != "leader-flapping"
    why: A leader change pauses writes briefly.

  - id: flapping-leader
    effect: auto
    actions: [instance.restart]
    when: target.role == "broker" && diagnosis.cause == "leader-flapping" && diagnosis.confidence >= 0.7
    why: Writers stall each time it loses leadership; a restart stalls them one last time.

  - id: rehearsed-with-gain
    effect: auto
    actions: [node.drain, workload.rollback, workload.set-resources, traffic.shed, job.restart]
    when: rehearsal.sparedMs > 60000.0 && diagnosis.confidence >= 0.7
    why: It can be undone, and its rehearsal saves more than a minute of SLO time.

  - id: not-rehearsed-with-gain
    effect: ask
    actions: [node.drain, workload.rollback, workload.set-resources, traffic.shed, job.restart]
    when: '!plan.generic && diagnosis.cause != "planned-give-back" && !(rehearsal.sparedMs > 60000.0 && diagnosis.confidence >= 0.7)'
    why: Affects several components, and no rehearsal shows a gain; an operator decides.

  - id: mitigate-first
    effect: auto
    actions: [workload.rollback, node.drain]
    when: plan.generic
    why: An SLO is at risk and no diagnosed remediation can run; the SLO verifies the action.

  - id: shed-without-diagnosis
    effect: ask
    actions: [traffic.shed]
    when: plan.generic
    why: Rejected load is lost, and the cause is not known; a person decides.

  - id: mitigate-by-scaling
    effect: auto
    actions: [workload.scale]
    when: plan.generic && target.role != "broker" && plan.change <= 12.0
    why: Extra replicas take nothing away, and are removed again unless they help.

  - id: give-back
    effect: auto
    actions: [workload.scale, traffic.shed, workload.set-resources]
    when: diagnosis.cause == "planned-give-back"
    why: Returns to what the owner declared. Limits, and replicas with data, still need an approval.

  - id: stuck-message
    effect: auto
    actions: [queue.quarantine-message]
    why: The engine itself identifies the poison message; it is kept, and an operator can put it back.

  - id: wide
    effect: ask
    actions: [node.reboot, queue.pause-consumer, queue.resume-consumer]
    why: Affects several components; an operator decides.

  - id: data
    effect: ask
    actions: [storage.reclaim]
    approval: { from: [oncall, platform], need: 2, oneFromEach: true, expires: 30m }
    why: Data may be lost; two people decide.

  - id: page
    effect: auto
    actions: [person.page]
    why: A page changes nothing in the cluster.

tests:
  - { action: instance.restart, target: worker-1, facts: { target.role: worker }, expect: auto, by: restart-replaceable }
  - { action: instance.restart, target: broker-1, facts: { target.role: broker, target.healthy: true }, expect: ask }
  - { action: node.drain, target: node-1, expect: ask }
  - { action: workload.scale, target: gateway, facts: { target.role: gateway, plan.to: 1, plan.change: 0 }, expect: auto, by: replace-removed }
  - { action: instance.stop, target: worker-1, facts: { target.role: worker }, expect: deny, by: default }
