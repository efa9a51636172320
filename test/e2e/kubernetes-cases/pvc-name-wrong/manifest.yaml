apiVersion: v1
kind: PersistentVolume
metadata: {name: '${NS}', labels: {cases.example/of: '${NS}'}}
spec:
  capacity: {storage: 1Mi}
  accessModes: [ReadWriteOnce]
  storageClassName: ''
  claimRef: {namespace: '${NS}', name: photo-store}
  nfs: {server: storage.invalid, path: /data}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: photo-store}
spec:
  accessModes: [ReadWriteOnce]
  storageClassName: ''
  volumeName: ${NS}
  resources: {requests: {storage: 1Mi}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: gallery}
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector: {matchLabels: {app: gallery}}
  template:
    metadata: {labels: {app: gallery}}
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
      volumes: [{name: data, persistentVolumeClaim: {claimName: photo-store}}]
      nodeSelector: {type: fake}
      tolerations: [{key: type, operator: Exists}]
