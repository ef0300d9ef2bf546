# The alerts for proxies, and what the service's alerts make of a proxy.
rule_files: [../rules/proxy.yml, ../rules/service.yml]
evaluation_interval: 5s

tests:
  - name: orderly restarts of the only instance and of the proxy are quiet
    interval: 5s
    input_series:
      - { series: 'up{job="holdfast-proxy", instance="web1"}', values: "1x35 0x1 1x200" }
      - { series: 'holdfast_proxy_instances{job="holdfast-proxy", instance="web1", state="serving"}', values: "1x11 0x4 1x18 stale _ 1x200" }
      - { series: 'holdfast_proxy_instances{job="holdfast-proxy", instance="web1", state="leaving"}', values: "0x11 1 0x22 stale _ 0x200" }
      - { series: 'holdfast_proxy_instances{job="holdfast-proxy", instance="web1", state="stopped"}', values: "0x12 1x3 0x18 stale _ 0x200" }
      - { series: 'holdfast_proxy_instances{job="holdfast-proxy", instance="web1", state="refused"}', values: "0x35 stale _ 0x200" }
      - { series: 'holdfast_proxy_waiting_clients{job="holdfast-proxy", instance="web1"}', values: "0x12 40x3 0x18 stale _ 0x200" }
      - { series: 'holdfast_proxy_failures_total{job="holdfast-proxy", instance="web1", reason="unavailable"}', values: "0x35 stale _ 0x200" }
      - { series: 'holdfast_proxy_ejections_total{job="holdfast-proxy", instance="web1"}', values: "0x35 stale _ 0x200" }
      - { series: 'holdfast_proxy_unresolved_names{job="holdfast-proxy", instance="web1"}', values: "0x35 stale _ 0x200" }
    promql_expr_test:
      - eval_time: 80s
        expr: &firing 'ALERTS{alertname=~"ProxyDown|ProxyHasNoInstance|ProxyCommandsFailing|ProxyInstanceRefused|ProxyInstanceOut", alertstate="firing"}'
        exp_samples: []
      - eval_time: 185s
        expr: *firing
        exp_samples: []
      - eval_time: 19m
        expr: *firing
        exp_samples: []

  - name: a proxy that is down pages, and is no instance that is down
    interval: 5s
    input_series:
      - { series: 'up{job="holdfast-proxy", instance="web1"}', values: "1x11 0x40" }
      - { series: 'up{job="holdfast", instance="a"}', values: "1x52" }
      - { series: 'holdfast_ready{job="holdfast", instance="a"}', values: "1x52" }
    promql_expr_test:
      - eval_time: 2m
        expr: *firing
        exp_samples: []
      - eval_time: 4m
        expr: *firing
        exp_samples:
          - { labels: 'ALERTS{alertname="ProxyDown", alertstate="firing", severity="page", instance="web1", job="holdfast-proxy"}', value: 1 }
      - { eval_time: 4m, expr: 'ALERTS{alertname!~"Watchdog|ProxyDown"}', exp_samples: [] }

  - name: a proxy that runs does not hide the loss of all instances
    interval: 5s
    input_series:
      - { series: 'up{job="holdfast-proxy", instance="web1"}', values: "1x20" }
    promql_expr_test:
      - eval_time: 1m
        expr: ALERTS{alertname=~"TargetAbsent|NoReadyInstance", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="TargetAbsent", alertstate="firing", job="holdfast", severity="page"}', value: 1 }
          - { labels: 'ALERTS{alertname="NoReadyInstance", alertstate="firing", job="holdfast", severity="page"}', value: 1 }

  - name: one proxy that is cut off pages, although another one is served
    interval: 5s
    input_series:
      - { series: 'holdfast_proxy_instances{job="holdfast-proxy", instance="web1", state="serving"}', values: "2x11 0x20" }
      - { series: 'holdfast_proxy_instances{job="holdfast-proxy", instance="web1", state="silent"}', values: "0x11 2x20" }
      - { series: 'holdfast_proxy_instances{job="holdfast-proxy", instance="web2", state="serving"}', values: "2x32" }
    promql_expr_test:
      - eval_time: 80s
        expr: *firing
        exp_samples: []
      - eval_time: 95s
        expr: *firing
        exp_samples:
          - { labels: 'ALERTS{alertname="ProxyHasNoInstance", alertstate="firing", severity="page", instance="web1", job="holdfast-proxy"}', value: 1 }

  - name: an instance that is out of use still serves, and is no alert of the proxy
    interval: 1m
    input_series:
      - { series: 'holdfast_proxy_instances{job="holdfast-proxy", instance="web1", state="serving"}', values: "0x20" }
      - { series: 'holdfast_proxy_instances{job="holdfast-proxy", instance="web1", state="leaving"}', values: "1x20" }
    promql_expr_test:
      - eval_time: 20m
        expr: *firing
        exp_samples: []

  - name: one crash is quiet, and errors that go on page
    interval: 5s
    input_series:
      - { series: 'holdfast_proxy_failures_total{job="holdfast-proxy", instance="web1", reason="in_doubt"}', values: "0x11 7x100" }
      - { series: 'holdfast_proxy_failures_total{job="holdfast-proxy", instance="web1", reason="unavailable"}', values: "0x59 1+1x52" }
    promql_expr_test:
      - eval_time: 115s
        expr: *firing
        exp_samples: []
      - eval_time: 185s
        expr: *firing
        exp_samples: []
      - eval_time: 8m
        expr: *firing
        exp_samples:
          - { labels: 'ALERTS{alertname="ProxyCommandsFailing", alertstate="firing", because="errors", severity="page", instance="web1", job="holdfast-proxy"}', value: 1 }

  - name: commands that keep hanging page, although no client waits for its error
    interval: 5s
    input_series:
      - { series: 'holdfast_proxy_waiting_clients{job="holdfast-proxy", instance="web1"}', values: "0x11 3x20" }
      - { series: 'holdfast_proxy_instances{job="holdfast-proxy", instance="web1", state="serving"}', values: "2x32" }
    promql_expr_test:
      - eval_time: 110s
        expr: *firing
        exp_samples: []
      - eval_time: 130s
        expr: *firing
        exp_samples:
          - { labels: 'ALERTS{alertname="ProxyCommandsFailing", alertstate="firing", because="waiting", severity="page", instance="web1", job="holdfast-proxy"}', value: 1 }

  - name: an instance with another storage is one ticket
    interval: 1m
    input_series:
      - { series: 'holdfast_proxy_instances{job="holdfast-proxy", instance="web1", state="serving"}', values: "1x20" }
      - { series: 'holdfast_proxy_instances{job="holdfast-proxy", instance="web1", state="refused"}', values: "0x1 1x18" }
    promql_expr_test:
      - eval_time: 1m
        expr: *firing
        exp_samples: []
      - eval_time: 4m
        expr: *firing
        exp_samples:
          - { labels: 'ALERTS{alertname="ProxyInstanceRefused", alertstate="firing", severity="ticket", instance="web1", job="holdfast-proxy"}', value: 1 }
      - eval_time: 20m
        expr: *firing
        exp_samples:
          - { labels: 'ALERTS{alertname="ProxyInstanceRefused", alertstate="firing", severity="ticket", instance="web1", job="holdfast-proxy"}', value: 1 }

  - name: an instance that stays away is a ticket, whatever the reason of the moment
    interval: 1m
    input_series:
      - { series: 'holdfast_proxy_instances{job="holdfast-proxy", instance="web1", state="serving"}', values: "2 1x20" }
      - { series: 'holdfast_proxy_instances{job="holdfast-proxy", instance="web1", state="stopped"}', values: "0 1x5 0x14" }
      - { series: 'holdfast_proxy_instances{job="holdfast-proxy", instance="web1", state="no_storage"}', values: "0x6 1x14" }
    promql_expr_test:
      - eval_time: 14m
        expr: *firing
        exp_samples: []
      - eval_time: 17m
        expr: *firing
        exp_samples:
          - { labels: 'ALERTS{alertname="ProxyInstanceOut", alertstate="firing", because="state", severity="ticket", instance="web1", job="holdfast-proxy"}', value: 1 }

  - name: an instance that is ejected again and again is a ticket
    interval: 1m
    input_series:
      - { series: 'holdfast_proxy_instances{job="holdfast-proxy", instance="web1", state="serving"}', values: "1x4 2 1x4 2 1x4 2 1x4 2" }
      - { series: 'holdfast_proxy_instances{job="holdfast-proxy", instance="web1", state="ejected"}', values: "1x4 0 1x4 0 1x4 0 1x4 0" }
      - { series: 'holdfast_proxy_ejections_total{job="holdfast-proxy", instance="web1"}', values: "0+2x23" }
    promql_expr_test:
      - eval_time: 10m
        expr: *firing
        exp_samples: []
      - eval_time: 22m
        expr: *firing
        exp_samples:
          - { labels: 'ALERTS{alertname="ProxyInstanceOut", alertstate="firing", because="ejections", severity="ticket", instance="web1", job="holdfast-proxy"}', value: 1 }

  - name: a name that cannot be resolved is a ticket
    interval: 1m
    input_series:
      - { series: 'holdfast_proxy_instances{job="holdfast-proxy", instance="web1", state="serving"}', values: "1x20" }
      - { series: 'holdfast_proxy_unresolved_names{job="holdfast-proxy", instance="web1"}', values: "1x20" }
    promql_expr_test:
      - eval_time: 14m
        expr: *firing
        exp_samples: []
      - eval_time: 16m
        expr: *firing
        exp_samples:
          - { labels: 'ALERTS{alertname="ProxyInstanceOut", alertstate="firing", because="name", severity="ticket", instance="web1", job="holdfast-proxy"}', value: 1 }
