# On a simulated node, a pod whose first image has the tag `missing` fails to pull it, backs off, and tries again as under a kubelet.
# The weights put these stages before KWOK's own, which would make the pod ready.
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata: { name: pull-fails }
spec:
  resourceRef: { apiGroup: v1, kind: Pod }
  selector:
    matchExpressions:
      - { key: '.metadata.deletionTimestamp', operator: DoesNotExist }
      - { key: '.spec.containers[0].image | split(":") | last', operator: In, values: [missing] }
      - { key: '.status.containerStatuses[0].state.waiting.reason', operator: DoesNotExist }
  weight: 10000
  next:
    event: { type: Warning, reason: Failed, message: 'Error: ErrImagePull' }
    statusTemplate: |
      startTime: {{ Now | Quote }}
      conditions:
      - { type: Initialized, status: "True", lastTransitionTime: {{ Now | Quote }} }
      - { type: Ready, status: "False", reason: ContainersNotReady, lastTransitionTime: {{ Now | Quote }} }
      - { type: ContainersReady, status: "False", reason: ContainersNotReady, lastTransitionTime: {{ Now | Quote }} }
      containerStatuses:
      {{ range .spec.containers }}
      - name: {{ .name | Quote }}
        image: {{ .image | Quote }}
        ready: false
        restartCount: 0
        state: { waiting: { reason: ErrImagePull, message: 'rpc error: code = NotFound desc = failed to pull and unpack image "{{ .image }}": not found' } }
      {{ end }}
---
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata: { name: pull-backs-off }
spec:
  resourceRef: { apiGroup: v1, kind: Pod }
  selector:
    matchExpressions:
      - { key: '.metadata.deletionTimestamp', operator: DoesNotExist }
      - { key: '.spec.containers[0].image | split(":") | last', operator: In, values: [missing] }
      - { key: '.status.containerStatuses[0].state.waiting.reason', operator: In, values: [ErrImagePull] }
  weight: 10000
  delay: { durationMilliseconds: 10000, jitterDurationMilliseconds: 15000 }
  next:
    event: { type: Warning, reason: Failed, message: 'Error: ImagePullBackOff' }
    statusTemplate: |
      containerStatuses:
      {{ range .spec.containers }}
      - name: {{ .name | Quote }}
        image: {{ .image | Quote }}
        ready: false
        restartCount: 0
        state: { waiting: { reason: ImagePullBackOff, message: 'Back-off pulling image "{{ .image }}"' } }
      {{ end }}
---
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata: { name: pull-fails-again }
spec:
  resourceRef: { apiGroup: v1, kind: Pod }
  selector:
    matchExpressions:
      - { key: '.metadata.deletionTimestamp', operator: DoesNotExist }
      - { key: '.spec.containers[0].image | split(":") | last', operator: In, values: [missing] }
      - { key: '.status.containerStatuses[0].state.waiting.reason', operator: In, values: [ImagePullBackOff] }
  weight: 10000
  delay: { durationMilliseconds: 20000, jitterDurationMilliseconds: 160000 }
  next:
    event: { type: Warning, reason: Failed, message: 'Error: ErrImagePull' }
    statusTemplate: |
      containerStatuses:
      {{ range .spec.containers }}
      - name: {{ .name | Quote }}
        image: {{ .image | Quote }}
        ready: false
        restartCount: 0
        state: { waiting: { reason: ErrImagePull, message: 'rpc error: code = NotFound desc = failed to pull and unpack image "{{ .image }}": not found' } }
      {{ end }}
