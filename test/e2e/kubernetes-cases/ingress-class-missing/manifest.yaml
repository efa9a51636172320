apiVersion: v1
kind: Service
metadata: {name: showroom}
spec:
  selector: {app: showroom}
  ports: [{name: http, port: 8080, targetPort: http}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: showroom}
spec:
  replicas: 1
  selector: {matchLabels: {app: showroom}}
  template:
    metadata: {labels: {app: showroom}}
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
      nodeSelector: {type: fake}
      tolerations: [{key: type, operator: Exists}]
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: storefront}
spec:
  ingressClassName: edge-public
  rules:
    - host: store.example.com
      http:
        paths:
          - path: /
            pathType: Prefix
            backend: {service: {name: showroom, port: {name: http}}}
