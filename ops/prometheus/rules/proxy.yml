# The proxies (docs/operate/proxy.md). Each is judged alone, because its clients have no other one. A site without a proxy gets no alert.
groups:
  - name: holdfast_proxy_alerts
    rules:
      - alert: ProxyDown
        expr: up{job="holdfast-proxy"} == 0
        for: 2m
        labels: { severity: page }
        annotations:
          summary: 'Proxy {{ $labels.instance }} does not answer Prometheus: if its application runs, it has no sessions'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/proxy.md#proxydown
      # The restart of a single instance, and a failover of 15 s, page nobody.
      - alert: ProxyHasNoInstance
        expr: sum by (job, instance) (holdfast_proxy_instances{state=~"serving|leaving|ejected"}) == 0
        for: 30s
        labels: { severity: page }
        annotations:
          summary: 'Proxy {{ $labels.instance }} has no instance that can serve: pages hang, and then fail'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/proxy.md#proxyhasnoinstance
      # One crash leaves some commands in doubt. They leave the range before the time is over.
      - alert: ProxyCommandsFailing
        expr: sum by (job, instance) (increase(holdfast_proxy_failures_total[1m])) > 0
        for: 2m
        labels: { severity: page, because: errors }
        annotations:
          summary: 'Proxy {{ $labels.instance }} keeps failing commands: {{ printf "%.0f" $value }} in the last minute'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/proxy.md#proxycommandsfailing
      # A client with a short timeout leaves before it gets an error.
      - alert: ProxyCommandsFailing
        expr: holdfast_proxy_waiting_clients > 0
        for: 1m
        labels: { severity: page, because: waiting }
        annotations:
          summary: 'Commands have been hanging at proxy {{ $labels.instance }} for a minute'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/proxy.md#proxycommandsfailing
      - alert: ProxyInstanceRefused
        expr: sum by (job, instance) (holdfast_proxy_instances{state="refused"}) > 0
        for: 1m
        labels: { severity: ticket }
        annotations:
          summary: 'Proxy {{ $labels.instance }} refuses {{ $value }} of its instances: another storage, a missing password, or no Holdfast'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/proxy.md#proxyinstancerefused
      # An instance that an operator took out of use is "leaving": InstanceDepooled is enough.
      - alert: ProxyInstanceOut
        expr: sum by (job, instance) (holdfast_proxy_instances{state!~"serving|leaving|refused"}) > 0
        for: 15m
        labels: { severity: ticket, because: state }
        annotations:
          summary: 'Proxy {{ $labels.instance }} has not been able to use all of its instances for a quarter of an hour'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/proxy.md#proxyinstanceout
      # An ejected instance returns after 32 s at the latest, which starts the time of the rule above again.
      - alert: ProxyInstanceOut
        expr: increase(holdfast_proxy_ejections_total[5m]) > 2
        for: 15m
        labels: { severity: ticket, because: ejections }
        annotations:
          summary: 'Proxy {{ $labels.instance }} keeps ejecting an instance that answers probes and fails commands'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/proxy.md#proxyinstanceout
      # A name that was never resolved has no instance that could have a state.
      - alert: ProxyInstanceOut
        expr: holdfast_proxy_unresolved_names > 0
        for: 15m
        labels: { severity: ticket, because: name }
        annotations:
          summary: 'Proxy {{ $labels.instance }} has not been able to resolve a name in proxy.to for a quarter of an hour'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/proxy.md#proxyinstanceout
