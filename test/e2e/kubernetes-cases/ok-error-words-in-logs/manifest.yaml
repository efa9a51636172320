apiVersion: apps/v1
kind: Deployment
metadata: {name: bug-tracker}
spec:
  replicas: 1
  selector: {matchLabels: {app: bug-tracker}}
  template:
    metadata: {labels: {app: bug-tracker}}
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
              echo "ERROR cache: connection refused, retrying in 1 s"
              echo "INFO cache: connected"
              while sleep 10; do
                echo "INFO sync finished: items=41 errors=0 failed=0 timeouts=0"
                echo '{"level":"info","msg":"ticket saved","title":"permission denied when exporting","error":null}'
                echo '10.0.0.7 "GET /help/error-codes HTTP/1.1" 200 503'
              done
