apiVersion: v1
kind: PersistentVolume
metadata: {name: '${NS}', labels: {cases.example/of: '${NS}'}}
spec:
  capacity: {storage: 1Mi}
  accessModes: [ReadWriteOnce]
  storageClassName: ''
  claimRef: {namespace: '${NS}', name: warehouse-files}
  nfs: {server: storage.invalid, path: /data}
  nodeAffinity:
    required:
      nodeSelectorTerms:
        - matchExpressions: [{key: topology.kubernetes.io/zone, operator: In, values: [zone-a]}]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: warehouse-files}
spec:
  accessModes: [ReadWriteOnce]
  storageClassName: ''
  volumeName: ${NS}
  resources: {requests: {storage: 1Mi}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: warehouse-db}
spec:
  replicas: 1
  selector: {matchLabels: {app: warehouse-db}}
  template:
    metadata: {labels: {app: warehouse-db}}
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
          volumeMounts: [{name: data, mountPath: /data}]
      volumes: [{name: data, persistentVolumeClaim: {claimName: warehouse-files}}]
      nodeSelector: {topology.kubernetes.io/zone: zone-b}
      tolerations: [{key: type, operator: Exists}]
