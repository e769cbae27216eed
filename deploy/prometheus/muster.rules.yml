# Alert rules for the metrics of `muster status --format prometheus`. Name this file under rule_files in prometheus.yml.
groups:
  - name: muster
    rules:
      - alert: MusterNodeFailed
        expr: muster_node_health == 2 unless muster_node_stopped_on_purpose == 1
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: 'The cluster does not work on {{ $labels.instance }}, and nobody has stopped it. Run there: muster status'

      - alert: MusterNodeImpaired
        expr: muster_node_health == 1 unless muster_node_stopped_on_purpose == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'Do not count on {{ $labels.instance }} for a takeover. Run there: muster status'

      - alert: MusterMaintenanceLasts
        expr: muster_node_stopped_on_purpose == 1
        for: 4h
        labels: { severity: warning }
        annotations:
          summary: 'Somebody stopped the cluster on {{ $labels.instance }} over four hours ago. To start it: muster up'

      - alert: MusterResourceStopped
        expr: muster_node_resource_stopped == 1
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.resource }} runs nowhere. Run on {{ $labels.instance }}: muster status'

      # The count stays until an orderly stop, so only a count that has grown lately is a loop.
      - alert: MusterFenceLoop
        expr: last_over_time(muster_node_crashes_in_a_row[1h]) - min_over_time(muster_node_crashes_in_a_row[1h]) >= 2
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} crashes or is fenced again and again. Run there: journalctl -b -1 -e'

      # node_exporter omits a file that it cannot read, and its age too. So metrics that have vanished or never came count.
      - alert: MusterStateUnknown
        expr: >-
          muster_node_health == 3
          or time() - node_textfile_mtime_seconds{file=~"(.*/)?muster-node.prom"} > 300
          or (last_over_time(muster_node_health[7d]) unless muster_node_health)
          or absent_over_time(muster_node_health[7d])
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'muster reports no current state of {{ or $labels.instance "any node" }}. Run there: muster status'
