# Alertmanager for Holdfast: a sample. Keep the receivers you have, and put your keys and addresses in.
# A page leaves 5 s after its alert; what joins or leaves it is told every half minute. Tickets wait for company.
route:
  receiver: ticket
  group_by: [alertname, job]
  group_wait: 30s
  group_interval: 5m
  repeat_interval: 24h
  routes:
    - matchers: [alertname = "Watchdog"]
      receiver: dead-mans-switch
      group_wait: 0s
      group_interval: 1m
      repeat_interval: 1m
    - matchers: [severity = "page"]
      receiver: page
      group_wait: 5s
      group_interval: 30s
      repeat_interval: 4h

inhibit_rules:
  # The ticket of what already pages.
  - source_matchers: [severity = "page"]
    target_matchers: [severity = "ticket"]
    equal: [alertname, job, coordinator]
  # Where no coordinator reaches a quorum, or nobody is there to ask one, single coordinators are no news.
  - source_matchers: [alertname =~ "ClusterCannotServeQuorum|NoReadyInstance"]
    target_matchers: [alertname =~ "CoordinatorCannotReachQuorum|CoordinatorOutForLong|CanaryFailing"]
    equal: [job]
  # A proxy without an instance also fails its commands.
  - source_matchers: [alertname = "ProxyHasNoInstance"]
    target_matchers: [alertname =~ "ProxyCommandsFailing|ProxyInstanceOut"]
    equal: [job, instance]

receivers:
  - name: page
    webhook_configs:
      - url: http://127.0.0.1:8080/page
        send_resolved: true
    pagerduty_configs:
      - url: https://events.pagerduty.com/v2/enqueue
        routing_key: your-events-api-v2-integration-key
        send_resolved: true
        severity: critical
        class: '{{ .CommonLabels.alertname }}'
        group: '{{ .CommonLabels.job }}'
        component: '{{ range .Alerts }}{{ .Labels.coordinator }} {{ end }}'
        description: '{{ .CommonLabels.alertname }}: {{ range .Alerts }}{{ .Annotations.summary }} {{ end }}'
        links:
          - { text: Runbook, href: '{{ .CommonAnnotations.runbook_url }}' }
          - { text: Dashboard, href: '{{ .CommonAnnotations.dashboard }}' }
    victorops_configs:
      - api_url: https://alert.victorops.com/integrations/generic/20131114/alert/
        api_key: your-rest-endpoint-key
        routing_key: holdfast
        send_resolved: true
        message_type: CRITICAL
        entity_display_name: '{{ .CommonLabels.alertname }}: {{ range .Alerts }}{{ .Annotations.summary }} {{ end }}'
        state_message: '{{ range .Alerts }}{{ .Annotations.summary }} {{ end }}{{ .CommonAnnotations.runbook_url }}'
  - name: ticket
    webhook_configs:
      - url: http://127.0.0.1:8080/ticket
        send_resolved: true
  # Raises the alarm when nothing comes for a few minutes; not on the machines it watches.
  - name: dead-mans-switch
    webhook_configs:
      - url: http://127.0.0.1:8080/alive
        send_resolved: false
