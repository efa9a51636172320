apiVersion: apps/v1
kind: Deployment
metadata: {name: ticketing}
spec:
  replicas: 1
  selector: {matchLabels: {app: ticketing}}
  template:
    metadata: {labels: {app: ticketing}}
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
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: on-sale}
spec:
  minReplicas: 1
  maxReplicas: 3
  scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: ticketing}
  metrics:
    - type: Resource
      resource: {name: cpu, target: {type: Utilization, averageUtilization: 70}}
