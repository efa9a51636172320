apiVersion: v1
kind: ServiceAccount
metadata: {name: audit-reader}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: auditor}
spec:
  replicas: 1
  selector: {matchLabels: {app: auditor}}
  template:
    metadata: {labels: {app: auditor}}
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
      serviceAccountName: audit-runner
      nodeSelector: {type: fake}
      tolerations: [{key: type, operator: Exists}]
