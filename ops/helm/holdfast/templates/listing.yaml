{{- if .Values.listing -}}
{{- $name := printf "%s-listing" (include "holdfast.name" .) -}}
{{- $metadata := set (include "holdfast.metadata" . | fromYaml) "name" $name -}}
apiVersion: v1
kind: Secret
metadata:
  {{- toYaml $metadata | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
# Kubernetes then refuses another key from a tool that cannot look up this one.
immutable: true
data:
  key: {{ lookup "v1" "Secret" .Release.Namespace $name | dig "data" "key" (randAlphaNum 64 | b64enc) | quote }}
{{- end }}
