apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: default-deny}
spec: {podSelector: {}, policyTypes: [Ingress]}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: allow-concierge}
spec:
  podSelector: {matchLabels: {app: room-keys}}
  ingress:
    - from:
        - podSelector: {matchExpressions: [{key: app, operator: In, values: [concierge]}]}
      ports: [{port: http}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: allow-debug-shell}
spec: {podSelector: {matchLabels: {role: debug}}, ingress: [{}]}
---
apiVersion: v1
kind: Service
metadata: {name: room-keys}
spec:
  selector: {app: room-keys}
  ports: [{name: http, port: 8080, targetPort: http}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: room-keys}
spec:
  replicas: 1
  selector: {matchLabels: {app: room-keys}}
  template:
    metadata: {labels: {app: room-keys}}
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
              echo ok >/tmp/index.html
              echo "INFO listening on :8080"
              exec httpd -f -p 8080 -h /tmp
          ports: [{name: http, containerPort: 8080}]
          readinessProbe: {httpGet: {path: /, port: http}, periodSeconds: 10, timeoutSeconds: 5}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: concierge}
spec:
  replicas: 1
  selector: {matchLabels: {app: concierge}}
  template:
    metadata: {labels: {app: concierge}}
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
              # The cluster has no DNS, so the Service's address comes from its environment variable.
              url=$(echo "$KEYS_URL" | sed "s#//room-keys:#//$ROOM_KEYS_SERVICE_HOST:#")
              while sleep 10; do
                if out=$(wget -q -O /dev/null "$url" 2>&1); then echo "INFO GET $KEYS_URL 200"
                else echo "ERROR GET $KEYS_URL failed: ${out#wget: }"; fi
              done
          env: [{name: KEYS_URL, value: 'http://room-keys:8080'}]
