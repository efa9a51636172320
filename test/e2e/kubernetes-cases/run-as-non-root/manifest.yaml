apiVersion: apps/v1
kind: DaemonSet
metadata: {name: hostprobe}
spec:
  selector: {matchLabels: {app: hostprobe}}
  template:
    metadata: {labels: {app: hostprobe}}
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
          securityContext: {runAsNonRoot: true}
      nodeSelector: {kubernetes.io/hostname: node-1}
