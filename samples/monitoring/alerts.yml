# Prometheus alerting rules for Quorate. Metric names and units are in docs/operating/metrics.md.
groups:
  - name: quorate
    rules:
      - alert: QuorateReplicaDown
        expr: up{job="quorate"} == 0
        for: 1m
        annotations:
          summary: "{{ $labels.instance }} is down. The group's fault tolerance is reduced"
      - alert: QuorateNoLeader
        expr: max by (group) (quorate_role{role="leader"}) == 0
        for: 15s
        annotations:
          summary: "{{ $labels.group }} has no leader and rejects commands. Run 'quorate status'"
      - alert: QuorateUnwell
        expr: quorate_healthy == 0
        for: 1m
        annotations:
          summary: "{{ $labels.group }}/{{ $labels.node }} is unhealthy. Run 'quorate status'"
      - alert: QuorateLeadersLost
        expr: increase(quorate_elections_total[15m]) > 3
        annotations:
          summary: "{{ $labels.group }}/{{ $labels.node }} sees frequent leader changes. Run quorate admin check"
      - alert: QuorateSlowDisk
        expr: histogram_quantile(0.99, sum by (group, node, le) (rate(quorate_log_sync_time_within_total[5m]))) > 0.05
        for: 5m
        annotations:
          summary: "p99 fsync latency of {{ $labels.group }}/{{ $labels.node }} exceeds 50 ms"
      - alert: QuorateBehind
        expr: max by (group) (quorate_log_committed_entries) - on (group) group_right quorate_log_applied_entries > 10000
        for: 5m
        annotations:
          summary: "{{ $labels.group }}/{{ $labels.node }} is {{ $value }} entries behind"
      - alert: QuorateDamage
        expr: increase(quorate_log_repaired_entries_total[1h]) > 0
        annotations:
          summary: "{{ $labels.group }}/{{ $labels.node }} repaired corrupt log entries. Check its disk"
      - alert: QuorateStateDiffers
        expr: quorate_state_differs == 1
        for: 15m
        annotations:
          summary: "the state of {{ $labels.group }}/{{ $labels.node }} differs from the leader's. Run 'quorate status'"
      - alert: QuorateBackgroundCommandFailed
        expr: max by (group) (increase(quorate_background_commands_failed_total[1h])) > 0
        annotations:
          summary: "the command of a timer or effect handler of {{ $labels.group }} failed. See a replica's log"
      - alert: QuorateOverloaded
        expr: sum by (group) (rate(quorate_admission_refusals_total[1m])) > 0
        for: 5m
        annotations:
          summary: "{{ $labels.group }} receives more calls than it can handle. Reduce the load"
      - alert: QuorateDeadEffects
        expr: max by (group) (quorate_effects_dead) > 0
        annotations:
          summary: "{{ $labels.group }} has dead-letter effects. Run quorate admin effects list"
      - alert: QuorateEffectsWait
        expr: max by (group) (quorate_effects_oldest_seconds) > 300
        annotations:
          summary: "an effect of {{ $labels.group }} has been pending for {{ $value }} s"
      - alert: QuorateCertificateExpiring
        expr: quorate_certificate_remaining_seconds < clamp_max(quorate_certificate_lifetime_seconds / 4, 30 * 86400)
        annotations:
          summary: "the certificate of {{ $labels.group }}/{{ $labels.node }} expires soon or has expired. Renew it"
      - alert: QuorateBackupFailing
        expr: max by (group) (quorate_backup_failures) >= 3
        annotations:
          summary: "backups of {{ $labels.group }} are failing. Run 'quorate status'"
      - alert: QuorateBackupOverdue
        expr: min by (group) (quorate_backup_age_seconds) > 2 * 86400
        annotations:
          summary: "the newest backup of {{ $labels.group }} is more than two days old"
