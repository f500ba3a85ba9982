{{- $autoscaling := .Values.autoscaling }}
{{- if $autoscaling.enabled }}
{{- range include "freshet.pools" . | fromJsonArray }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: {{ .name }}
  namespace: {{ quote $.Release.Namespace }}
  labels:
    {{- include "freshet.labels" $ | nindent 4 }}
spec:
  scaleTargetRef: {apiVersion: apps/v1, kind: StatefulSet, name: {{ .name }}}
  minReplicas: {{ int $autoscaling.minReplicas }}
  maxReplicas: {{ int $autoscaling.maxReplicas }}
  metrics:
    {{- with $autoscaling.cpuUtilization }}
    - type: Resource
      resource: {name: cpu, target: {type: Utilization, averageUtilization: {{ int . }}}}
    {{- end }}
    {{- with $autoscaling.throughput.target }}
    - type: Pods
      pods:
        metric: {name: {{ toJson $autoscaling.throughput.metric }}}
        target: {type: AverageValue, averageValue: {{ toJson . }}}
    {{- end }}
    {{- with $autoscaling.tableWriters.utilization }}
    - type: Pods
      pods:
        metric: {name: {{ toJson $autoscaling.tableWriters.metric }}}
        target: {type: AverageValue, averageValue: "{{ mul (int .) 10 }}m"}
    {{- end }}
  {{- with $autoscaling.behavior }}
  behavior: {{ toJson . }}
  {{- end }}
{{- end }}
{{- end }}
