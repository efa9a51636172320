apiVersion: apps/v1
kind: Deployment
metadata: {name: forecaster}
spec:
  replicas: 1
  selector: {matchLabels: {app: forecaster}}
  template:
    metadata: {labels: {app: forecaster}}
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
      nodeSelector: {topology.kubernetes.io/zone: zone-c}
