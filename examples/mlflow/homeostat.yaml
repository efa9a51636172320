version: 1
cluster: { id: example }
stateDir: ./.homeostat
policy: ../simulated-cluster/policy.yaml
integrations:
  - { kind: sim, scenario: ./hourly.yaml }
mlflow: { url: http://127.0.0.1:5000 }
models:
  - name: orders
    task: forecast
    minutes: 60
    metrics: [queue.enqueued]
    registry: { model: orders, alias: candidate, promoteAlias: champion }
