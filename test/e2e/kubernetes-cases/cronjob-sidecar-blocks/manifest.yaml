apiVersion: batch/v1
kind: CronJob
metadata: {name: digest}
spec:
  schedule: '* * * * *'
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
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
                  echo "INFO digest sent"
            - name: log-forwarder
              image: docker.io/homeostat/example:1
              imagePullPolicy: Never
              command:
                - sh
                - -c
                - |
                  echo "INFO started"
                  exec sleep 86400
          restartPolicy: Never
