# Simulated (KWOK) nodes: they run no containers, but scheduling, evictions and rollouts on them are real.
apiVersion: v1
kind: List
items:
  - apiVersion: v1
    kind: Node
    metadata:
      name: fake-1
      annotations: { kwok.x-k8s.io/node: fake }
      labels: { topology.kubernetes.io/zone: zone-b, kubernetes.io/hostname: fake-1, type: fake }
    spec: { taints: [{ key: type, value: fake, effect: NoSchedule }] }
    status: { allocatable: { cpu: 8, memory: 16Gi, pods: 110 }, capacity: { cpu: 8, memory: 16Gi, pods: 110 } }
  - apiVersion: v1
    kind: Node
    metadata:
      name: fake-2
      annotations: { kwok.x-k8s.io/node: fake }
      labels: { topology.kubernetes.io/zone: zone-c, kubernetes.io/hostname: fake-2, type: fake }
    spec: { taints: [{ key: type, value: fake, effect: NoSchedule }] }
    status: { allocatable: { cpu: 8, memory: 16Gi, pods: 110 }, capacity: { cpu: 8, memory: 16Gi, pods: 110 } }
  - apiVersion: v1
    kind: Node
    metadata:
      name: fake-3
      annotations: { kwok.x-k8s.io/node: fake }
      labels: { topology.kubernetes.io/zone: zone-a, kubernetes.io/hostname: fake-3, type: fake }
    spec: { taints: [{ key: type, value: fake, effect: NoSchedule }] }
    status: { allocatable: { cpu: 8, memory: 16Gi, pods: 110 }, capacity: { cpu: 8, memory: 16Gi, pods: 110 } }
  - apiVersion: v1
    kind: Node
    metadata:
      name: fake-4
      annotations: { kwok.x-k8s.io/node: fake }
      labels: { topology.kubernetes.io/zone: zone-b, kubernetes.io/hostname: fake-4, type: fake }
    spec: { taints: [{ key: type, value: fake, effect: NoSchedule }] }
    status: { allocatable: { cpu: 8, memory: 16Gi, pods: 110 }, capacity: { cpu: 8, memory: 16Gi, pods: 110 } }
  - apiVersion: v1
    kind: Node
    metadata:
      name: fake-5
      annotations: { kwok.x-k8s.io/node: fake }
      labels: { topology.kubernetes.io/zone: zone-c, kubernetes.io/hostname: fake-5, type: fake }
    spec: { taints: [{ key: type, value: fake, effect: NoSchedule }] }
    status: { allocatable: { cpu: 8, memory: 16Gi, pods: 110 }, capacity: { cpu: 8, memory: 16Gi, pods: 110 } }
  - apiVersion: v1
    kind: Node
    metadata:
      name: fake-6
      annotations: { kwok.x-k8s.io/node: fake }
      labels: { topology.kubernetes.io/zone: zone-a, kubernetes.io/hostname: fake-6, type: fake }
    spec: { taints: [{ key: type, value: fake, effect: NoSchedule }] }
    status: { allocatable: { cpu: 8, memory: 16Gi, pods: 110 }, capacity: { cpu: 8, memory: 16Gi, pods: 110 } }
  - apiVersion: v1
    kind: Node
    metadata:
      name: fake-7
      annotations: { kwok.x-k8s.io/node: fake }
      labels: { topology.kubernetes.io/zone: zone-b, kubernetes.io/hostname: fake-7, type: fake }
    spec: { taints: [{ key: type, value: fake, effect: NoSchedule }] }
    status: { allocatable: { cpu: 8, memory: 16Gi, pods: 110 }, capacity: { cpu: 8, memory: 16Gi, pods: 110 } }
  - apiVersion: v1
    kind: Node
    metadata:
      name: fake-8
      annotations: { kwok.x-k8s.io/node: fake }
      labels: { topology.kubernetes.io/zone: zone-c, kubernetes.io/hostname: fake-8, type: fake }
    spec: { taints: [{ key: type, value: fake, effect: NoSchedule }] }
    status: { allocatable: { cpu: 8, memory: 16Gi, pods: 110 }, capacity: { cpu: 8, memory: 16Gi, pods: 110 } }
  - apiVersion: v1
    kind: Node
    metadata:
      name: fake-9
      annotations: { kwok.x-k8s.io/node: fake }
      labels: { topology.kubernetes.io/zone: zone-a, kubernetes.io/hostname: fake-9, type: fake }
    spec: { taints: [{ key: type, value: fake, effect: NoSchedule }] }
    status: { allocatable: { cpu: 8, memory: 16Gi, pods: 110 }, capacity: { cpu: 8, memory: 16Gi, pods: 110 } }
  - apiVersion: v1
    kind: Node
    metadata:
      name: fake-10
      annotations: { kwok.x-k8s.io/node: fake }
      labels: { topology.kubernetes.io/zone: zone-b, kubernetes.io/hostname: fake-10, type: fake }
    spec: { taints: [{ key: type, value: fake, effect: NoSchedule }] }
    status: { allocatable: { cpu: 8, memory: 16Gi, pods: 110 }, capacity: { cpu: 8, memory: 16Gi, pods: 110 } }
