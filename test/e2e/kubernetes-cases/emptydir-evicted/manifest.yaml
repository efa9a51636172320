apiVersion: apps/v1
kind: Deployment
metadata: {name: unpacker}
spec:
  replicas: 1
  selector: {matchLabels: {app: unpacker}}
  template:
    metadata: {labels: {app: unpacker}}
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
              sleep 75
              echo "INFO unpacking"
              dd if=/dev/zero of=/work/archive bs=1M count=5 2>/dev/null
              exec sleep 86400
          volumeMounts: [{name: staging-area, mountPath: /work}]
      volumes: [{name: staging-area, emptyDir: {sizeLimit: 3Mi}}]
