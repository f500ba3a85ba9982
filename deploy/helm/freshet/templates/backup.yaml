{{- /* "helm upgrade --reuse-values" omits the defaults of these values if the previous chart lacked them. */}}
{{- $backup := .Values.backup | default dict }}
{{- if $backup.uri }}
{{- if eq $backup.uri .Values.storage.uri }}
{{- fail "backup.uri must differ from storage.uri." }}
{{- end }}
{{- $name := printf "%s-backup" (include "freshet.name" .) }}
{{- $component := dict "app.kubernetes.io/component" "backup" }}
{{- $selector := merge (include "freshet.selector" . | fromYaml) $component }}
{{- $labels := merge (include "freshet.labels" . | fromYaml) $component }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{ toJson $labels }}
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector: {matchLabels: {{ toJson $selector }}}
  template:
    metadata:
      labels: {{ merge (dict) $selector ($backup.podLabels | default dict) | toJson }}
    spec:
      {{- include "freshet.podBasics" . | nindent 6 }}
      {{- range $key := list "serviceAccountName" "nodeSelector" "tolerations" }}
      {{- with get $backup $key }}
      {{ $key }}: {{ toJson . }}
      {{- end }}
      {{- end }}
      containers:
        - name: backup
          image: {{ include "freshet.image" . | quote }}
          {{- include "freshet.containerBasics" . | nindent 10 }}
          args: [storage, backup, --bucket, {{ quote .Values.storage.uri }}, --to, {{ quote $backup.uri }}, --follow, --keep, {{ $backup.keep | default "7d" | quote }}, --metrics-listener, "0.0.0.0:8080"]
          env:
            - {name: FRESHET_LOG_FORMAT, value: {{ .Values.logFormat }}}
            - {name: KAFKA_HEAP_OPTS, value: "-XX:MaxRAMPercentage=50"}
            {{- with $backup.existingSecret }}
            {{- range $key := list "AWS_ACCESS_KEY_ID" "AWS_SECRET_ACCESS_KEY" "GOOGLE_APPLICATION_CREDENTIALS" "AZURE_STORAGE_KEY" "AZURE_STORAGE_SAS_TOKEN" "AWS_SHARED_CREDENTIALS_FILE" "GOOGLE_APPLICATION_CREDENTIALS_BACKUP" "AZURE_STORAGE_KEY_BACKUP" "AZURE_STORAGE_SAS_TOKEN_BACKUP" }}
            - {name: {{ $key }}, valueFrom: {secretKeyRef: {name: {{ quote $backup.existingSecret }}, key: {{ $key }}, optional: true}}}
            {{- end }}
            {{- end }}
            {{- range $backup.extraEnv }}
            - {{ toJson . }}
            {{- end }}
          ports: [{name: http, containerPort: 8080}]
          readinessProbe: {httpGet: {path: /readyz, port: http}, periodSeconds: 10, timeoutSeconds: 5}
          resources: {{ $backup.resources | default (dict "limits" (dict "memory" "2Gi")) | toJson }}
          volumeMounts:
            - {name: tmp, mountPath: /tmp}
            {{- if $backup.existingSecret }}
            - {name: store-secret, mountPath: /etc/freshet/store, readOnly: true}
            {{- end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        {{- with $backup.existingSecret }}
        - {name: store-secret, secret: {secretName: {{ quote . }}}}
        {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  namespace: {{ quote $.Release.Namespace }}
  labels: {{ toJson $labels }}
spec:
  clusterIP: None
  selector: {{ toJson $selector }}
  ports: [{name: http, port: 8080, targetPort: http}]
{{- with .Values.monitoring.serviceMonitor }}
{{- if .enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $name }}
  namespace: {{ quote $.Release.Namespace }}
  labels: {{ merge (include "freshet.labels" $ | fromYaml) .labels | toJson }}
spec:
  selector: {matchLabels: {{ toJson $selector }}}
  endpoints:
    - port: http
      path: /metrics
      interval: {{ .interval }}
      relabelings: [{action: replace, targetLabel: job, replacement: freshet-backup}]
{{- end }}
{{- end }}
{{- end }}
