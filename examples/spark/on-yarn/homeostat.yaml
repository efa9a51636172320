# Watches the cluster that ./up starts:   ./bin/homeostat run --config examples/spark/on-yarn/homeostat.yaml
version: 1
cluster: { id: spark-on-yarn }
stateDir: ./.homeostat                    # journal, tokens, STOP
policy: ../../jvm/policy.yaml

integrations:
  - kind: hadoop
    resourceManagers: [http://172.29.40.12:8088]
  - kind: spark
    yarn: { resourceManagers: [http://172.29.40.12:8088] }
    historyServer: { url: http://172.29.40.13:18080 }
    behindAfter: 20s
