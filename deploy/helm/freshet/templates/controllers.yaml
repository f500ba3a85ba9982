{{- $name := printf "%s-controller" (include "freshet.name" .) }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  namespace: {{ quote $.Release.Namespace }}
  labels:
    {{- include "freshet.labels" $ | nindent 4 }}
  annotations:
    freshet.io/voters: {{ quote .Values.controllers.replicas }}
    freshet.io/zone-spread: {{ include "freshet.zoneSpread" . }}
spec:
  serviceName: {{ $name }}
  replicas: {{ int .Values.controllers.replicas }}
  # A voter is ready only with a quorum, so the pods must start together.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "freshet.selector" . | nindent 6 }}
      app.kubernetes.io/component: controller
  template:
    {{- include "freshet.pod" (dict "root" . "role" "controller" "pool" (dict "name" $name "zone" "" "firstId" 0)) | nindent 4 }}
  volumeClaimTemplates:
    {{- include "freshet.claims" .Values.controllers.persistence | nindent 4 }}
