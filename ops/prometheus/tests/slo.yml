# `promtool test rules *.yml` in this folder. Each alternative of each alert is shown firing and staying quiet (RuleTests.cs).
rule_files: [../rules/slo.yml]
evaluation_interval: 1m
# Without it promtool evaluates the groups in any order, and an alert sees its ratio of now or of one step ago by chance.
group_eval_order: [holdfast_slo_ratios, holdfast_slo_long_ratios, holdfast_slo_alerts]

tests:
  - name: one in a hundred fails, from minute 120 on
    interval: 1m
    input_series:
      - { series: 'holdfast_slo_requests_total{job="holdfast", instance="a", result="good"}', values: "0+6000x120 720000+5940x240" }
      - { series: 'holdfast_slo_requests_total{job="holdfast", instance="a", result="error"}', values: "0+0x120 0+60x240" }
      - { series: 'holdfast_slo_requests_total{job="holdfast", instance="a", result="slow"}', values: "0+0x360" }
    promql_expr_test:
      - { eval_time: 120m, expr: "job:holdfast_slo_bad:ratio_rate5m", exp_samples: [{ labels: 'job:holdfast_slo_bad:ratio_rate5m{job="holdfast"}', value: 0 }] }
      # After half an hour half of the last hour was bad: 0.5 %, not yet 14.4 times the budget.
      - { eval_time: 150m, expr: 'ALERTS{alertname="BudgetBurnsFast"}', exp_samples: [] }
      - eval_time: 170m
        expr: ALERTS{alertname="BudgetBurnsFast", alertstate="firing"}
        exp_samples: [{ labels: 'ALERTS{alertname="BudgetBurnsFast", alertstate="firing", job="holdfast", severity="page"}', value: 1 }]
      - eval_time: 300m
        expr: ALERTS{alertname="BudgetBurns", alertstate="firing"}
        exp_samples: [{ labels: 'ALERTS{alertname="BudgetBurns", alertstate="firing", job="holdfast", severity="page"}', value: 1 }]

  - name: a third fails, as on 2023-01-24
    interval: 1m
    input_series:
      - { series: 'holdfast_slo_requests_total{job="holdfast", result="good"}', values: "0+6000x120 720000+4000x20" }
      - { series: 'holdfast_slo_requests_total{job="holdfast", result="error"}', values: "0+0x120 0+2000x20" }
    alert_rule_test:
      - eval_time: 126m
        alertname: BudgetBurnsFast
        exp_alerts:
          - exp_labels: { job: holdfast, severity: page }
            exp_annotations:
              summary: "holdfast fails or delays 2.825% of its requests: a month of budget in two days"
              dashboard: https://grafana.example/d/holdfast-overview
              runbook_url: https://holdfast.example/docs/fix/pages-fail.md#budgetburnsfast

  - name: it is over, and the long window still remembers it
    interval: 1m
    input_series:
      - { series: 'holdfast_slo_requests_total{job="holdfast", result="good"}', values: "0+6000x120 720000+5000x20 820000+6000x40" }
      - { series: 'holdfast_slo_requests_total{job="holdfast", result="error"}', values: "0+0x120 0+1000x20 20000+0x40" }
    promql_expr_test:
      - eval_time: 140m
        expr: ALERTS{alertname="BudgetBurnsFast", alertstate="firing"}
        exp_samples: [{ labels: 'ALERTS{alertname="BudgetBurnsFast", alertstate="firing", job="holdfast", severity="page"}', value: 1 }]
      - { eval_time: 148m, expr: 'ALERTS{alertname="BudgetBurnsFast"}', exp_samples: [] }
      - { eval_time: 175m, expr: 'ALERTS{alertname="BudgetBurns"}', exp_samples: [] }

  - name: a small site of a request a minute wakes nobody for a single failure
    interval: 1m
    input_series:
      - { series: 'holdfast_slo_requests_total{job="holdfast", result="good"}', values: "0+1x120 120 121+1x60" }
      - { series: 'holdfast_slo_requests_total{job="holdfast", result="error"}', values: "0+0x120 1+0x61" }
    promql_expr_test:
      - { eval_time: 122m, expr: 'ALERTS{alertname=~"BudgetBurnsFast|BudgetBurns|BudgetBurnsSlowly"}', exp_samples: [] }
      - { eval_time: 140m, expr: 'ALERTS{alertname=~"BudgetBurnsFast|BudgetBurns|BudgetBurnsSlowly"}', exp_samples: [] }

  - name: and is told when everything fails
    interval: 1m
    input_series:
      - { series: 'holdfast_slo_requests_total{job="holdfast", result="good"}', values: "0+1x120 120+0x10" }
      - { series: 'holdfast_slo_requests_total{job="holdfast", result="error"}', values: "0+0x120 0+1x10" }
    promql_expr_test:
      - eval_time: 126m
        expr: ALERTS{alertname="BudgetBurnsFast", alertstate="firing"}
        exp_samples: [{ labels: 'ALERTS{alertname="BudgetBurnsFast", alertstate="firing", job="holdfast", severity="page"}', value: 1 }]

  - name: confirmed session losses are bad requests, and alone they burn a small site's budget
    interval: 10s
    input_series:
      - { series: 'holdfast_slo_requests_total{job="holdfast", result="good"}', values: "0+100x360" }
      - { series: 'holdfast_slo_requests_total{job="holdfast", result="error"}', values: "0x360" }
      - { series: 'holdfast_session_loss_confirmed_total{job="holdfast"}', values: "0+1x360" }
    promql_expr_test:
      - { eval_time: 60m, expr: "job:holdfast_slo_bad:ratio_rate30s", exp_samples: [{ labels: 'job:holdfast_slo_bad:ratio_rate30s{job="holdfast"}', value: 0.01 }] }
      - { eval_time: 60m, expr: "job:holdfast_slo_bad:ratio_rate5m", exp_samples: [{ labels: 'job:holdfast_slo_bad:ratio_rate5m{job="holdfast"}', value: 0.01 }] }
      - { eval_time: 60m, expr: "job:holdfast_slo_bad:ratio_rate30m", exp_samples: [{ labels: 'job:holdfast_slo_bad:ratio_rate30m{job="holdfast"}', value: 0.01 }] }
      - { eval_time: 60m, expr: "job:holdfast_slo_bad:ratio_rate1h", exp_samples: [{ labels: 'job:holdfast_slo_bad:ratio_rate1h{job="holdfast"}', value: 0.01 }] }
      - eval_time: 60m
        expr: ALERTS{alertname=~"BudgetBurnsFast|BudgetBurns", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="BudgetBurnsFast", alertstate="firing", job="holdfast", severity="page"}', value: 1 }
          - { labels: 'ALERTS{alertname="BudgetBurns", alertstate="firing", job="holdfast", severity="page"}', value: 1 }

  - name: two losses are SessionLoss's to tell
    interval: 10s
    input_series:
      - { series: 'holdfast_slo_requests_total{job="holdfast", result="good"}', values: "0+1x360" }
      - { series: 'holdfast_slo_requests_total{job="holdfast", result="error"}', values: "0x360" }
      - { series: 'holdfast_session_loss_confirmed_total{job="holdfast"}', values: "0x340 2x20" }
    promql_expr_test:
      - { eval_time: 58m, expr: "job:holdfast_slo_bad:ratio_rate5m > 0.05", exp_samples: [{ labels: 'job:holdfast_slo_bad:ratio_rate5m{job="holdfast"}', value: 0.06666666666666667 }] }
      - { eval_time: 58m, expr: 'ALERTS{alertname=~"BudgetBurnsFast|BudgetBurns"}', exp_samples: [] }
