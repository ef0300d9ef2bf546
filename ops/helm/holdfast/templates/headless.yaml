{{- /* For proxies. The one pod of the embedded store is better reached through the other Service, whose address never changes. */ -}}
{{- if ne .Values.engine "embedded" -}}
apiVersion: v1
kind: Service
metadata:
  {{- include "holdfast.metadata" . | fromYaml | merge (dict "name" (include "holdfast.headlessName" .)) | toYaml | nindent 2 }}
spec:
  clusterIP: None
  # A proxy probes the pods itself. It should know a new one early, and keep a stopping one until it has stopped.
  publishNotReadyAddresses: true
  selector:
    {{- include "holdfast.selector" . | nindent 4 }}
  ports:
    {{- range $name, $port := pick (include "holdfast.ports" . | fromJson) "redis" "rediss" }}
    - { name: {{ $name }}, port: {{ $port }}, targetPort: {{ $name }} }
    {{- end }}
{{- end }}
