apiVersion: v1
kind: LimitRange
metadata: {name: container-bounds}
spec: {limits: [{type: Container, max: {memory: 192Mi}}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: renderer}
spec:
  replicas: 1
  selector: {matchLabels: {app: renderer}}
  template:
    metadata: {labels: {app: renderer}}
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
          resources: {requests: {memory: 32Mi}, limits: {memory: 448Mi}}
      nodeSelector: {type: fake}
      tolerations: [{key: type, operator: Exists}]
