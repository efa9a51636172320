{{- with .Values.serviceMonitor }}
{{- if .enabled }}
{{- $token := .tokenSecret.name | required "serviceMonitor.tokenSecret.name: /metrics needs a token with the scope read (docs/reference/operations/monitoring.md)" -}}
{{- /* The alert rules select jobs by this prefix. */ -}}
{{- $job := ternary $.Release.Name (printf "homeostat-%s" $.Release.Name) (hasPrefix "homeostat" $.Release.Name) -}}
{{- $own := dict "port" "api" "path" "/metrics" "authorization" (dict "credentials" .tokenSecret) -}}
{{- if ($.Values.config.api).tls }}{{ $_ := set $own "scheme" "https" }}{{ end -}}
{{- $relabelings := prepend (.endpoint.relabelings | default list) (dict "action" "replace" "targetLabel" "job" "replacement" $job) -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata: { name: {{ $.Release.Name }}, namespace: {{ $.Release.Namespace }}, labels: {{ toJson .labels }} }
spec:
  selector: { matchLabels: { app.kubernetes.io/name: homeostat, app.kubernetes.io/instance: {{ $.Release.Name }} } }
  endpoints:
    - {{ merge (dict "relabelings" $relabelings) (deepCopy .endpoint) $own | toJson }}
{{- end }}
{{- end }}
