apiVersion: apps/v1
kind: Deployment
metadata: {name: thumbnails}
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector: {matchLabels: {app: thumbnails}}
  template:
    metadata: {labels: {app: thumbnails}}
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
              mkdir -p /data/cache || exit 1
              echo "INFO started"
              exec sleep 86400
