# Example rules for Prometheus, over /metrics of a gateway in the job "millrace". See docs/alerts.md.
groups:
  - name: millrace
    rules:
      - alert: MillraceDoesNotAnswer
        expr: max(up{job="millrace"}) == 0
        for: 2m
        annotations:
          summary: "No gateway is serving metrics"
      - alert: MillraceNoQuorum
        expr: max(millrace_quorum) == 0
        for: 2m
        annotations:
          summary: "No gateway can reach a leader, so reads and writes are failing"
      - alert: MillraceFilesLost
        expr: max(millrace_ledger_lost) > 0
        for: 1m
        annotations:
          summary: "{{ $value }} versions have no complete copy"
      - alert: MillraceFilesAtRisk
        expr: max(millrace_ledger_at_risk) > 0
        for: 5m
        annotations:
          summary: "One more failure would lose {{ $value }} versions"
      - alert: MillraceMachineLost
        expr: max by (machine) (millrace_node_lost) == 1
        for: 2m
        annotations:
          summary: "Machine {{ $labels.machine }} is lost"
      - alert: MillraceDutyKeepsFailing
        expr: max by (node, duty) (millrace_duty_failing) == 1
        for: 2m
        annotations:
          summary: "Duty {{ $labels.duty }} of node {{ $labels.node }} keeps failing or is overdue"
      - alert: MillraceDiskNearlyFull
        expr: min by (node, disk) (millrace_disk_free_bytes / millrace_disk_capacity_bytes) < 0.1
        for: 10m
        annotations:
          summary: "A disk of node {{ $labels.node }} is nearly full"
      - alert: MillraceRepairDoesNotEnd
        expr: max(millrace_repair_volumes) > 0
        for: 12h
        annotations:
          summary: "Repairs have been running for 12 hours"
