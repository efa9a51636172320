apiVersion: batch/v1
kind: Job
metadata: {name: reindex}
spec:
  suspend: true
  activeDeadlineSeconds: 70
  template:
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
              for part in $(seq 20); do echo "INFO part $part of 20"; sleep 30; done
      restartPolicy: Never
