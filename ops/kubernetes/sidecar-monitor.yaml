# Lets Prometheus scrape the sidecars. Their job is the chart's monitoring.job, followed by -proxy.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: holdfast-proxy    # add the labels of monitoring.labels
spec:
  selector:
    matchLabels: {app: YOUR-APPLICATION}
  podMetricsEndpoints:
    - port: proxy-admin
      path: /metrics
      interval: 5s
      scrapeTimeout: 4s
      relabelings:
        - {action: keep, sourceLabels: [__meta_kubernetes_pod_phase], regex: Running}
        - {action: replace, targetLabel: job, replacement: holdfast-proxy}
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
