# Unrelated workloads, on the simulated nodes.
apiVersion: v1
kind: Namespace
metadata: { name: shop }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: basket, namespace: shop }
spec:
  replicas: 12
  selector: { matchLabels: { app: basket } }
  template:
    metadata: { labels: { app: basket } }
    spec:
      nodeSelector: { type: fake }
      tolerations: [{ key: type, operator: Exists }]
      containers: [{ name: basket, image: 'registry.example/basket:7', resources: { requests: { cpu: 500m, memory: 256Mi } } }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: search, namespace: shop }
spec:
  replicas: 8
  selector: { matchLabels: { app: search } }
  template:
    metadata: { labels: { app: search } }
    spec:
      nodeSelector: { type: fake }
      tolerations: [{ key: type, operator: Exists }]
      containers: [{ name: search, image: 'registry.example/search:3', resources: { requests: { cpu: 1, memory: 1Gi } } }]
