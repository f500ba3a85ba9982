{{- /* The chart's directory config is a symbolic link to the project's. "helm package" copies its files. */}}
{{- with .Values.monitoring.serviceMonitor }}
{{- if .enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "freshet.name" $ }}
  namespace: {{ quote $.Release.Namespace }}
  labels: {{ merge (include "freshet.labels" $ | fromYaml) .labels | toJson }}
spec:
  selector:
    matchLabels:
      {{- include "freshet.selector" $ | nindent 6 }}
    matchExpressions: [{key: app.kubernetes.io/component, operator: In, values: [controller, broker]}]
  endpoints:
    - port: http
      path: /metrics
      interval: {{ .interval }}
      # The alerts expect this job name.
      relabelings: [{action: replace, targetLabel: job, replacement: freshet}]
      {{- with .existingSecret }}
      basicAuth:
        username: {name: {{ quote . }}, key: username}
        password: {name: {{ quote . }}, key: password}
      {{- end }}
      {{- with $.Values.tls.existingSecret }}
      scheme: https
      tlsConfig:
        serverName: {{ include "freshet.host" $ }}
        ca: {secret: {name: {{ quote . }}, key: ca.crt}}
      {{- end }}
{{- end }}
{{- end }}
{{- with .Values.monitoring.alerts }}
{{- if .enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "freshet.name" $ }}
  namespace: {{ quote $.Release.Namespace }}
  labels: {{ merge (include "freshet.labels" $ | fromYaml) .labels | toJson }}
spec:
  {{- $.Files.Get "config/prometheus/alerts.yml" | required "The chart lacks config/prometheus/alerts.yml. Copy the chart with cp -rL, or use helm package." | nindent 2 }}
{{- end }}
{{- end }}
{{- with .Values.monitoring.dashboards }}
{{- if .enabled }}
{{- $files := $.Files.Glob "config/grafana/*.json" }}
{{- if not $files }}
{{- fail "The chart lacks config/grafana. Copy the chart with cp -rL, or use helm package." }}
{{- end }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "freshet.name" $ }}-dashboards
  namespace: {{ quote $.Release.Namespace }}
  labels: {{ merge (include "freshet.labels" $ | fromYaml) .labels | toJson }}
data:
  {{- range $path, $bytes := $files }}
  freshet-{{ base $path }}: {{ toString $bytes | toJson }}
  {{- end }}
{{- end }}
{{- end }}
