{{- $service := .Values.service | default dict -}}
{{- $labels := dict "labels" (include "holdfast.texts" $service.labels | fromYaml) -}}
{{- $storage := dict "holdfast/storage" (include "holdfast.pod" . | fromYaml | include "holdfast.storageOf") -}}
apiVersion: v1
kind: Service
metadata:
  {{- merge (include "holdfast.metadata" . | fromYaml) $labels | toYaml | nindent 2 }}
  annotations:
    {{- merge $storage ($service.annotations | default dict) | include "holdfast.texts" | nindent 4 }}
spec:
  {{- with omit $service "labels" "annotations" }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
  selector:
    {{- include "holdfast.selector" . | nindent 4 }}
  ports:
    {{- range $name, $port := include "holdfast.ports" . | fromJson }}
    - { name: {{ $name }}, port: {{ $port }}, targetPort: {{ $name }} }
    {{- end }}
