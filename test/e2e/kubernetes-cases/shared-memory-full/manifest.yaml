apiVersion: apps/v1
kind: Deployment
metadata: {name: tiler}
spec:
  replicas: 1
  selector: {matchLabels: {app: tiler}}
  template:
    metadata: {labels: {app: tiler}}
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
              while sleep 15; do
                if out=$(fallocate -l 96M /dev/shm/batch 2>&1); then echo "INFO batch done"
                else echo "ERROR batch dropped: ${out#fallocate: }"; fi
                rm -f /dev/shm/batch
              done
