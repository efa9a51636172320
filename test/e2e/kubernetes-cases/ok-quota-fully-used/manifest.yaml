apiVersion: v1
kind: ResourceQuota
metadata: {name: seats}
spec: {hard: {pods: '2', services.loadbalancers: '0'}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: licensing}
spec:
  replicas: 2
  strategy: {type: Recreate}
  selector: {matchLabels: {app: licensing}}
  template:
    metadata: {labels: {app: licensing}}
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
      nodeSelector: {type: fake}
      tolerations: [{key: type, operator: Exists}]
