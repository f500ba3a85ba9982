{{- range list "controller" "broker" }}
{{- if (get $.Values (print . "s")).disruptionBudget }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "freshet.name" $ }}-{{ . }}
  namespace: {{ quote $.Release.Namespace }}
  labels:
    {{- include "freshet.labels" $ | nindent 4 }}
spec:
  maxUnavailable: 1
  {{- with (get $.Values (print . "s")).unhealthyPodEvictionPolicy }}
  unhealthyPodEvictionPolicy: {{ . }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "freshet.selector" $ | nindent 6 }}
      app.kubernetes.io/component: {{ . }}
{{- end }}
{{- end }}
