apiVersion: apps/v1
kind: Deployment
metadata: {name: flow-tap}
spec:
  replicas: 1
  selector: {matchLabels: {app: flow-tap}}
  template:
    metadata: {labels: {app: flow-tap}}
    spec:
      terminationGracePeriodSeconds: 1
      dnsPolicy: Default
      containers:
        - name: app
          image: docker.io/homeostat/example:1
          imagePullPolicy: Never
          command:
            - sh
            - -c
            - |
              echo "INFO started"
              exec sleep 86400
          ports: [{containerPort: 5140, hostPort: 19514}]
      nodeName: fake-7
      tolerations: [{key: type, operator: Exists}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: syslog-relay}
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector: {matchLabels: {app: syslog-relay}}
  template:
    metadata: {labels: {app: syslog-relay}}
    spec:
      terminationGracePeriodSeconds: 1
      dnsPolicy: Default
      containers:
        - name: app
          image: docker.io/homeostat/example:1
          imagePullPolicy: Never
          command:
            - sh
            - -c
            - |
              echo "INFO started"
              exec sleep 86400
          ports: [{containerPort: 5140}]
      nodeSelector: {kubernetes.io/hostname: fake-7}
      tolerations: [{key: type, operator: Exists}]
