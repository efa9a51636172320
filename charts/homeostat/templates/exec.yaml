{{- $name := printf "%s:%s:exec" .Release.Namespace .Release.Name | quote }}
{{- $namespaces := .Values.execNamespaces | default list }}
{{- if not (kindIs "slice" $namespaces) }}{{ fail "execNamespaces is a list of namespaces, such as [shop]" }}{{ end }}
{{- range uniq $namespaces }}
{{- if not (regexMatch "^[a-z0-9]([a-z0-9-]*[a-z0-9])?$" .) }}{{ fail (printf "execNamespaces: %q is not the name of a namespace" .) }}{{ end }}
{{- if and $.Values.namespaces (not (has . $.Values.namespaces)) }}{{ fail (printf "execNamespaces: %q is not in namespaces" .) }}{{ end }}
{{- if and (include "homeostat.confinesWrites" $) (not (has . (include "homeostat.writeNamespaces" $ | fromJsonArray))) }}{{ fail (printf "execNamespaces: %q is not in writeNamespaces" .) }}{{ end }}
{{- if ne (include "homeostat.mode" $) "observe" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: {{ $name }}, namespace: {{ quote . }} }
rules:
  - { apiGroups: [""], resources: [pods/exec], verbs: [get, create] }
  - { apiGroups: [""], resources: [pods], verbs: [get] }
  - { apiGroups: [""], resources: [events], verbs: [create] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: {{ $name }}, namespace: {{ quote . }} }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }} }
subjects: [{ kind: ServiceAccount, name: {{ $.Release.Name }}, namespace: {{ $.Release.Namespace }} }]
{{- end }}
{{- end }}
