apiVersion: v1
kind: ServiceAccount
metadata: { name: {{ .Release.Name }}, namespace: {{ .Release.Namespace }}{{ with .Values.serviceAccountAnnotations }}, annotations: {{ toJson . }}{{ end }} }
{{- $name := printf "%s:%s" .Release.Namespace .Release.Name | quote }}
{{- range .Values.namespaces | default (list "") }}
{{- $kind := ternary "ClusterRole" "Role" (empty .) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}
metadata: { name: {{ $name }}{{ with . }}, namespace: {{ . }}{{ end }} }
rules:
{{- include "homeostat.rights" $ }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata: { name: {{ $name }}{{ with . }}, namespace: {{ . }}{{ end }} }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: {{ $kind }}, name: {{ $name }} }
subjects: [{ kind: ServiceAccount, name: {{ $.Release.Name }}, namespace: {{ $.Release.Namespace }} }]
{{- end }}
