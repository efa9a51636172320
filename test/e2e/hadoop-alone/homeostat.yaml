# No Docker integration: to the agent, the containers are virtual machines.
version: 1
cluster: { id: hadoop-alone }

integrations:
  - kind: hadoop
    nameNodes: [http://172.29.80.11:9870, http://172.29.80.13:9870]
    resourceManagers: [http://172.29.80.12:8088]
    userName: root
    replication: 2
    hdfsCommand: ./.run/hdfs
    hostsFile: ./.run/conf/hosts.json
