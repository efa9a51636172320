{{- $name := .Release.Name -}}
{{- $metadata := printf "{ name: %s, namespace: %s }" $name .Release.Namespace -}}
{{- $labels := printf "{ app.kubernetes.io/name: homeostat, app.kubernetes.io/instance: %s }" $name -}}
{{- $shares := .Values.config.store -}}
{{- $copies := gt (int .Values.replicas) 1 -}}
{{- if and $copies (not $shares) }}{{ fail "replicas above 1 need config.store: without one database all of them would act" }}{{ end -}}
{{- if not .Values.image }}{{ fail "image is empty: name the image that you built with `npm run image` and pushed to your registry" }}{{ end -}}
{{- $isExposed := not (has (include "homeostat.apiHost" .) (list "127.0.0.1" "localhost")) -}}
{{- $persists := and .Values.persistence.enabled (not $shares) -}}
apiVersion: v1
kind: ConfigMap
metadata: {{ $metadata }}
data:
  homeostat.yaml: |
    {{- include "homeostat.config" . | nindent 4 }}
  policy.yaml: |
    {{- include "homeostat.policy" . | nindent 4 }}
  {{- with .Values.commands }}
  commands.yaml: |
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- with .Values.profiles }}
---
apiVersion: v1
kind: ConfigMap
metadata: { name: {{ $name }}-own-profiles, namespace: {{ $.Release.Namespace }} }
data:
  {{- range $profile, $text := . }}
  {{- if not (and (regexMatch "^\\w[\\w.-]*$" $profile) (kindIs "string" $text)) }}{{ fail (printf "profiles.%s: use letters, digits, dots and dashes in the name, and the text of a profile.yaml as the value" $profile) }}{{ end }}
  {{ quote $profile }}: {{ toJson $text }}
  {{- end }}
{{- end }}
{{- if $isExposed }}
---
apiVersion: v1
kind: Service
metadata: { name: {{ $name }}, namespace: {{ .Release.Namespace }}, labels: {{ $labels }} }
spec:
  selector: {{ $labels }}
  ports: [{ name: api, port: 7070 }]
{{- end }}
{{- if $persists }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: {{ $name }}, namespace: {{ .Release.Namespace }}, annotations: { helm.sh/resource-policy: keep } }
spec:
  accessModes: [ReadWriteOnce]
  resources: { requests: { storage: {{ .Values.persistence.size }} } }
  {{- with .Values.persistence.storageClassName }}
  storageClassName: {{ . }}
  {{- end }}
{{- end }}
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: {{ $name }}, namespace: {{ .Release.Namespace }}, labels: { homeostat.dev/role: coordinator } }
spec:
  replicas: {{ .Values.replicas }}
  {{- if $shares }}
  # The new replica is ready on standby before the old one releases its lease.
  strategy: { type: RollingUpdate, rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } }
  minReadySeconds: 30
  {{- else }}
  strategy: { type: Recreate }            # the journal allows only one writer
  {{- end }}
  selector: { matchLabels: {{ $labels }} }
  template:
    metadata:
      labels: {{ if .Values.podLabels }}{{ merge (printf "own: %s" $labels | fromYaml).own .Values.podLabels | toJson }}{{ else }}{{ $labels }}{{ end }}
      annotations:
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
        kubectl.kubernetes.io/default-container: agent
        # The policy is reloaded at runtime; a change of the configuration or of read permissions needs a restart.
        checksum/config: {{ include "homeostat.config" . | sha256sum | quote }}
        {{- with .Values.profiles }}
        checksum/profiles: {{ toJson . | sha256sum | quote }}
        {{- end }}
    spec:
      serviceAccountName: {{ $name }}
      enableServiceLinks: false
      imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      securityContext:
        runAsNonRoot: true
        {{- if not .Values.platformAssignsIds }}
        runAsUser: {{ .Values.runAsUser | default 65532 | int64 }}
        fsGroup: {{ .Values.fsGroup | default 65532 | int64 }}
        {{- end }}
        fsGroupChangePolicy: OnRootMismatch   # otherwise every start makes the token file group-readable
        seccompProfile: { type: RuntimeDefault }
      {{- if $copies }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - { weight: 100, podAffinityTerm: { topologyKey: kubernetes.io/hostname, labelSelector: { matchLabels: {{ $labels }} } } }
      {{- end }}
      {{- if and $shares .Values.secretName }}
      initContainers:
        # Copied, because a mounted Secret is group-readable, and the agent refuses such a token file.
        - name: keys
          image: {{ quote .Values.image }}
          command:
            - node
            - -e
            - |
              fs.mkdirSync('/own/state', { recursive: true, mode: 0o700 });
              for (const name of ['tokens.json', 'name-key'].filter((one) => fs.existsSync(`/secrets/${one}`)))
                fs.writeFileSync(`/own/state/${name}`, fs.readFileSync(`/secrets/${name}`), { mode: 0o600 });
          resources: {{ toJson .Values.resources }}
          securityContext: { readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          volumeMounts: [{ name: state, mountPath: /own }, { name: secrets, mountPath: /secrets, readOnly: true }]
      {{- end }}
      containers:
        {{- range $container, $image := dict "agent" .Values.image "shadow" .Values.shadowImage }}
        {{- if $image }}
        - name: {{ $container }}
          image: {{ quote $image }}
          {{- if eq $container "shadow" }}
          args: [run, --shadow]
          {{- else }}
          args: [run]
          ports: [{ name: api, containerPort: 7070 }]
          # Without a token, the API answers only inside the pod. Use `notify.heartbeat` for external monitoring.
          {{- if $isExposed }}
          readinessProbe: { tcpSocket: { port: api }, periodSeconds: 3 }
          {{- else }}
          readinessProbe:
            exec: { command: [node, -e, "net.connect(7070, '127.0.0.1', () => process.exit())"] }
            periodSeconds: 10
            timeoutSeconds: 5
          {{- end }}
          {{- end }}
          {{- with $.Values.env }}
          env: {{ toJson . }}
          {{- end }}
          {{- with $.Values.envFrom }}
          envFrom: {{ toJson . }}
          {{- end }}
          resources: {{ toJson $.Values.resources }}
          securityContext: { readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
          volumeMounts:
            - { name: config, mountPath: /etc/homeostat, readOnly: true }
            - { name: state, mountPath: /var/lib/homeostat }
            {{- if $.Values.profiles }}
            - { name: own-profiles, mountPath: /etc/homeostat-own-profiles, readOnly: true }
            {{- end }}
            {{- if $.Values.secretName }}
            - { name: secrets, mountPath: /etc/homeostat-secrets, readOnly: true }
            {{- end }}
            {{- range $.Values.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
        {{- end }}
        {{- end }}
        {{- range .Values.sidecars }}
        - {{ toJson . }}
        {{- end }}
      volumes:
        {{- with include "homeostat.commandSecrets" . | fromJson }}
        - name: config
          projected:
            sources:
              - configMap: { name: {{ $name }} }
              {{- range $secret, $keys := . }}
              # Optional, because a missing credential must stop only its command.
              - secret:
                  name: {{ quote $secret }}
                  optional: true
                  items:
                    {{- range $keys }}
                    - { key: {{ quote . }}, path: {{ printf "command-secrets/%s/%s" $secret . | quote }} }
                    {{- end }}
              {{- end }}
        {{- else }}
        - { name: config, configMap: { name: {{ $name }} } }
        {{- end }}
        {{- if $persists }}
        - { name: state, persistentVolumeClaim: { claimName: {{ $name }} } }
        {{- else }}
        - { name: state, emptyDir: {} }
        {{- end }}
        {{- with .Values.profiles }}
        - name: own-profiles
          configMap:
            name: {{ $name }}-own-profiles
            items:
              {{- range $profile, $_ := . }}
              - { key: {{ quote $profile }}, path: {{ $profile }}/profile.yaml }
              {{- end }}
        {{- end }}
        {{- with .Values.secretName }}
        - { name: secrets, secret: { secretName: {{ . }} } }
        {{- end }}
        {{- range .Values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
