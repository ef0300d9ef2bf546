{{- if .Values.listing -}}
{{- $name := printf "%s-listing" (include "holdfast.name" .) -}}
{{- $metadata := set (include "holdfast.metadata" . | fromYaml) "name" $name -}}
{{- $secret := lookup "v1" "Secret" .Release.Namespace $name -}}
{{- /* A new fullnameOverride must keep the key, or a logout by SCAN would miss the existing sessions. */ -}}
{{- $inUse := get (include "holdfast.runningPod" . | fromJson | include "holdfast.filesOf" | fromJson) "/etc/holdfast/listing.key_file" -}}
{{- if and (not $secret) (hasSuffix "-listing/key" $inUse) -}}
  {{- $secret = lookup "v1" "Secret" .Release.Namespace (dir $inUse) -}}
{{- end -}}
apiVersion: v1
kind: Secret
metadata:
  {{- toYaml $metadata | nindent 2 }}
  annotations:
    helm.sh/resource-policy: keep
# Kubernetes then refuses another key from a tool that cannot look up this one.
immutable: true
data:
  key: {{ $secret | dig "data" "key" (randAlphaNum 64 | b64enc) | quote }}
{{- end }}
