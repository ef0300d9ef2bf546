# The service's own alerts.
rule_files: [../rules/service.yml]
evaluation_interval: 15s

tests:
  - name: with no instance there are no metrics, and that is told (2022-12-13)
    interval: 15s
    input_series:
      - { series: 'up{job="holdfast", instance="a"}', values: "1x8 _x20" }
      - { series: 'holdfast_ready{job="holdfast", instance="a"}', values: "1x8 _x20" }
    promql_expr_test:
      - { eval_time: 2m, expr: 'ALERTS{alertname="TargetAbsent", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 2m, expr: 'ALERTS{alertname="NoReadyInstance", alertstate="firing"}', exp_samples: [] }
      - eval_time: 8m
        expr: ALERTS{alertname="TargetAbsent", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="TargetAbsent", alertstate="firing", job="holdfast", severity="page"}', value: 1 }
      - eval_time: 8m
        expr: ALERTS{alertname="NoReadyInstance", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="NoReadyInstance", alertstate="firing", job="holdfast", severity="page"}', value: 1 }
      - eval_time: 2m
        expr: ALERTS{alertname="Watchdog", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="Watchdog", alertstate="firing", severity="none"}', value: 1 }
      - eval_time: 8m
        expr: ALERTS{alertname="Watchdog", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="Watchdog", alertstate="firing", severity="none"}', value: 1 }

  - name: an instance that does not answer is a ticket while another one is ready
    interval: 15s
    input_series:
      - { series: 'up{job="holdfast", instance="a"}', values: "1x8 0x20" }
      - { series: 'up{job="holdfast", instance="b"}', values: "1x28" }
      - { series: 'holdfast_ready{job="holdfast", instance="a"}', values: "1x8 stale" }
      - { series: 'holdfast_ready{job="holdfast", instance="b"}', values: "1x28" }
    promql_expr_test:
      - { eval_time: 3m, expr: 'ALERTS{alertname="InstanceDown", alertstate="firing"}', exp_samples: [] }
      - eval_time: 5m
        expr: ALERTS{alertname="InstanceDown", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="InstanceDown", alertstate="firing", instance="a", job="holdfast", severity="ticket"}', value: 1 }
      - { eval_time: 5m, expr: 'ALERTS{alertname="NoReadyInstance", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 5m, expr: 'ALERTS{alertname="TargetAbsent", alertstate="firing"}', exp_samples: [] }

  - name: instances that run and none of them ready
    interval: 15s
    input_series:
      - { series: 'up{job="holdfast", instance="a"}', values: "1x40" }
      - { series: 'holdfast_ready{job="holdfast", instance="a"}', values: "1x8 0x30" }
      - { series: 'holdfast_ready{job="holdfast", instance="b"}', values: "0x38" }
    promql_expr_test:
      - { eval_time: 2m, expr: 'ALERTS{alertname="NoReadyInstance", alertstate="firing"}', exp_samples: [] }
      - eval_time: 3m
        expr: ALERTS{alertname="NoReadyInstance", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="NoReadyInstance", alertstate="firing", job="holdfast", severity="page"}', value: 1 }
      - { eval_time: 3m, expr: 'ALERTS{alertname="InstanceDown", alertstate="firing"}', exp_samples: [] }

  - name: an operator leaves a data centre, and then the other one
    interval: 1m
    input_series:
      - { series: 'holdfast_depooled{job="holdfast", instance="eqiad", reason="new switches"}', values: "_x10 1x100" }
      - { series: 'holdfast_depooled{job="holdfast", instance="codfw"}', values: "0x90 1x20" }
      - { series: 'holdfast_ready{job="holdfast", instance="eqiad"}', values: "1x10 0x100" }
      - { series: 'holdfast_ready{job="holdfast", instance="codfw"}', values: "1x90 0x20" }
    promql_expr_test:
      - { eval_time: 60m, expr: 'ALERTS{alertname="InstanceDepooled", alertstate="firing"}', exp_samples: [] }
      - eval_time: 80m
        expr: ALERTS{alertname="InstanceDepooled", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="InstanceDepooled", alertstate="firing", instance="eqiad", job="holdfast", reason="new switches", severity="ticket"}', value: 1 }
      - { eval_time: 80m, expr: 'ALERTS{alertname="NoReadyInstance", alertstate="firing"}', exp_samples: [] }
      - eval_time: 95m
        expr: ALERTS{alertname="NoReadyInstance", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="NoReadyInstance", alertstate="firing", job="holdfast", severity="page"}', value: 1 }

  - name: commands wait for a short failover, and later for a long outage
    interval: 15s
    input_series:
      - { series: 'holdfast_redis_waiting_commands{job="holdfast", instance="a"}', values: "0x7 40 0x7 40x8" }
    promql_expr_test:
      - { eval_time: 2m15s, expr: 'ALERTS{alertname="CommandsWaiting", alertstate="firing"}', exp_samples: [] }
      - eval_time: 5m
        expr: ALERTS{alertname="CommandsWaiting", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="CommandsWaiting", alertstate="firing", job="holdfast", severity="page"}', value: 1 }

  - name: one of two instances loses its route to the storage
    interval: 15s
    input_series:
      - { series: 'holdfast_left_pool{job="holdfast", instance="a"}', values: "0x8 1x12" }
      - { series: 'holdfast_left_pool{job="holdfast", instance="b"}', values: "0x20" }
    promql_expr_test:
      - { eval_time: 1m, expr: 'ALERTS{alertname="InstanceLeftPool", alertstate="firing"}', exp_samples: [] }
      - eval_time: 4m
        expr: ALERTS{alertname="InstanceLeftPool", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="InstanceLeftPool", alertstate="firing", instance="a", job="holdfast", severity="ticket"}', value: 1 }

  - name: a certificate has a little more than 14 days left, and another one after a year
    interval: 1m
    input_series:
      - { series: 'holdfast_certificate_expiry_timestamp_seconds{job="holdfast", instance="a", setting="tls.cert"}', values: "1209900x120" }
      - { series: 'holdfast_certificate_expiry_timestamp_seconds{job="holdfast", instance="b", setting="tls.cert"}', values: "31536000x120" }
    promql_expr_test:
      - { eval_time: 5m, expr: 'ALERTS{alertname="CertificateExpires", alertstate="firing"}', exp_samples: [] }
      - eval_time: 15m
        expr: ALERTS{alertname="CertificateExpires", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="CertificateExpires", alertstate="firing", instance="a", job="holdfast", setting="tls.cert", severity="ticket"}', value: 1 }

  - name: one sentinel session is gone
    interval: 1m
    input_series:
      - { series: 'holdfast_session_loss_confirmed_total{job="holdfast", instance="a"}', values: "0x5 1x30" }
      - { series: 'holdfast_session_loss_confirmed_total{job="holdfast", instance="b"}', values: "3x35" }
    promql_expr_test:
      - { eval_time: 5m, expr: 'ALERTS{alertname="SessionLoss", alertstate="firing"}', exp_samples: [] }
      - eval_time: 7m
        expr: ALERTS{alertname="SessionLoss", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="SessionLoss", alertstate="firing", instance="a", job="holdfast", severity="page"}', value: 1 }
      - { eval_time: 30m, expr: 'ALERTS{alertname="SessionLoss", alertstate="firing"}', exp_samples: [] }

  - name: a background loop failed once
    interval: 1m
    input_series:
      - { series: 'holdfast_background_failures_total{job="holdfast", instance="a", loop="canaries"}', values: "0x5 1x30" }
      - { series: 'holdfast_background_failures_total{job="holdfast", instance="a", loop="sentinels"}', values: "0x35" }
    promql_expr_test:
      - { eval_time: 5m, expr: 'ALERTS{alertname="BackgroundLoopFailing", alertstate="firing"}', exp_samples: [] }
      - eval_time: 7m
        expr: ALERTS{alertname="BackgroundLoopFailing", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="BackgroundLoopFailing", alertstate="firing", instance="a", job="holdfast", loop="canaries", severity="ticket"}', value: 1 }
      - { eval_time: 30m, expr: 'ALERTS{alertname="BackgroundLoopFailing", alertstate="firing"}', exp_samples: [] }

  - name: of one instance of ten the canary fails through one coordinator, at one step and then at another
    interval: 10s
    input_series:
      - { series: 'holdfast_canary_runs_total{job="holdfast", instance="a", coordinator="10.0.0.1:9042", result="ok", step="none"}', values: "0+1x20 20+0x20" }
      - { series: 'holdfast_canary_runs_total{job="holdfast", instance="a", coordinator="10.0.0.1:9042", result="failed", step="write"}', values: "0x20 0 0 1 2 2 3 4 4 5 6 6 7 8 8 9 10 10 11 12 12 13" }
      - { series: 'holdfast_canary_runs_total{job="holdfast", instance="a", coordinator="10.0.0.1:9042", result="failed", step="read"}', values: "0x20 0 1 1 1 2 2 2 3 3 3 4 4 4 5 5 5 6 6 6 7 7" }
      - { series: 'holdfast_canary_runs_total{job="holdfast", instance="a", coordinator="10.0.0.2:9042", result="ok", step="none"}', values: "0+1x41" }
      - { series: 'holdfast_canary_runs_total{job="holdfast", instance="a", coordinator="10.0.0.2:9042", result="failed", step="write"}', values: "0x41" }
      - { series: 'holdfast_canary_runs_total{job="holdfast", instance="b to j", coordinator="10.0.0.1:9042", result="ok", step="none"}', values: "0+9x41" }
      - { series: 'holdfast_canary_runs_total{job="holdfast", instance="b to j", coordinator="10.0.0.1:9042", result="failed", step="write"}', values: "0x41" }
    promql_expr_test:
      - { eval_time: 3m, expr: 'ALERTS{alertname="CanaryFailing", alertstate="firing"}', exp_samples: [] }
    alert_rule_test:
      - eval_time: 6m40s
        alertname: CanaryFailing
        exp_alerts:
          - exp_labels: { coordinator: "10.0.0.1:9042", instance: a, job: holdfast, severity: ticket }
            exp_annotations:
              summary: The canary of a through 10.0.0.1:9042 fails to write read
              dashboard: https://grafana.example/d/holdfast-coordinators
              runbook_url: https://holdfast.example/docs/fix/pages-fail.md#canaryfailing

  - name: one failed run of a canary is nothing
    interval: 10s
    input_series:
      - { series: 'holdfast_canary_runs_total{job="holdfast", instance="a", coordinator="10.0.0.1:9042", result="ok", step="none"}', values: "0+1x40" }
      - { series: 'holdfast_canary_runs_total{job="holdfast", instance="a", coordinator="10.0.0.1:9042", result="failed", step="read"}', values: "0x20 1x20" }
    promql_expr_test:
      - { eval_time: 4m, expr: 'ALERTS{alertname="CanaryFailing", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 6m, expr: 'ALERTS{alertname="CanaryFailing", alertstate="firing"}', exp_samples: [] }

  - name: one instance's canaries stop, and the storage answers another one's sentinels no more
    interval: 30s
    input_series:
      - { series: 'holdfast_canary_age_seconds{job="holdfast", instance="a"}', values: "5x10 5+30x20" }
      - { series: 'holdfast_canary_age_seconds{job="holdfast", instance="b"}', values: "85x30" }
      - { series: 'holdfast_canary_interval_seconds{job="holdfast", instance="a"}', values: "10x30" }
      - { series: 'holdfast_canary_interval_seconds{job="holdfast", instance="b"}', values: "10x30" }
      - { series: 'holdfast_session_sentinel_age_seconds{job="holdfast", instance="a"}', values: "125x30" }
      - { series: 'holdfast_session_sentinel_age_seconds{job="holdfast", instance="b"}', values: "1x10 1+30x20" }
      - { series: 'holdfast_session_sentinel_interval_seconds{job="holdfast", instance="a"}', values: "10x30" }
      - { series: 'holdfast_session_sentinel_interval_seconds{job="holdfast", instance="b"}', values: "10x30" }
    promql_expr_test:
      - { eval_time: 5m, expr: 'ALERTS{alertname="WatchStopped", alertstate="firing"}', exp_samples: [] }
      - eval_time: 9m
        expr: ALERTS{alertname="WatchStopped", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="WatchStopped", alertstate="firing", instance="a", job="holdfast", severity="ticket", watch="canaries"}', value: 1 }
      - eval_time: 14m
        expr: ALERTS{alertname="WatchStopped", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="WatchStopped", alertstate="firing", instance="a", job="holdfast", severity="ticket", watch="canaries"}', value: 1 }
          - { labels: 'ALERTS{alertname="WatchStopped", alertstate="firing", instance="b", job="holdfast", severity="ticket", watch="sentinels"}', value: 1 }

  - name: the error log fills
    interval: 1m
    input_series:
      - { series: 'holdfast_log_messages_total{job="holdfast", instance="a", level="ERROR"}', values: "0x10 0+30x30" }
      - { series: 'holdfast_log_messages_total{job="holdfast", instance="a", level="FATAL"}', values: "0x40" }
      - { series: 'holdfast_log_messages_total{job="holdfast", instance="a", level="INFO"}', values: "0+1000x40" }
    promql_expr_test:
      - { eval_time: 10m, expr: 'ALERTS{alertname="LogErrors", alertstate="firing"}', exp_samples: [] }
      - eval_time: 15m
        expr: ALERTS{alertname="LogErrors", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="LogErrors", alertstate="firing", instance="a", job="holdfast", severity="ticket"}', value: 1 }

  - name: a line of error now and then does not
    interval: 1m
    input_series:
      - { series: 'holdfast_log_messages_total{job="holdfast", instance="a", level="ERROR"}', values: "0+1x40" }
      - { series: 'holdfast_log_messages_total{job="holdfast", instance="a", level="INFO"}', values: "0+1000x40" }
    promql_expr_test:
      - { eval_time: 15m, expr: 'ALERTS{alertname="LogErrors", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 30m, expr: 'ALERTS{alertname="LogErrors", alertstate="firing"}', exp_samples: [] }

  - name: one refusal is told with its kind, for an hour
    interval: 1m
    input_series:
      - { series: 'holdfast_refusals_total{job="holdfast", instance="a", kind="limit"}', values: "0x10 1x80" }
      - { series: 'holdfast_refusals_total{job="holdfast", instance="a", kind="right"}', values: "7x90" }
    promql_expr_test:
      - { eval_time: 10m, expr: 'ALERTS{alertname="RequestsRefused", alertstate="firing"}', exp_samples: [] }
      - eval_time: 12m
        expr: ALERTS{alertname="RequestsRefused", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="RequestsRefused", alertstate="firing", instance="a", job="holdfast", kind="limit", severity="ticket"}', value: 1 }
      - { eval_time: 75m, expr: 'ALERTS{alertname="RequestsRefused", alertstate="firing"}', exp_samples: [] }

  - name: lost users page at once, with one alert for all instances that names the cause
    interval: 15s
    input_series:
      - { series: 'holdfast_users_lost{job="holdfast", instance="a", cause="flush"}', values: "0x7 1x20 0x20" }
      - { series: 'holdfast_users_lost{job="holdfast", instance="b", cause="flush"}', values: "0x7 1x20 0x20" }
      - { series: 'holdfast_users_lost{job="holdfast", instance="c", cause="flush"}', values: "0x49" }
      - { series: 'holdfast_users_lost{job="holdfast", instance="a", cause="short_ttl"}', values: "0x49" }
      - { series: 'holdfast_users_lost{job="holdfast", instance="c", cause="changed_cookies"}', values: "0x7 1x20 0x20" }
    promql_expr_test:
      - { eval_time: 1m45s, expr: 'ALERTS{alertname="UsersLoggedOut", alertstate="firing"}', exp_samples: [] }
      - eval_time: 2m
        expr: ALERTS{alertname="UsersLoggedOut", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="UsersLoggedOut", alertstate="firing", cause="flush", job="holdfast", severity="page"}', value: 1 }
      - eval_time: 2m
        expr: ALERTS{alertname="SessionsReplaced", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="SessionsReplaced", alertstate="firing", job="holdfast", severity="ticket"}', value: 1 }
      - { eval_time: 8m, expr: 'ALERTS{alertname="SessionsReplaced", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 8m, expr: 'ALERTS{alertname="UsersLoggedOut", alertstate="firing"}', exp_samples: [] }
