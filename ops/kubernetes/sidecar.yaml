# The proxy as a sidecar. Add this to the spec of your application's pod. See docs/operate/kubernetes.md#a-sidecar.
initContainers:
  - name: holdfast-proxy
    image: YOUR-REGISTRY/holdfast:TAG
    restartPolicy: Always
    args: [proxy]
    env:
      - {name: HOLDFAST__PROXY__TO, value: "holdfast-headless:6379"}    # on the embedded store: holdfast:6379
      - {name: HOLDFAST__REDIS__LISTEN_PORT, value: "6379"}
      - {name: HOLDFAST__ADMIN__LISTEN_ADDRESS, value: "::"}    # for the probes and Prometheus
      - {name: HOLDFAST__SHUTDOWN__DRAIN, value: 0s}            # the application has ended by then
    ports:
      - {name: proxy-admin, containerPort: 8090}
    startupProbe:
      httpGet: {path: /healthz, port: proxy-admin}
      periodSeconds: 1
      failureThreshold: 60
    livenessProbe:
      httpGet: {path: /healthz, port: proxy-admin}
      periodSeconds: 10
      timeoutSeconds: 5
      failureThreshold: 6
    securityContext:
      runAsNonRoot: true
      readOnlyRootFilesystem: true
      allowPrivilegeEscalation: false
      capabilities: {drop: [ALL]}
      seccompProfile: {type: RuntimeDefault}
