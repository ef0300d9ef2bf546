{{- include "holdfast.check" . -}}
{{- include "holdfast.checkStorage" . -}}
{{- $isEmbedded := eq .Values.engine "embedded" -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "holdfast.metadata" . | nindent 2 }}
spec:
  replicas: {{ include "holdfast.replicas" . }}
  {{- if not $isEmbedded }}
  minReadySeconds: {{ include "holdfast.discoverySeconds" . }}
  {{- end }}
  strategy:
    {{- if $isEmbedded }}
    # One process at a time can open the store.
    type: Recreate
    {{- else }}
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: 0
      maxSurge: 1
    {{- end }}
  selector:
    matchLabels:
      {{- include "holdfast.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- merge (include "holdfast.selector" . | fromYaml) .Values.podLabels | include "holdfast.texts" | nindent 8 }}
      annotations:
        {{- include "holdfast.texts" .Values.podAnnotations | nindent 8 }}
    spec:
      {{- include "holdfast.pod" . | nindent 6 }}
