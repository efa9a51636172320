# Watches the cluster that ./up starts:   ./bin/homeostat run --config examples/spark/on-kubernetes/homeostat.yaml
version: 1
cluster: { id: spark-on-kubernetes }
stateDir: ./.homeostat                    # journal, tokens, STOP
policy: ../../jvm/policy.yaml

integrations:
  - kind: kubernetes
    kubeconfig: ../../kubernetes/.run/kubeconfig
    namespaces: [spark]
  - kind: spark
    kubernetes: { kubeconfig: ../../kubernetes/.run/kubeconfig, namespaces: [spark] }
    eventLogDir: ./.run/events
