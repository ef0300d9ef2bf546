#!/usr/bin/env python3
"""Writes growth-weeks.yml, whose series are too long to type. Run it in this folder.

The report of Wikimedia's outage of 2025 says that the disks filled for 21 days, and gives no rates. So the series are a model:
after two ordinary weeks, the writes triple, and the disks go from a fifth to full.
"""
import math

BEGIN, FULL = 14, 35  # days
CASSANDRA = ('holdfast_coordinator_state{job="holdfast", instance="a", coordinator="c1", state="Up"}', lambda day: 1)


def traffic(day):
    """The evening has four times the traffic of the night, and the weekend 60 % of that of a working day."""
    return (1 - 0.6 * math.cos(2 * math.pi * day)) * (0.6 if day % 7 >= 5 else 1)


def progress(day, power=1):
    return (max(0, day - BEGIN) / (FULL - BEGIN)) ** power


def tooth(day, days):
    return day % days / days


def counter(prefix, bytes_per_second, since=0, restart_every=4):
    """The instance restarts every few days."""
    total = 0

    def value(day):
        nonlocal total
        total = (0 if day % restart_every == 0 else total) + 3600 * bytes_per_second(day)
        return total if day >= since else None

    return f'holdfast_prefix_written_bytes_total{{job="holdfast", instance="a", prefix="{prefix}"}}', value


def disk(used):
    labels = '{job="holdfast-node", instance="db1", mountpoint="/srv", fstype="ext4"}'
    return [
        ("node_filesystem_size_bytes" + labels, lambda day: 400e9),
        ("node_filesystem_avail_bytes" + labels, lambda day: 400e9 * max(0, 1 - used(day))),
    ]


def table(size):
    return 'holdfast_sessions_bytes{job="holdfast", instance="a"}', size


def usual_writes():
    return [counter("enwiki:MWSession:", lambda day: 100e3 * traffic(day)), counter("other", lambda day: 200e3 * traffic(day))]


def outage(power):
    flood = counter("loginwiki:MWSession:", lambda day: 600e3 * progress(day, power) * traffic(day), since=BEGIN)
    return [CASSANDRA, *usual_writes(), flood, *disk(lambda day: (0.2 + 0.8 * progress(day, power)) * (0.75 + 0.25 * tooth(day, 0.75)))]


def growth(of):
    return f'alertname="UnusualGrowth", job="holdfast", of="{of}"'


def filling(because):
    return f'alertname="DatabaseDiskFilling", because="{because}", instance="db1", job="holdfast-node", mountpoint="/srv"'


def firing(day, *alerts):
    samples = "".join(f"\n          - {{ labels: 'ALERTS{{{alert}, alertstate=\"firing\", severity=\"ticket\"}}', value: 1 }}" for alert in alerts)
    return (
        f"      - eval_time: {day}d\n"
        "        expr: 'ALERTS{alertname=~\"UnusualGrowth|DatabaseDiskFilling\", alertstate=\"firing\"}'\n"
        f"        exp_samples:{samples or ' []'}\n"
    )


def never_until(day):
    query = f'count_over_time(ALERTS{{alertname=~"UnusualGrowth|DatabaseDiskFilling"}}[{day}d])'
    return firing(day) + f"      - {{ eval_time: {day}d, expr: '{query}', exp_samples: [] }}\n"


def summary(day, prefixes, **factors):
    alerts = "".join(
        f"          - exp_labels: {{ job: holdfast, of: {of}, severity: ticket }}\n"
        "            exp_annotations:\n"
        f"              summary: 'The size of the {of} of holdfast has reached {factor} times the usual. The writes have grown most under: {prefixes}'\n"
        "              dashboard: https://grafana.example/d/holdfast-workload\n"
        "              runbook_url: https://holdfast.example/docs/fix/disks.md#unusualgrowth\n"
        for of, factor in factors.items()
    )
    return f"    alert_rule_test:\n      - eval_time: {day}d\n        alertname: UnusualGrowth\n        exp_alerts:\n{alerts}"


def test(name, days, series, *checks):
    text = f"\n  - name: {name}\n    interval: 1h\n    input_series:\n"
    for labels, value in series:
        values = [value(hour / 24) for hour in range(24 * days + 1)]
        numbers = ["_" if one is None else f"{one:.4g}".replace("e+0", "e").replace("e+", "e") for one in values]
        text += f"      - series: '{labels}'\n        values: \"{f'{numbers[0]}x{24 * days}' if len(set(numbers)) == 1 else ' '.join(numbers)}\"\n"
    return text + "    promql_expr_test:\n" + "".join(checks)


TESTS = [
    test("the growth of 2025, with disks that are full on day 35", FULL, outage(power=1),
         never_until(BEGIN), firing(32, growth("writes"), growth("disks"), filling("used"), filling("forecast")),
         firing(FULL, growth("writes"), growth("disks"), filling("used"), filling("forecast")),
         summary(32, "loginwiki:MWSession: (+26.59GB a day)", writes=2.2, disks=3.4)),
    test("the same growth, but slow at first and fast at the end", FULL, outage(power=2),
         never_until(BEGIN), firing(32, growth("writes"), growth("disks"), filling("used"), filling("forecast"))),
    test("five ordinary weeks with daily peaks, restarts, a day of news, and a large compaction every five days", 35,
         [CASSANDRA, usual_writes()[0], counter("other", lambda day: (400e3 if 23 <= day < 24 else 200e3) * traffic(day)),
          table(lambda day: 20e9 * traffic(day)), *disk(lambda day: 0.3 + 0.25 * tooth(day, 5) + 0.1 * tooth(day, 0.75))],
         never_until(35)),
    test("a new site, whose table fills until the first sessions expire after 30 days", 42,
         [CASSANDRA, *usual_writes(), table(lambda day: 2e9 * min(day, 30)), *disk(lambda day: 0.01 + 0.005 * min(day, 30))],
         never_until(42)),
    test("a tiny site that grows tenfold", 21,
         [counter("sess:", lambda day: (1000 if day > BEGIN else 100) * traffic(day)), table(lambda day: 1e8 if day > BEGIN else 1e7)],
         never_until(21)),
    test("a table that triples without more writes is a ticket, and is usual three weeks later", 38,
         [*usual_writes(), table(lambda day: 60e9 if day > BEGIN else 20e9)],
         never_until(BEGIN), firing(15, growth("table")), firing(38),
         summary(16, "no single prefix", table=3.0)),
]

with open("growth-weeks.yml", "w", encoding="utf-8") as file:
    file.write("# Written by write-growth-weeks.py.\nrule_files: [../rules/growth.yml]\nevaluation_interval: 1h\n")
    file.write("group_eval_order: [holdfast_growth]\n\ntests:" + "".join(TESTS))
