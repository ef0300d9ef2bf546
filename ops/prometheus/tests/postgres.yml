# The alerts for PostgreSQL.
rule_files: [../rules/postgres.yml]
evaluation_interval: 15s

tests:
  - name: a quick failover is quiet, and the loss of both hosts pages
    interval: 15s
    input_series:
      - { series: 'holdfast_postgres_host_state{job="holdfast", instance="a", host="db1", state="primary"}', values: "1x4 0x30" }
      - { series: 'holdfast_postgres_host_state{job="holdfast", instance="a", host="db2", state="primary"}', values: "0x5 1x10 0x18" }
    promql_expr_test:
      - { eval_time: 2m, expr: 'ALERTS{alertname="PostgresNoPrimary", alertstate="firing"}', exp_samples: [] }
      - eval_time: 6m
        expr: ALERTS{alertname="PostgresNoPrimary", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="PostgresNoPrimary", alertstate="firing", instance="a", job="holdfast", severity="page"}', value: 1 }

  - name: a primary that has lost its synchronous standby pages
    interval: 15s
    input_series:
      - { series: 'holdfast_postgres_commits_waiting{job="holdfast", instance="a"}', values: "0x8 1x8" }
    promql_expr_test:
      - { eval_time: 1m, expr: 'ALERTS{alertname="PostgresCommitsWaiting", alertstate="firing"}', exp_samples: [] }
      - eval_time: 3m
        expr: ALERTS{alertname="PostgresCommitsWaiting", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="PostgresCommitsWaiting", alertstate="firing", job="holdfast", severity="page"}', value: 1 }

  - name: an old primary that wakes up pages
    interval: 15s
    input_series:
      - { series: 'holdfast_postgres_host_state{job="holdfast", instance="a", host="db1", state="replaced"}', values: "0x8 1x8" }
    promql_expr_test:
      - { eval_time: 1m, expr: 'ALERTS{alertname="PostgresSecondPrimary", alertstate="firing"}', exp_samples: [] }
      - eval_time: 3m
        expr: ALERTS{alertname="PostgresSecondPrimary", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="PostgresSecondPrimary", alertstate="firing", host="db1", job="holdfast", severity="page"}', value: 1 }

  - name: a host that stays away is a ticket, whatever the reason of the moment
    interval: 15s
    input_series:
      - { series: 'holdfast_postgres_host_state{job="holdfast", instance="a", host="db2", state="silent"}', values: "0x8 1x20 0x40" }
      - { series: 'holdfast_postgres_host_state{job="holdfast", instance="a", host="db2", state="down"}', values: "0x29 1x40" }
    promql_expr_test:
      - { eval_time: 1m, expr: 'ALERTS{alertname="PostgresHostOut", alertstate="firing"}', exp_samples: [] }
      - eval_time: 14m
        expr: ALERTS{alertname="PostgresHostOut", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="PostgresHostOut", alertstate="firing", host="db2", instance="a", job="holdfast", severity="ticket"}', value: 1 }

  - name: a standby that no commit waits for is a ticket
    interval: 15s
    input_series:
      - { series: 'holdfast_postgres_required_standbys{job="holdfast", instance="a"}', values: "1x8 0x140" }
      - { series: 'holdfast_postgres_host_state{job="holdfast", instance="a", host="db1", state="standby"}', values: "0x149" }
      - { series: 'holdfast_postgres_host_state{job="holdfast", instance="a", host="db2", state="standby"}', values: "1x149" }
    promql_expr_test:
      - { eval_time: 1m, expr: 'ALERTS{alertname="PostgresNoSynchronousStandby", alertstate="firing"}', exp_samples: [] }
      - eval_time: 35m
        expr: ALERTS{alertname="PostgresNoSynchronousStandby", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="PostgresNoSynchronousStandby", alertstate="firing", job="holdfast", severity="ticket"}', value: 1 }

  - name: standby reads that stay unready are a ticket
    interval: 15s
    input_series:
      - { series: 'holdfast_postgres_standby_reads_unready{job="holdfast", instance="a"}', values: "0x8 1x140" }
    promql_expr_test:
      - { eval_time: 20m, expr: 'ALERTS{alertname="PostgresStandbyReadsUnready", alertstate="firing"}', exp_samples: [] }
      - eval_time: 35m
        expr: ALERTS{alertname="PostgresStandbyReadsUnready", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="PostgresStandbyReadsUnready", alertstate="firing", instance="a", job="holdfast", severity="ticket"}', value: 1 }

  - name: a clock that is wrong for 20 seconds is a ticket
    interval: 5s
    input_series:
      - { series: 'holdfast_postgres_clock_ahead_seconds{job="holdfast", instance="a", clock="db1:5432"}', values: "0x11 -7200x3 0x20" }
      - { series: 'holdfast_postgres_clock_ahead_seconds{job="holdfast", instance="a", clock="instance"}', values: "0x40" }
    promql_expr_test:
      - { eval_time: 55s, expr: 'ALERTS{alertname="PostgresClockWrong", alertstate="firing"}', exp_samples: [] }
      - eval_time: 75s
        expr: ALERTS{alertname="PostgresClockWrong", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="PostgresClockWrong", alertstate="firing", clock="db1:5432", instance="a", job="holdfast", severity="ticket"}', value: 1 }

  - name: a failover that would not work is one ticket with its cause, and a reboot is none
    interval: 15s
    input_series:
      - { series: 'holdfast_postgres_failover_unready{job="holdfast", instance="a", cause="paused"}', values: "0x8 1x80" }
      - { series: 'holdfast_postgres_failover_unready{job="holdfast", instance="b", cause="paused"}', values: "0x8 1x80" }
      - { series: 'holdfast_postgres_failover_unready{job="holdfast", instance="a", cause="etcd"}', values: "0x40 1x20 0x28" }
    promql_expr_test:
      - { eval_time: 1m, expr: 'ALERTS{alertname="PostgresFailoverUnready"}', exp_samples: [] }
      - { eval_time: 10m, expr: 'ALERTS{alertname="PostgresFailoverUnready", alertstate="firing"}', exp_samples: [] }
      - eval_time: 15m
        expr: ALERTS{alertname="PostgresFailoverUnready", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="PostgresFailoverUnready", alertstate="firing", cause="paused", job="holdfast", severity="ticket"}', value: 1 }

  - name: a dead Patroni or etcd is a ticket
    interval: 15s
    input_series:
      - { series: 'up{job="holdfast-patroni", instance="a"}', values: "1x8 0x80" }
      - { series: 'patroni_dcs_last_seen{job="holdfast-patroni", instance="b"}', values: "0+15x8 120x80" }
      - { series: 'patroni_dcs_last_seen{job="holdfast-patroni", instance="c"}', values: "0+15x88" }
    promql_expr_test:
      - { eval_time: 10m, expr: 'ALERTS{alertname="PostgresFailoverUnready", alertstate="firing"}', exp_samples: [] }
      - eval_time: 15m
        expr: ALERTS{alertname="PostgresFailoverUnready", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="PostgresFailoverUnready", alertstate="firing", instance="a", job="holdfast-patroni", severity="ticket"}', value: 1 }
          - { labels: 'ALERTS{alertname="PostgresFailoverUnready", alertstate="firing", instance="b", job="holdfast-patroni", severity="ticket"}', value: 1 }
